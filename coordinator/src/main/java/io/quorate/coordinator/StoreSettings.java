package io.quorate.coordinator;

import io.quorate.common.config.Configuration;
import io.quorate.common.config.Option;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.coordinator.etcd.EtcdAccess;
import io.quorate.coordinator.etcd.StoreAccess;
import io.quorate.coordinator.state.CoordinatorDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the settings that concern the store. */
record StoreSettings(Configuration configuration, Map<String, String> environment) {
  private static final String KEY = "store.key";

  static final List<Option> OPTIONS =
      List.of(
          Option.empty(
              "store", "sqlite or etcd; by default etcd if the data directory has a store.json"),
          Option.empty(
              "key-file",
              "the key that encrypts the store in etcd and backups; by default store.key from systemd's credentials or in --data"),
          Option.of("copies", "2", "on how many coordinators each release and snapshot is kept"),
          Option.empty(
              "store-endpoints",
              "client URLs of an etcd that Quorate does not manage; they override store.json"),
          Option.empty("store-cacert", "with --store-endpoints: the authority of that etcd"),
          Option.empty("store-cert", "with --store-endpoints: the client certificate"),
          Option.empty(
              "store-cert-key", "with --store-endpoints: the key of the client certificate"));

  CoordinatorDirectory data() {
    return new CoordinatorDirectory(Path.of(configuration.require("data")).toAbsolutePath());
  }

  boolean usesEtcd() {
    return configuration.find("store").isPresent() ? namesEtcd("store") : data().usesEtcd();
  }

  boolean namesEtcd(String option) {
    String value = configuration.require(option);
    if (!value.matches("sqlite|etcd")) {
      throw Problem.of(
              Code.Q1301,
              "'%s' is not a store".formatted(value),
              "--%1$s sqlite, or --%1$s etcd".formatted(option))
          .asException();
    }
    return value.equals("etcd");
  }

  Path keyFile() {
    return configuration
        .find("key-file")
        .map(Path::of)
        .or(
            () ->
                Optional.ofNullable(environment.get("CREDENTIALS_DIRECTORY"))
                    .map(it -> Path.of(it, KEY))
                    .filter(Files::exists))
        .orElseGet(() -> data().path().resolve(KEY));
  }

  int copies() {
    String value = configuration.require("copies");
    if (!value.matches("[1-9]")) {
      throw Problem.of(Code.Q1301, "the number of copies must be between 1 and 9", "--copies 2")
          .asException();
    }
    return Integer.parseInt(value);
  }

  StoreAccess access() {
    return configuredAccess().orElseGet(() -> data().storeFile().access());
  }

  /** Reads the certificates again at each call, because their owner renews them. */
  Optional<StoreAccess> configuredAccess() {
    List<String> endpoints = configuration.list("store-endpoints");
    if (endpoints.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new StoreAccess(
              endpoints,
              endpoints.getFirst().startsWith("https:")
                  ? Optional.of(
                      new EtcdAccess.Tls(
                          read("store-cacert"), read("store-cert"), read("store-cert-key")))
                  : Optional.empty()));
    } catch (IOException | IllegalArgumentException e) {
      throw new QuorateException(
          Problem.of(
                  Code.Q1301,
                  "the settings for the store cannot be used",
                  "quorate-coordinator --help")
              .withCause(e.toString()),
          e);
    }
  }

  private String read(String option) throws IOException {
    return Files.readString(Path.of(configuration.require(option)));
  }
}
