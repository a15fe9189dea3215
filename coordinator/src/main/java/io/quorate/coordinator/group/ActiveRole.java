package io.quorate.coordinator.group;

import io.quorate.coordinator.catalogue.LocalFiles;
import io.quorate.coordinator.store.StoreKey;
import io.quorate.coordinator.store.etcd.Term;
import java.util.List;

/**
 * What a coordinator gets when it is elected.
 *
 * @param address its own
 * @param copies on how many coordinators each release and snapshot should be
 */
public record ActiveRole(Term term, String address, StoreKey key, LocalFiles files, int copies) {

  /** The other coordinators that run and reach the store. */
  public List<String> standbys() {
    return term.installation().coordinators().stream()
        .filter(other -> !other.equals(address) && term.seen().version(other).isPresent())
        .toList();
  }
}
