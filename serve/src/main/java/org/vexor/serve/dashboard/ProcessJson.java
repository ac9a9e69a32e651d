package org.vexor.serve.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.vexor.serve.metrics.ProcessMetrics;

/// Supplies the JSON of the dashboard topic `process`: memory use, and the CPU load of the process
/// and of each thread since the previous call. Not thread-safe.
final class ProcessJson implements Supplier<JsonNode> {
  private Map<Long, Long> previousCpuNsByThread = Map.of();
  private long previousProcessCpuNs;
  private long previousUptimeNs;

  @Override
  public JsonNode get() {
    long nowNs = TimeUnit.MILLISECONDS.toNanos(ManagementFactory.getRuntimeMXBean().getUptime());
    double elapsedNs = Math.max(1, nowNs - previousUptimeNs);
    previousUptimeNs = nowNs;
    long cpuNs =
        ProcessHandle.current().info().totalCpuDuration().map(Duration::toNanos).orElse(0L);
    Runtime jvm = Runtime.getRuntime();
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("uptimeMs", TimeUnit.NANOSECONDS.toMillis(nowNs))
            .put("cores", jvm.availableProcessors())
            .put("cpuPercent", percent(cpuNs - previousProcessCpuNs, elapsedNs))
            .put("heapBytes", jvm.totalMemory() - jvm.freeMemory())
            .put("maxHeapBytes", jvm.maxMemory());
    previousProcessCpuNs = cpuNs;
    ProcessMetrics.residentBytes().ifPresent(bytes -> json.put("residentBytes", bytes));
    addThreads(json.putArray("threads"), elapsedNs);
    return json;
  }

  /// Adds a row for each thread that has run since the previous call: its name, and its CPU load as
  /// a percentage of one core.
  private void addThreads(ArrayNode rows, double elapsedNs) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    Map<Long, Long> cpuNsByThreadId = new HashMap<>();
    for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
      // A thread that has just exited has no info, or a negative CPU time.
      long cpuNs = thread == null ? -1 : threads.getThreadCpuTime(thread.getThreadId());
      if (thread != null && cpuNs >= 0) {
        cpuNsByThreadId.put(thread.getThreadId(), cpuNs);
        long spentNs = cpuNs - previousCpuNsByThread.getOrDefault(thread.getThreadId(), 0L);
        if (spentNs > 0) {
          rows.addArray().add(thread.getThreadName()).add(percent(spentNs, elapsedNs));
        }
      }
    }
    previousCpuNsByThread = cpuNsByThreadId;
  }

  private static double percent(long spentNs, double elapsedNs) {
    return Math.round(spentNs * 1_000 / elapsedNs) / 10.0;
  }
}
