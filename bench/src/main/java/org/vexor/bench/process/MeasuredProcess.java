package org.vexor.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// A process on this host whose resource use is measured.
///
/// @param pid its ID, or 0 for none, which uses no CPU time
public record MeasuredProcess(long pid) {
  /// Returns the current process.
  public static MeasuredProcess self() {
    return new MeasuredProcess(ProcessHandle.current().pid());
  }

  /// Returns the total CPU time of all its threads.
  ///
  /// @throws IllegalStateException if the process does not exist
  public long cpuNs() {
    return pid == 0
        ? 0
        : ProcessHandle.of(pid)
            .flatMap(process -> process.info().totalCpuDuration())
            .map(Duration::toNanos)
            .orElseThrow(() -> new IllegalStateException("no process " + pid + " to measure"));
  }

  /// Returns its resident memory: VmRSS of proc_pid_status(5).
  public long residentKb() throws IOException {
    return Files.readAllLines(Path.of("/proc", Long.toString(pid), "status")).stream()
        .filter(line -> line.startsWith("VmRSS:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .sum();
  }
}
