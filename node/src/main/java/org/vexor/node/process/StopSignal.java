package org.vexor.node.process;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.node.log.LineOutput;

/// Turns SIGINT and SIGTERM into a stop request, and delays the JVM's exit until the command has
/// finished or the shutdown timeout expires. If the command finishes in time after SIGTERM, the
/// exit status is the command's own, normally 0, as service managers expect; otherwise it is 143.
/// After SIGINT the exit status is 130.
public final class StopSignal {
  /// The default shutdown timeout. It is below one second, so that a signal ends the process
  /// promptly.
  private static final long DEFAULT_TIMEOUT_MS = 800;

  /// The exit status of a process killed by SIGTERM.
  private static final int SIGTERM_EXIT_STATUS = 143;

  private final CountDownLatch finishedLatch = new CountDownLatch(1);
  private final long timeoutMs;

  /// The `System.nanoTime` at which the shutdown times out; 0 until a signal arrives or the JVM
  /// begins to exit.
  private final AtomicLong deadlineNs = new AtomicLong();

  private volatile boolean requested;

  private StopSignal(long timeoutMs) {
    this.timeoutMs = timeoutMs;
  }

  /// Installs the signal handlers with the default shutdown timeout.
  ///
  /// @param wakeup wakes the command so that it sees the stop request; called at most once, on
  ///   another thread
  public static StopSignal install(Runnable wakeup) {
    return install(wakeup, Duration.ZERO);
  }

  /// Installs the signal handlers.
  ///
  /// @param wakeup wakes the command so that it sees the stop request; called at most once, on
  ///   another thread
  /// @param extraTime added to the default shutdown timeout
  public static StopSignal install(Runnable wakeup, Duration extraTime) {
    var signal = new StopSignal(DEFAULT_TIMEOUT_MS + extraTime.toMillis());
    Runtime.getRuntime()
        .addShutdownHook(
            Thread.ofPlatform()
                .name("stop-signal")
                .unstarted(
                    () -> {
                      boolean _ = signal.stopAndAwait(wakeup);
                      LineOutput.flushAll();
                    }));
    SystemSignal.on(
        "TERM",
        () -> {
          // Exit if the command had finished before the signal, or does not finish in time.
          if (signal.finishedLatch.getCount() == 0 || !signal.stopAndAwait(wakeup)) {
            System.exit(SIGTERM_EXIT_STATUS);
          }
        });
    return signal;
  }

  /// Requests a stop and waits for the command to finish. Returns whether it finished within the
  /// shutdown timeout, which starts at the first call.
  private boolean stopAndAwait(Runnable wakeup) {
    requestStop();
    long nowNs = System.nanoTime();
    if (deadlineNs.compareAndSet(0, nowNs + TimeUnit.MILLISECONDS.toNanos(timeoutMs))) {
      wakeup.run();
    }
    return awaitFinished(deadlineNs.get() - nowNs);
  }

  /// Requests a stop. Unlike a signal, this neither wakes the command nor starts the shutdown
  /// timeout.
  public void requestStop() {
    requested = true;
  }

  /// Whether a stop was requested. An interrupt of the calling thread counts as a request, and its
  /// status is cleared so that the command can still clean up.
  public boolean isRequested() {
    if (Thread.interrupted()) {
      requestStop();
    }
    return requested;
  }

  /// Marks the command as finished, which lets the JVM exit.
  public void markFinished() {
    finishedLatch.countDown();
  }

  private boolean awaitFinished(long timeoutNs) {
    try {
      if (finishedLatch.await(timeoutNs, TimeUnit.NANOSECONDS)) {
        return true;
      }
      System.err.println("vexor: shutdown timed out");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }
}
