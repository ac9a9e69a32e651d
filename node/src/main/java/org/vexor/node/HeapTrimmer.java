package org.vexor.node;

import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Keeps the heap proportional to its live data under the serial collector. That collector
/// otherwise grows the old generation to the maximum heap size before collecting it, so the garbage
/// of short-lived tunnels would look like a memory leak. Not thread-safe.
final class HeapTrimmer {
  /// The system property that enables trimming. The launcher script sets it for `vexor proxy` and
  /// `vexor tunnel`, unless the user has chosen a collector or a heap size.
  private static final String ENABLED_PROPERTY = "vexor.heap.trim";

  /// The heap growth that is always allowed without a full collection. It covers the young
  /// generation, so that only promoted garbage triggers a collection.
  private static final long HEADROOM_BYTES = 48L << 20;

  private final LongSupplier usedBytes;
  private final Runnable fullCollection;

  /// The heap usage right after the last full collection that this class ran; 0 before the first.
  private long liveBytes;

  HeapTrimmer(LongSupplier usedBytes, Runnable fullCollection) {
    this.usedBytes = usedBytes;
    this.fullCollection = fullCollection;
  }

  /// Checks the heap once a second on a daemon thread, if the system property [#ENABLED_PROPERTY]
  /// is `true`.
  static void startIfEnabled() {
    if (Boolean.getBoolean(ENABLED_PROPERTY)) {
      Runtime runtime = Runtime.getRuntime();
      var trimmer = new HeapTrimmer(() -> runtime.totalMemory() - runtime.freeMemory(), System::gc);
      var _ =
          Executors.newSingleThreadScheduledExecutor(
                  Thread.ofPlatform().name("heap-trimmer").daemon().factory())
              .scheduleWithFixedDelay(trimmer::check, 1, 1, TimeUnit.SECONDS);
    }
  }

  /// Runs a full collection if heap usage exceeds twice the usage after the previous full
  /// collection, plus [#HEADROOM_BYTES].
  void check() {
    if (usedBytes.getAsLong() > 2 * liveBytes + HEADROOM_BYTES) {
      fullCollection.run();
      liveBytes = usedBytes.getAsLong();
    }
  }
}
