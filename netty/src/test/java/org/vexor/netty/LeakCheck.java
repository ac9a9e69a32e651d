package org.vexor.netty;

import io.netty.util.ResourceLeakDetector;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// A leak detector that records Netty's leak reports, so that [Extension] can fail the test class.
/// The module's POM configures Netty to use it.
public final class LeakCheck<T> extends ResourceLeakDetector<T> {
  private static final Queue<String> LEAKS = new ConcurrentLinkedQueue<>();

  /// Netty's `ResourceLeakDetectorFactory` still looks up this obsolete constructor by reflection.
  public LeakCheck(Class<?> resourceType, int samplingInterval, long maxActive) {
    super(resourceType, samplingInterval);
  }

  /// Called by Netty's `ResourceLeakDetectorFactory` through reflection.
  public LeakCheck(Class<?> resourceType, int samplingInterval) {
    super(resourceType, samplingInterval);
  }

  @Override
  protected void reportTracedLeak(String resourceType, String records) {
    LEAKS.add(resourceType + records);
  }

  @Override
  protected void reportUntracedLeak(String resourceType) {
    LEAKS.add(resourceType);
  }

  /// Fails a test class if a buffer was garbage collected without being released.
  public static final class Extension implements AfterAllCallback {
    @Override
    public void afterAll(ExtensionContext context) {
      if (!isEnabled()) {
        throw new AssertionError("leak detection is off: see the module's pom");
      }
      for (int round = 0; round < 3; round++) {
        System.gc();
        // A detector reports leaks only when it starts to track a new buffer, so allocate some.
        boolean _ = io.netty.buffer.UnpooledByteBufAllocator.DEFAULT.directBuffer(1).release();
        boolean _ = io.netty.buffer.PooledByteBufAllocator.DEFAULT.directBuffer(1).release();
      }
      if (!LEAKS.isEmpty()) {
        String leaks = String.join("\n", LEAKS);
        LEAKS.clear();
        throw new AssertionError("buffers lost: " + leaks);
      }
    }
  }
}
