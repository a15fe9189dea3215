package io.quorate.coordinator.etcd;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** The fake of {@link EtcdKeys}. It only has the newest revision. */
public final class MemoryKeys implements EtcdKeys {
  private final LongSupplier nanos;
  private final NavigableMap<String, Entry> entries = new TreeMap<>();
  private final Map<Long, Lease> leases = new TreeMap<>();
  private long revision = 1;
  private long lastLease;

  private record Lease(long length, long renewed) {}

  public MemoryKeys(LongSupplier nanos) {
    this.nanos = nanos;
  }

  @Override
  public synchronized Page read(Range range) {
    expire();
    List<Entry> all = List.copyOf(entries.subMap(range.from(), range.before()).values());
    return new Page(
        (range.backwards() ? all.reversed() : all).stream().limit(range.limit()).toList(),
        all.size(),
        revision);
  }

  @Override
  public synchronized OptionalLong write(Map<String, Long> expected, List<Mutation> mutations)
      throws Failed {
    expire();
    if (!expected.entrySet().stream()
        .allMatch(
            it ->
                it.getValue()
                    .equals(
                        Optional.ofNullable(entries.get(it.getKey()))
                            .map(Entry::revision)
                            .orElse(0L)))) {
      return OptionalLong.empty();
    }
    if (mutations.stream()
        .anyMatch(
            it -> it instanceof Put put && put.lease() != 0 && !leases.containsKey(put.lease()))) {
      throw new Failed("requested lease not found", true);
    }
    revision++;
    for (Mutation mutation : mutations) {
      switch (mutation) {
        case Put(String key, String value, long lease) ->
            entries.put(key, new Entry(key, value, revision, lease));
        case Delete(String from, String before) -> entries.subMap(from, before).clear();
      }
    }
    return OptionalLong.of(revision);
  }

  @Override
  public synchronized long grant(Duration length) {
    leases.put(++lastLease, new Lease(length.toNanos(), nanos.getAsLong()));
    return lastLease;
  }

  @Override
  public synchronized boolean renew(long lease) {
    expire();
    return leases.computeIfPresent(lease, (id, old) -> new Lease(old.length(), nanos.getAsLong()))
        != null;
  }

  @Override
  public synchronized void revoke(long lease) {
    leases.remove(lease);
    if (entries.values().removeIf(entry -> entry.lease() == lease)) {
      revision++;
    }
  }

  private void expire() {
    leases.entrySet().stream()
        .filter(it -> nanos.getAsLong() - it.getValue().renewed() >= it.getValue().length())
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::revoke);
  }

  @Override
  public EtcdKeys within(Duration deadline) {
    return this;
  }
}
