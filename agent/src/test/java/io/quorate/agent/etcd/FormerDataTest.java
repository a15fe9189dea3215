package io.quorate.agent.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.agent.host.Access;
import io.quorate.agent.host.Layout;
import io.quorate.agent.host.MemoryHost;
import io.quorate.agent.host.SetClock;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.MemberConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The coordinator names the directories, and it may be hostile. */
class FormerDataTest {
  private static final Path DATA = Path.of("/srv/etcd");
  private static final Path LOG = Path.of("/srv/log");

  private final MemoryHost host =
      new MemoryHost(new SetClock(Instant.parse("2026-01-01T00:00:00Z"))).withUser("etcd");
  private final Layout layout = Layout.system();

  @BeforeEach
  void data() throws IOException {
    host.makeDirectory(DATA.resolve("member/snap"), Access.PUBLIC_DIRECTORY);
    host.makeDirectory(LOG, Access.PUBLIC_DIRECTORY);
    write(LOG.resolve("0000000000000000-0000000000000000.wal"));
  }

  private void write(Path file) throws IOException {
    host.write(file, new byte[0], Access.PUBLIC);
  }

  private void give(String data, String log) throws IOException {
    FormerUnit unit =
        new FormerUnit(
            "etcd.service",
            "etcd",
            new EtcdVersion(3, 5, 30),
            new MemberConfig.Directories(data, log),
            "x",
            true,
            new TreeMap<>(),
            false,
            new TreeMap<>(),
            new FormerUnit.Authorities("", ""));
    FormerData.of(host, layout, unit).give("etcd");
  }

  private String refusal(String data, String log) {
    return assertThrows(QuorateException.class, () -> give(data, log)).problem().sentence();
  }

  @Test
  void dataOfEtcdIsGiven() throws IOException {
    give("/srv/etcd", "/srv/log");
    assertEquals("etcd", host.stat(DATA.resolve("member/snap")).owner());
    assertEquals("etcd", host.stat(LOG).owner());
    assertEquals("root", host.stat(Path.of("/srv")).owner());
  }

  @Test
  void aDirectoryWithOtherFilesStaysAsItIs() throws IOException {
    write(Path.of("/srv/log/passwd"));
    assertEquals(
        "Quorate cannot take over /srv/log: it also contains 'passwd'",
        refusal("/srv/etcd", "/srv/log"));
    write(Path.of("/srv/etcd/id_rsa"));
    assertEquals(
        "Quorate cannot take over /srv/etcd: it also contains 'id_rsa'",
        refusal("/srv/etcd", "/srv/log"));
    assertEquals(
        "Quorate cannot take over /srv: it also contains 'etcd'", refusal("/srv", "/srv/log"));
    assertEquals("root", host.stat(DATA).owner());
  }

  @Test
  void whatEtcdAndTheAgentWriteIsNoObstacle() throws IOException {
    write(Path.of("/srv/log/.prod-wal.quorate-probe"));
    write(Path.of("/srv/etcd/.quorate-lineage.json.quorate-tmp"));
    write(Path.of("/srv/etcd/.touch"));
    host.makeDirectory(DATA.resolve("other-wal"), Access.PUBLIC_DIRECTORY);
    host.makeDirectory(DATA.resolve("other"), Access.PUBLIC_DIRECTORY);
    write(DATA.resolve("other/quorate-lineage.json"));
    give("/srv/etcd", "/srv/log");
    assertEquals("root", host.stat(DATA.resolve("other")).owner());
  }

  /** A directory with the name of a log file could contain anything. */
  @Test
  void aLogConsistsOfFiles() throws IOException {
    host.makeDirectory(
        LOG.resolve("0000000000000001-0000000000000001.wal"), Access.PUBLIC_DIRECTORY);
    assertTrue(refusal("/srv/etcd", "/srv/log").contains("0000000000000001"));
  }

  @Test
  void linksAndClosedDirectoriesAreRefusedBeforeAnythingStops() throws IOException {
    host.link(Path.of("/srv/link"), DATA);
    assertEquals(
        "Quorate cannot take over /srv/link: it is not a directory",
        refusal("/srv/link", "/srv/log"));
    host.makeDirectory(Path.of("/srv"), Access.closed("root"));
    assertEquals(
        "Quorate cannot take over /srv/etcd: the user etcd cannot enter /srv",
        refusal("/srv/etcd", "/srv/log"));
  }
}
