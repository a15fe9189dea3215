package io.quorate.agent.operate;

import io.quorate.common.model.HostReport;
import io.quorate.common.model.OperationOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** What operations need to know about the disks. Both methods block for as long as a disk hangs. */
public interface Disks {
  List<OperationOutcome.DiskReading> readings();

  /** Times synced appends in the directory, until there are so many or the time is over. */
  HostReport.Fsync measure(Path directory, int appends, Duration longest) throws IOException;
}
