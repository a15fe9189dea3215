package io.quorate.agent.operate;

import io.quorate.common.model.HostReport;
import io.quorate.common.model.OperationOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Every sync takes 20 ms. */
public final class FixedDisks implements Disks {
  @Override
  public List<OperationOutcome.DiskReading> readings() {
    return List.of();
  }

  @Override
  public HostReport.Fsync measure(Path directory, int appends, Duration longest) {
    return new HostReport.Fsync(appends, 20_000, 20_000, 20_000, 20_000);
  }
}
