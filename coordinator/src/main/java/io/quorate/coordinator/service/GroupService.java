package io.quorate.coordinator.service;

import io.quorate.common.error.Code;
import io.quorate.common.error.Problem;
import io.quorate.common.error.QuorateException;
import io.quorate.common.model.CoordinatorAddresses;
import io.quorate.coordinator.apiv1.CoordinatorsView;
import io.quorate.coordinator.apiv1.CoordinatorsView.Instance;
import io.quorate.coordinator.apiv1.CoordinatorsView.State;
import io.quorate.coordinator.apiv1.Finding;
import io.quorate.coordinator.store.etcd.Term;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lists, adds and removes coordinators.
 *
 * @param own the address of this coordinator
 * @param term empty with SQLite
 * @param lackingCopies the number of releases and snapshots with too few copies
 */
public record GroupService(
    Supplier<String> own, String version, Optional<Term> term, LongSupplier lackingCopies) {

  /** The addresses of all coordinators: this one first, and the absent ones last. */
  public List<String> addresses() {
    Stream<String> all =
        term.stream()
            .flatMap(
                it ->
                    it.installation().coordinators().stream()
                        .sorted(Comparator.comparing(address -> !it.seen().isRunning(address))));
    return Stream.concat(Stream.of(own.get()), all).distinct().toList();
  }

  public CoordinatorsView list() {
    List<Instance> all = addresses().stream().map(this::describe).toList();
    List<Finding> findings = new ArrayList<>();
    all.stream()
        .filter(it -> it.state() == State.ABSENT)
        .forEach(
            it ->
                findings.add(
                    Finding.of(
                        Code.Q1329,
                        "the coordinator %s does not run, or cannot reach the store"
                            .formatted(it.address()),
                        "",
                        "start it, or: quorate coordinator remove " + it.address())));
    long lacking = lackingCopies.getAsLong();
    if (lacking > 0) {
      findings.add(
          Finding.of(
              Code.Q1329,
              "releases and snapshots with too few copies: " + lacking,
              "",
              "quorate explain Q1329"));
    }
    return new CoordinatorsView(
        term.isPresent() ? "etcd" : "sqlite",
        term.flatMap(it -> it.installation().managed()).map(it -> it.cluster().value()),
        all,
        findings);
  }

  private Instance describe(String address) {
    if (address.equals(own.get())) {
      return new Instance(address, State.ACTIVE, Optional.of(version));
    }
    Optional<String> running = term.flatMap(it -> it.seen().version(address));
    return new Instance(address, running.isPresent() ? State.STANDBY : State.ABSENT, running);
  }

  public CoordinatorsView add(String address) {
    return change(
        address,
        all -> {
          all.add(address);
          if (all.size() > CoordinatorAddresses.MOST) {
            throw refused(
                "there can be at most %d coordinators".formatted(CoordinatorAddresses.MOST),
                "quorate coordinator remove ADDRESS");
          }
        });
  }

  public CoordinatorsView remove(String address) {
    return change(
        address,
        all -> {
          if (address.equals(own.get())) {
            throw refused(
                address + " is the active coordinator",
                "stop it first, so that another one takes over");
          }
          if (!all.remove(address)) {
            throw refused("there is no coordinator " + address, "quorate coordinator list");
          }
        });
  }

  private CoordinatorsView change(String address, Consumer<Set<String>> change) {
    if (!CoordinatorAddresses.isValid(address)) {
      throw refused(
          "the address of a coordinator must be HOST:PORT", "write it as coordinator.example:7443");
    }
    term.orElseThrow(
            () ->
                Problem.of(
                        Code.Q1326,
                        "with SQLite there can be only one coordinator",
                        "quorate-coordinator migrate --to etcd; see docs/several-coordinators.md")
                    .withState("nothing was changed")
                    .asException())
        .change(
            installation -> {
              Set<String> all = new TreeSet<>(installation.coordinators());
              change.accept(all);
              return installation.withCoordinators(List.copyOf(all));
            });
    return list();
  }

  private static QuorateException refused(String sentence, String remedy) {
    return Problem.of(Code.Q1306, sentence, remedy).withState("nothing was changed").asException();
  }
}
