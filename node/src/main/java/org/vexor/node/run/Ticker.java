package org.vexor.node.run;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Runs a task once a second on its own thread, until it is closed.
public final class Ticker implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Ticker.class.getName());

  private final ScheduledExecutorService executor =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("vexor-watch").factory());

  /// Starts the thread. An exception is logged and does not stop it.
  public Ticker(Runnable tick) {
    var _ =
        executor.scheduleAtFixedRate(
            () -> {
              try {
                tick.run();
              } catch (RuntimeException e) {
                LOG.log(
                    System.Logger.Level.WARNING,
                    "a periodic monitoring task failed and will be retried",
                    e);
              }
            },
            1,
            1,
            TimeUnit.SECONDS);
  }

  /// Interrupts the task, and waits up to a second for it.
  @Override
  public void close() {
    executor.shutdownNow();
    try {
      boolean _ = executor.awaitTermination(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
