package io.quorate.agent.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.agent.host.Layout;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.EtcdVersion;
import io.quorate.common.model.FormerUnit;
import io.quorate.common.model.Http;
import io.quorate.common.model.MemberConfig;
import io.quorate.common.model.Release;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Where etcd listens, and whether it accepts http there. */
class ListeningUrlsTest {
  private static final Http EVERYWHERE = new Http(true, true, true);

  private static MemberConfig member(Http http) {
    Release release = new Release(EtcdVersion.parse("3.5.30"), "amd64", "0".repeat(64), 1);
    MemberConfig one = TestMembers.one("c1", "m1", Path.of("/data"), release, 2379, 2380);
    return one.withHttp(http);
  }

  private static MemberConfig at(String address, Http http) {
    return member(http)
        .withEndpoints(new MemberConfig.Endpoints(address, 2379, 2380, Optional.of(http)));
  }

  private static MemberConfig former(Http http, String advertised, String clients) {
    MemberConfig member = member(http);
    return member.withFormerUnit(
        new FormerUnit(
            "etcd.service",
            "etcd",
            member.releases().running().version(),
            member.directories(),
            member.data().lineage(),
            false,
            new TreeMap<>(
                Map.of(
                    "listen-client-urls",
                    clients,
                    "listen-peer-urls",
                    "http://0.0.0.0:2380",
                    "listen-metrics-urls",
                    "http://0.0.0.0:2381",
                    "advertise-client-urls",
                    advertised)),
            false,
            new TreeMap<>(),
            new FormerUnit.Authorities("", "")),
        member.directories());
  }

  private static String setting(MemberConfig member, String name) {
    List<String> lines =
        new EtcdYaml(member, Layout.under(Path.of("/q")), false)
            .render()
            .lines()
            .filter(line -> line.startsWith(name + ": "))
            .toList();
    assertEquals(1, lines.size());
    return lines.getFirst().substring(name.length() + 2).replace("\"", "");
  }

  @Test
  void aMemberAcceptsHttpWhereItDidBefore() {
    MemberConfig all = former(EVERYWHERE, "http://10.0.0.1:2379", "http://0.0.0.0:2379");
    assertEquals("https://0.0.0.0:2379,http://0.0.0.0:2379", setting(all, "listen-client-urls"));
    assertEquals("http://0.0.0.0:2380", setting(all, "listen-peer-urls"));
    assertEquals("http://10.0.0.1:2379", setting(all, "advertise-client-urls"));
  }

  /** Otherwise clients in the network would no longer need a certificate. */
  @Test
  void aMemberNeverAcceptsHttpWhereItDidNot() {
    String before = "https://10.0.0.1:2379,http://127.0.0.1:2379,http://172.17.0.1:2379";
    Http local = new Http(false, false, true);
    assertEquals(
        before, setting(former(local, "https://10.0.0.1:2379", before), "listen-client-urls"));
    String all = setting(former(EVERYWHERE, "https://10.0.0.1:2379", before), "listen-client-urls");
    assertFalse(all.contains("http://10.0.0.1"), all);
    assertTrue(all.contains("http://172.17.0.1"), all);
  }

  @Test
  void onlyMetricsKeepHttpWhenNothingElseUsesIt() {
    MemberConfig none =
        former(Http.NONE, "http://10.0.0.1:2379", "http://0.0.0.0:2379,http://127.0.0.1:4001");
    assertEquals(
        "https://0.0.0.0:2379,https://127.0.0.1:4001", setting(none, "listen-client-urls"));
    assertEquals("https://0.0.0.0:2380", setting(none, "listen-peer-urls"));
    assertEquals("https://10.0.0.1:2379", setting(none, "advertise-client-urls"));
    assertEquals("http://0.0.0.0:2381", setting(none, "listen-metrics-urls"));
  }

  @Test
  void aNewMemberIsLikeTheOthers() {
    MemberConfig all = at("10.0.0.9", EVERYWHERE);
    assertEquals("http://10.0.0.9:2380", setting(all, "listen-peer-urls"));
    assertEquals(
        "https://10.0.0.9:2379,http://10.0.0.9:2379,https://127.0.0.1:2379,http://127.0.0.1:2379",
        setting(all, "listen-client-urls"));
    assertEquals("https://10.0.0.9:2379", EtcdYaml.localUrl(all));
    MemberConfig none = at("10.0.0.9", Http.NONE);
    assertEquals("https://10.0.0.9:2380", setting(none, "listen-peer-urls"));
    assertEquals(
        "https://10.0.0.9:2379,https://127.0.0.1:2379", setting(none, "listen-client-urls"));
  }

  /** Without TLS, everybody in the network could use it. */
  @Test
  void aMemberOnlyForItsHostStaysOne() {
    MemberConfig local = at("localhost", EVERYWHERE);
    assertEquals("http://localhost:2380", setting(local, "listen-peer-urls"));
    assertEquals(
        "https://localhost:2379,http://localhost:2379", setting(local, "listen-client-urls"));
  }

  @Test
  void onlyUrlsAreAccepted() {
    assertThrows(
        QuorateException.class,
        () ->
            setting(
                former(EVERYWHERE, "http://a:1", "unix:///run/etcd.sock"), "listen-client-urls"));
  }
}
