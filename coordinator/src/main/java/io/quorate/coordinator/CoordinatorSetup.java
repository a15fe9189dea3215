package io.quorate.coordinator;

import io.quorate.common.config.Configuration;
import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.model.CoordinatorAddresses;
import io.quorate.coordinator.cli.http.Address;
import io.quorate.coordinator.pki.Authorities;
import io.quorate.coordinator.pki.KeyDocuments;
import io.quorate.coordinator.store.DocumentStore;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The checked settings of a coordinator.
 *
 * @param data the data directory
 * @param snapshots the directory for snapshots
 * @param host the address to listen on
 * @param names names and addresses for which the coordinator's certificate is valid
 * @param advertise the address and port that agents and the command line connect to; by default,
 *     the first name and the port on which the coordinator listens
 * @param contextFile where to write the context of the first operator, besides the data directory
 */
record CoordinatorSetup(
    Path data,
    Path snapshots,
    String host,
    int port,
    List<String> names,
    Optional<String> advertise,
    Optional<Path> contextFile) {

  static CoordinatorSetup of(Configuration configuration) {
    String listen = configuration.require("listen");
    int colon = listen.lastIndexOf(':');
    if (colon < 1 || !listen.substring(colon + 1).matches("\\d{1,5}")) {
      throw Problem.of(Code.Q1301, "'%s' is not an address and a port".formatted(listen))
          .withRemedy("--listen 0.0.0.0:7443")
          .asException();
    }
    String host = listen.substring(0, colon).replaceAll("[\\[\\]]", "");
    return new CoordinatorSetup(
        Path.of(configuration.require("data")).toAbsolutePath(),
        configuration
            .find("snapshots")
            .map(Path::of)
            .orElseGet(() -> Path.of(configuration.require("data"), "snapshots"))
            .toAbsolutePath(),
        host,
        Integer.parseInt(listen.substring(colon + 1)),
        names(
            Stream.concat(
                    configuration.list("names").stream(), advertisedHost(configuration).stream())
                .toList(),
            host),
        configuration.find("advertise"),
        contextFile(configuration));
  }

  /**
   * Returns the configured names, and always this machine's own name and the loopback addresses.
   */
  private static List<String> names(List<String> told, String host) {
    Set<String> names = new LinkedHashSet<>(told);
    boolean any = host.equals("0.0.0.0") || host.equals("::");
    if (!any) {
      names.add(host);
    }
    try {
      String own = InetAddress.getLocalHost().getHostName();
      if (own.matches("[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?")) {
        names.add(own);
      }
    } catch (UnknownHostException e) {
      // The machine does not know its own name. The configured names must be enough.
      names.add("localhost");
    }
    names.addAll(List.of("localhost", "127.0.0.1", "::1"));
    return new ArrayList<>(names);
  }

  private static Optional<String> advertisedHost(Configuration configuration) {
    return configuration
        .find("advertise")
        .filter(CoordinatorAddresses::isValid)
        .map(it -> Address.parse(it).host());
  }

  private static Optional<Path> contextFile(Configuration configuration) {
    Optional<String> told = configuration.find("context-file");
    if (told.isPresent()) {
      return told.filter(t -> !t.equals("none")).map(Path::of);
    }
    return Optional.of(
        new io.quorate.coordinator.cli.context.ContextResolver(System.getenv()).file());
  }

  /** Returns the address and port that agents and the command line connect to. */
  String dial(int actualPort) {
    return advertise.orElseGet(
        () -> {
          String name = names.getFirst();
          return (name.contains(":") ? "[" + name + "]" : name) + ":" + actualPort;
        });
  }

  /** Opens the authorities in etcd. The server certificate stays on this machine. */
  Authorities authoritiesIn(DocumentStore documents) {
    return new Authorities(
        new KeyDocuments(documents), data.resolve(Authorities.SERVER_FILE), InstantSource.system());
  }

  /** Returns the address by which the other coordinators know this one. */
  String addressInGroup() {
    String address = dial(port);
    if (port == 0 || !CoordinatorAddresses.isValid(address)) {
      throw Problem.of(
              Code.Q1301,
              "with a store in etcd, a coordinator needs a fixed address and port",
              "--advertise HOST:PORT")
          .asException();
    }
    return address;
  }
}
