package io.quorate.coordinator.api;

import io.quorate.coordinator.apiv1.DiskView;
import io.quorate.coordinator.apiv1.Requests;
import io.quorate.coordinator.service.inspect.DiskService;
import java.util.List;
import java.util.Optional;

/** One member with a disk that is sometimes slow. */
final class FakeDisks extends DiskService {
  private static final DiskView.Latencies SYNCS =
      new DiskView.Latencies(
          "probe, 10m",
          300,
          0.0015,
          0.003,
          0.012,
          1.5,
          List.of(40L, 200L, 50L, 6L, 3L, 0L, 0L, 0L, 0L, 0L, 0L, 1L));

  private final Told told;

  @SuppressWarnings("NullAway") // every method that is called is replaced below
  FakeDisks(Told told) {
    super(null, null, null);
    this.told = told;
  }

  @Override
  public DiskView all() {
    return told.answer("disks", new DiskView(List.of(), List.of()));
  }

  @Override
  public DiskView of(String name) {
    DiskView.Device device =
        new DiskView.Device(
            "/dev/sda1", "ssd", "ext4", 100L << 30, 60L << 30, 0, 2e6, 0.12, Optional.of(0.0004));
    return told.answer(
        "disks",
        name,
        new DiskView(
            List.of(
                new DiskView.Disk(
                    "node-1", name, "wal", "/var/lib/etcd/prod-wal", device, List.of(SYNCS))),
            List.of()));
  }

  @Override
  public DiskView.Probe probe(String name, Requests.ProbeDisk request) {
    return told.answer(
        "probe",
        new DiskView.Probe(name, request.directory(), SYNCS, 410, DiskView.Suitability.LIGHT));
  }
}
