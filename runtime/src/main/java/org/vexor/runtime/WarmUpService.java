package org.vexor.runtime;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.vexor.turbine.tvu.WarmUp;

/// Makes the JIT compile the receive path, and those of [NodeContext#addWarmUp], before traffic
/// needs them.
final class WarmUpService implements Service {
  private static final Duration STOP_TIMEOUT = Duration.ofMillis(300);
  private final Duration delay;
  private @Nullable Thread thread;
  private volatile boolean isClosed;

  WarmUpService(Duration delay) {
    this.delay = delay;
  }

  @Override
  public void start(NodeContext node) {
    thread =
        Thread.ofPlatform()
            .daemon()
            .name("warm-up")
            .uncaughtExceptionHandler(
                (_, e) -> node.log().named("tvu").warn("the warm-up failed: " + e))
            .start(
                () -> {
                  LockSupport.parkNanos(delay.toNanos());
                  if (!isClosed) {
                    long _ = WarmUp.run(node.config.threading, () -> isClosed);
                    node.warmUps.forEach(task -> task.accept(() -> isClosed));
                  }
                });
  }

  @Override
  public void close() {
    isClosed = true;
    if (thread != null) {
      LockSupport.unpark(thread);
      try {
        boolean _ = thread.join(STOP_TIMEOUT);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
