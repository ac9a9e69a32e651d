package org.vexor.packet.xdp.link;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// The [ResetGuard] of this process. It is global, because the engines that use it are configured
/// only through the public API. Thread-safe.
public final class ProcessGuard {
  private static volatile ProcessGuard current = new ProcessGuard(ResetGuard.NONE);

  private final ResetGuard guard;
  private final ExecutorService watchers =
      Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().name("link-watch").factory());
  private boolean hasAwaited;

  private ProcessGuard(ResetGuard guard) {
    this.guard = guard;
  }

  /// Replaces the guard, and stops watching links for the previous one.
  public static synchronized void install(ResetGuard guard) {
    current.watchers.shutdownNow();
    current = new ProcessGuard(guard);
  }

  /// Returns the installed guard.
  public static ResetGuard get() {
    return current.guard;
  }

  /// Waits for [EarlierResets], once for each guard.
  public static synchronized void awaitEarlierResets(boolean needsIpv4) {
    if (!current.hasAwaited) {
      current.hasAwaited = true;
      new EarlierResets(
              get(), names -> LinkState.areUp(names, needsIpv4), LinkWait.SYSTEM, current.watchers)
          .await();
    }
  }
}
