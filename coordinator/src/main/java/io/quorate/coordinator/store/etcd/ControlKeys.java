package io.quorate.coordinator.store.etcd;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.etcd.EtcdKeys.Entry;
import io.quorate.coordinator.etcd.EtcdKeys.Page;
import io.quorate.coordinator.etcd.EtcdKeys.Put;
import io.quorate.coordinator.etcd.EtcdKeys.Range;
import io.quorate.coordinator.store.RecordJson;
import io.quorate.coordinator.store.StoreKey;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The few keys that every coordinator reads all the time, at one revision. These are all keys of
 * the store:
 *
 * <pre>
 * /quorate/v1/control/schema           format, id, and the encrypted {@link Installation}
 * /quorate/v1/control/leader           the address of the active coordinator; has its lease
 * /quorate/v1/control/running/ADDRESS  the version of a running coordinator; has its lease
 * /quorate/v1/txn                      identifies the last write; see {@link Term}
 * /quorate/v1/state/records/…          the documents of the store
 * /quorate/v1/state/pki/…              the certificate authorities
 * </pre>
 */
public final class ControlKeys {
  static final String SCHEMA = "/quorate/v1/control/schema";
  static final String LEADER = "/quorate/v1/control/leader";
  static final String RUNNING = "/quorate/v1/control/running/";
  static final String TXN = "/quorate/v1/txn";
  static final String STATE = "/quorate/v1/state/";
  static final Range RANGE =
      new Range("/quorate/v1/control/", "/quorate/v1/control0", 100, false, 0);

  private static final int FORMAT = 1;
  private static final Pattern SCHEMA_VALUE = Pattern.compile("([0-9]{1,9}) ([0-9a-f]{1,64}) (.*)");

  private final Page page;
  private final StoreKey key;

  ControlKeys(Page page, StoreKey key) {
    this.page = page;
    this.key = key;
  }

  static Put schema(Installation installation, StoreKey key) {
    String encrypted = key.encrypt(SCHEMA + installation.id(), RecordJson.write(installation));
    return new Put(SCHEMA, FORMAT + " " + installation.id() + " " + encrypted, 0);
  }

  long revision() {
    return page.revision();
  }

  long revision(String name) {
    return entry(name).map(Entry::revision).orElse(0L);
  }

  long lease(String name) {
    return entry(name).map(Entry::lease).orElse(0L);
  }

  private Optional<Entry> entry(String name) {
    return page.entries().stream().filter(entry -> entry.key().equals(name)).findFirst();
  }

  /**
   * A key without a lease was not written by a coordinator, and would never expire. So it does not
   * count.
   */
  private Optional<String> leased(String name) {
    return entry(name)
        .filter(entry -> entry.lease() != 0)
        .map(entry -> key.decrypt(name, entry.value()).orElse("unknown"));
  }

  public Optional<String> active() {
    return leased(LEADER);
  }

  /** Like {@link #version}, but does not decrypt anything. */
  public boolean isRunning(String coordinator) {
    return entry(RUNNING + coordinator).filter(entry -> entry.lease() != 0).isPresent();
  }

  /** Returns empty if that coordinator does not run, or cannot reach the store. */
  public Optional<String> version(String coordinator) {
    return leased(RUNNING + coordinator);
  }

  /** Returns empty if the store belongs to nobody. Refuses a newer format. */
  public Optional<String> installationId() {
    return parsedSchema().map(schema -> schema.group(2));
  }

  private Optional<Matcher> parsedSchema() {
    Optional<Matcher> schema = entry(SCHEMA).map(entry -> SCHEMA_VALUE.matcher(entry.value()));
    if (schema.isPresent()
        && !(schema.get().matches() && Integer.parseInt(schema.get().group(1)) == FORMAT)) {
      throw newerFormat();
    }
    return schema;
  }

  /** Refuses with Q1326 if the store has another id, another key or a newer format. */
  public Installation installation(String id) {
    Matcher schema =
        parsedSchema()
            .orElseThrow(
                () ->
                    refused(
                        "the store in etcd has no state of Quorate",
                        "if a migration was interrupted, run it again; otherwise restore a backup: quorate-coordinator restore"));
    if (!schema.group(2).equals(id)) {
      throw refused(
          "the store belongs to installation %s, and this coordinator to %s"
              .formatted(schema.group(2), id),
          "check the endpoints; after a restore or a new migration, copy store.json from the coordinator that made it");
    }
    String text =
        key.decrypt(SCHEMA + id, schema.group(3))
            .orElseThrow(
                () ->
                    refused(
                        "the store is encrypted with another key",
                        "copy store.key from another coordinator"));
    try {
      return RecordJson.read(text, Installation.class);
    } catch (IllegalArgumentException e) {
      throw newerFormat();
    }
  }

  /** Like {@link #installation}, but also refuses a store whose state has moved away. */
  public Installation installationInUse(String id) {
    Installation installation = installation(id);
    if (installation.movedTo().isPresent()) {
      throw refused(
          "the state has moved from etcd to SQLite",
          "use only the machine on which the migration ran; if it was interrupted there: quorate-coordinator migrate --to sqlite");
    }
    return installation;
  }

  private static QuorateException newerFormat() {
    return refused(
        "the store was written by a newer coordinator, or its schema is damaged",
        "upgrade this coordinator");
  }

  private static QuorateException refused(String sentence, String remedy) {
    return Problem.of(Code.Q1326, sentence, remedy).withState("nothing was changed").asException();
  }
}
