package org.vexor.bench.packet;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Supplier;

/// Prints a job's throughput as JSON lines: one when it is ready, one per second, and the totals.
/// Must be used on the job's thread.
///
/// `cpu_ns_per_packet` covers the whole process, including the JIT compiler and the garbage
/// collector. `user_s`, `sys_s` and `thread_ns_per_packet` cover the job's thread. All count from
/// `ready`.
final class PeerMeter {
  /// The clock is read in every 16th duty cycle, because a read costs as much as an idle cycle.
  private static final int CLOCK_CYCLE_MASK = 15;

  /// USER_HZ on x86-64 and AArch64.
  private static final double TICKS_PER_SECOND = 100;

  private static final long SECOND_NS = 1_000_000_000L;

  private final OperatingSystemMXBean system =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final String job;
  private final PrintStream out;
  private final Supplier<String> extra;
  private int cycles;
  private long startNs;
  private long endNs;
  private long nextLineNs;
  private long firstWorkNs;
  private long lastWorkNs;
  private long readyMillis;
  private long packets;
  private long bytes;
  private long linePackets;
  private long lineBytes;
  private long lineCpuNs;
  private long startCpuNs;
  private long startThreadNs;
  private long startUserNs;
  private long startAllocated;

  /// @param extra additional JSON fields for each line, each preceded by a comma
  PeerMeter(String job, PrintStream out, Supplier<String> extra) {
    this.job = job;
    this.out = out;
    this.extra = extra;
  }

  /// Starts the measurement.
  ///
  /// @param seconds the duration; 0 for no limit
  void start(double seconds) {
    readyMillis = processUptimeMs();
    out.println(
        "{\"ready\":\"%s\",\"pid\":%d,\"ready_ms\":%d}"
            .formatted(job, ProcessHandle.current().pid(), readyMillis));
    startCpuNs = system.getProcessCpuTime();
    lineCpuNs = startCpuNs;
    startThreadNs = threads.getCurrentThreadCpuTime();
    startUserNs = threads.getCurrentThreadUserTime();
    startAllocated = threads.getCurrentThreadAllocatedBytes();
    startNs = System.nanoTime();
    nextLineNs = startNs + SECOND_NS;
    endNs = seconds > 0 ? startNs + (long) (seconds * SECOND_NS) : Long.MAX_VALUE;
  }

  /// Milliseconds since the process started, with a resolution of 10. Read from /proc, because the
  /// start time of `ProcessHandle` can be off by a second.
  private static long processUptimeMs() {
    try {
      String uptime = Files.readString(Path.of("/proc/uptime"));
      String stat = Files.readString(Path.of("/proc/self/stat"));
      // The command name may contain spaces. It is followed by field 3; the start time is field 22.
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      double seconds = Double.parseDouble(uptime.substring(0, uptime.indexOf(' ')));
      return Math.round(1000 * (seconds - Long.parseLong(fields[19]) / TICKS_PER_SECOND));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the process start time", e);
    }
  }

  /// Records the totals after a duty cycle that did work.
  void update(long totalPackets, long totalBytes) {
    lastWorkNs = System.nanoTime();
    if (firstWorkNs == 0) {
      firstWorkNs = lastWorkNs;
    }
    packets = totalPackets;
    bytes = totalBytes;
  }

  /// Call in every duty cycle; prints a line when one is due.
  ///
  /// @return false once the duration has elapsed
  boolean tick() {
    if ((++cycles & CLOCK_CYCLE_MASK) != 0) {
      return true;
    }
    long nowNs = System.nanoTime();
    if (nowNs - nextLineNs >= 0) {
      printUnmetered(nowNs);
    }
    return nowNs < endNs;
  }

  private void printUnmetered(long nowNs) {
    long before = threads.getCurrentThreadAllocatedBytes();
    print(nowNs);
    // Exclude what printing allocated.
    startAllocated += threads.getCurrentThreadAllocatedBytes() - before;
  }

  private void print(long nowNs) {
    long cpuNs = system.getProcessCpuTime();
    double seconds = (nowNs - nextLineNs) / 1e9 + 1;
    out.println(
        String.format(
            Locale.ROOT,
            "{\"t\":%.3f,\"pps\":%.0f,\"mbps\":%.1f,\"cpu\":%.3f%s}",
            (nowNs - startNs) / 1e9,
            (packets - linePackets) / seconds,
            (bytes - lineBytes) * 8 / seconds / 1e6,
            (cpuNs - lineCpuNs) / seconds / 1e9,
            extra.get()));
    linePackets = packets;
    lineBytes = bytes;
    lineCpuNs = cpuNs;
    nextLineNs = nowNs + SECOND_NS;
  }

  void total() {
    double active = (lastWorkNs - firstWorkNs) / 1e9;
    long cpuNs = system.getProcessCpuTime() - startCpuNs;
    long threadNs = threads.getCurrentThreadCpuTime() - startThreadNs;
    long userNs = threads.getCurrentThreadUserTime() - startUserNs;
    long allocated = threads.getCurrentThreadAllocatedBytes() - startAllocated;
    double divisor = Math.max(1, packets);
    out.println(
        String.format(
            Locale.ROOT,
            "{\"total\":\"%s\",\"packets\":%d,\"bytes\":%d,\"active_s\":%.3f,\"pps\":%.0f,"
                + "\"user_s\":%.3f,\"sys_s\":%.3f,\"cpu_ns_per_packet\":%.1f,\"thread_ns_per_packet\":%.1f,"
                + "\"allocated_per_packet\":%.4f,\"ready_ms\":%d,\"first_ms\":%d%s}",
            job,
            packets,
            bytes,
            active,
            active > 0 ? packets / active : 0,
            userNs / 1e9,
            (threadNs - userNs) / 1e9,
            cpuNs / divisor,
            threadNs / divisor,
            allocated / divisor,
            readyMillis,
            firstWorkNs == 0 ? -1 : readyMillis + (firstWorkNs - startNs) / 1_000_000,
            extra.get()));
  }
}
