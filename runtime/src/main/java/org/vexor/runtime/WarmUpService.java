package org.vexor.runtime;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.vexor.base.Shutdown;
import org.vexor.solana.vector.Sha256Lanes;
import org.vexor.turbine.tvu.WarmUp;

/// Makes the JIT compile the receive path, and those of [NodeContext#addWarmUp], before traffic
/// needs them.
final class WarmUpService implements Service {

  /// Short, because the warm-up uses none of the node's ports, files or listeners.
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

  private final Duration delay;
  private final Consumer<BooleanSupplier> receivePath;
  private final ExecutorService executor;
  private final CountDownLatch closed = new CountDownLatch(1);

  /// Without a delay, the warm-up of the receive path begins now, while the node still waits for
  /// the RPC node and the entrypoints. Later it would compete with the first shreds.
  ///
  /// @param delay counted from [#start]
  WarmUpService(NodeContext node, Duration delay) {
    this.delay = delay;
    receivePath =
        stop -> {
          long _ = WarmUp.runBriefly(node.config.threading, stop);
        };
    executor =
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform()
                .daemon()
                .name("warm-up")
                .uncaughtExceptionHandler(
                    (_, e) -> node.log().named("tvu").warn("the warm-up failed: " + e))
                .factory());
    if (!delay.isPositive()) {
      submit(receivePath);
    }
  }

  @Override
  public void start(NodeContext node) {
    if (delay.isPositive()) {
      submit(_ -> awaitDelay());
      submit(receivePath);
    }
    node.warmUps.forEach(this::submit);
    submit(
        stop -> {
          Sha256Lanes.calibrate(stop);
          // Real shreds compile the same code, and need the CPU time, above all after a restart.
          long _ =
              WarmUp.run(
                  node.config.threading,
                  () -> stop.getAsBoolean() || node.receiver().newestSlot() >= 0);
          node.log()
              .named("tvu")
              .log(System.Logger.Level.DEBUG, "SHA-256 uses " + Sha256Lanes.selected());
        });
    executor.shutdown();
  }

  private void submit(Consumer<BooleanSupplier> task) {
    executor.execute(
        () -> {
          if (!isClosed()) {
            task.accept(this::isClosed);
          }
        });
  }

  private void awaitDelay() {
    try {
      boolean _ = closed.await(delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isClosed() {
    return closed.getCount() == 0;
  }

  @Override
  public void close() {
    closed.countDown();
    executor.shutdown();
    boolean _ = Shutdown.await(STOP_TIMEOUT, executor::awaitTermination);
  }
}
