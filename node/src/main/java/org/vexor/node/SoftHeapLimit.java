package org.vexor.node;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// Keeps ZGC's soft limit at twice the live data, or at its initial value if that is higher.
/// Without a soft limit ZGC fills the maximum heap, and with one below the live data it runs
/// continuously.
final class SoftHeapLimit {
  /// The launcher sets this system property unless the user has chosen a soft limit.
  private static final String ENABLED_PROPERTY = "vexor.heap.adapt";

  private static final String OPTION = "SoftMaxHeapSize";
  private static final int INTERVAL_SECONDS = 5;

  private long initialBytes;

  /// Starts a daemon thread if the system property [#ENABLED_PROPERTY] is `true`.
  static void startIfEnabled() {
    if (Boolean.getBoolean(ENABLED_PROPERTY)) {
      var _ =
          Executors.newSingleThreadScheduledExecutor(
                  Thread.ofPlatform().name("heap-limit").daemon().factory())
              .scheduleWithFixedDelay(
                  new SoftHeapLimit()::adapt, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }
  }

  void adapt() {
    var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    if (initialBytes == 0) {
      initialBytes = Long.parseLong(jvm.getVMOption(OPTION).getValue());
    }
    long limitBytes = Math.clamp(2 * liveBytes(), initialBytes, Runtime.getRuntime().maxMemory());
    jvm.setVMOption(OPTION, Long.toString(limitBytes));
  }

  /// The size of the old generation after the last major collection; 0 before the first.
  private static long liveBytes() {
    return ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class).stream()
        .filter(collector -> collector.getName().equals("ZGC Major Cycles"))
        .findFirst()
        .map(GarbageCollectorMXBean::getLastGcInfo)
        .map(last -> last.getMemoryUsageAfterGc().get("ZGC Old Generation"))
        .map(MemoryUsage::getUsed)
        .orElse(0L);
  }
}
