package org.vexor.serve.metrics;

import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.vexor.base.host.FileDescriptors;

/// CPU, memory and JVM metrics, named as in the standard Prometheus client libraries where those
/// have an equivalent.
public final class ProcessMetrics implements MetricsSource {
  private static final Path PROC_SELF = Path.of("/proc/self");
  private static final int KIB = 1_024;

  @Override
  public void write(Exposition out) {
    ProcessHandle.Info info = ProcessHandle.current().info();
    info.totalCpuDuration()
        .map(cpuTime -> cpuTime.toMillis() / 1e3)
        .ifPresent(out.counter("process_cpu_seconds_total", "User and system CPU time")::add);
    info.startInstant()
        .map(Instant::getEpochSecond)
        .ifPresent(out.gauge("process_start_time_seconds", "Process start time as Unix time")::add);
    residentBytes()
        .ifPresent(
            out.gauge("process_resident_memory_bytes", "Resident memory, heap and native")::add);
    openDescriptorCount().ifPresent(out.gauge("process_open_fds", "Open file descriptors")::add);
    FileDescriptors.limit()
        .ifPresent(out.gauge("process_max_fds", "Limit of open file descriptors")::add);
    out.counter(
            "vexor_out_of_fds_total",
            "Attempts to accept or open a socket that got no file descriptor")
        .add(FileDescriptors.PROCESS.failures());
    Runtime jvm = Runtime.getRuntime();
    out.gauge("jvm_memory_used_bytes", "JVM memory in use, including garbage")
        .add(jvm.totalMemory() - jvm.freeMemory(), "area", "heap");
    out.gauge("jvm_memory_max_bytes", "Heap limit").add(jvm.maxMemory(), "area", "heap");
    out.gauge("jvm_threads_current", "Live platform threads")
        .add(ManagementFactory.getThreadMXBean().getThreadCount());
    var counts =
        out.counter("jvm_gc_collections_total", "Garbage collections or pauses, by collector");
    var times =
        out.counter(
            "jvm_gc_collection_seconds_total",
            "Time spent in garbage collections or pauses, by collector");
    for (GarbageCollectorMXBean gc : ManagementFactory.getGarbageCollectorMXBeans()) {
      counts.add(gc.getCollectionCount(), "gc", gc.getName());
      times.add(gc.getCollectionTime() / 1e3, "gc", gc.getName());
    }
  }

  /// The resident set size in bytes; empty on systems other than Linux.
  public static Optional<Long> residentBytes() {
    try (Stream<String> lines = Files.lines(PROC_SELF.resolve("status"))) {
      return lines
          .filter(line -> line.startsWith("VmRSS:"))
          .map(line -> Long.parseLong(line.replaceAll("\\D", "")) * KIB)
          .findFirst();
    } catch (IOException e) {
      return Optional.empty(); // not Linux
    }
  }

  private static Optional<Long> openDescriptorCount() {
    try (Stream<Path> files = Files.list(PROC_SELF.resolve("fd"))) {
      return Optional.of(files.count());
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
