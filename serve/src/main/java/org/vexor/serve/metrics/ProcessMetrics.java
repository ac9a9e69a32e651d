package org.vexor.serve.metrics;

import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.vexor.base.host.FileDescriptors;

/// CPU, memory and JVM metrics, named as in the standard Prometheus client libraries where those
/// have an equivalent.
public final class ProcessMetrics implements MetricsSource {
  private static final Path PROC_SELF = Path.of("/proc/self");
  private static final int KIB = 1_024;

  /// Returns the current metrics in the Prometheus text format. Thread-safe.
  public static String text() {
    var out = new Exposition();
    new ProcessMetrics().write(out);
    return out.text();
  }

  @Override
  public void write(Exposition out) {
    ProcessHandle.Info info = ProcessHandle.current().info();
    String cpuMetric = "process_cpu_seconds_total";
    out.counter(cpuMetric, "User and system CPU time");
    info.totalCpuDuration()
        .ifPresent(cpuTime -> out.sample(cpuMetric, cpuTime.toMillis() / 1e3, Map.of()));
    String startMetric = "process_start_time_seconds";
    out.gauge(startMetric, "Process start time as Unix time");
    info.startInstant()
        .ifPresent(startTime -> out.sample(startMetric, startTime.getEpochSecond(), Map.of()));
    String residentMetric = "process_resident_memory_bytes";
    out.gauge(residentMetric, "Resident memory, heap and native");
    residentBytes().ifPresent(bytes -> out.sample(residentMetric, bytes, Map.of()));
    String descriptorsMetric = "process_open_fds";
    out.gauge(descriptorsMetric, "Open file descriptors");
    openDescriptorCount().ifPresent(count -> out.sample(descriptorsMetric, count, Map.of()));
    String limitMetric = "process_max_fds";
    out.gauge(limitMetric, "Limit of open file descriptors");
    FileDescriptors.limit().ifPresent(limit -> out.sample(limitMetric, limit, Map.of()));
    String failuresMetric = "vexor_out_of_fds_total";
    out.counter(failuresMetric, "Attempts to accept or open a socket that got no file descriptor");
    out.sample(failuresMetric, FileDescriptors.PROCESS.failures(), Map.of());
    String heapMetric = "jvm_memory_used_bytes";
    Runtime jvm = Runtime.getRuntime();
    out.gauge(heapMetric, "JVM memory in use, including garbage")
        .sample(heapMetric, jvm.totalMemory() - jvm.freeMemory(), Map.of("area", "heap"));
    out.gauge("jvm_memory_max_bytes", "Heap limit")
        .sample("jvm_memory_max_bytes", jvm.maxMemory(), Map.of("area", "heap"));
    out.gauge(
        "jvm_threads_current",
        "Live platform threads",
        ManagementFactory.getThreadMXBean().getThreadCount());
    writeGarbageCollections(out);
  }

  private static void writeGarbageCollections(Exposition out) {
    List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    String countMetric = "jvm_gc_collections_total";
    out.counter(countMetric, "Garbage collections or pauses, by collector");
    collectors.forEach(
        gc -> out.sample(countMetric, gc.getCollectionCount(), Map.of("gc", gc.getName())));
    String timeMetric = "jvm_gc_collection_seconds_total";
    out.counter(timeMetric, "Time spent in garbage collections or pauses, by collector");
    collectors.forEach(
        gc -> out.sample(timeMetric, gc.getCollectionTime() / 1e3, Map.of("gc", gc.getName())));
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
