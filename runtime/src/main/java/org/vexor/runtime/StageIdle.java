package org.vexor.runtime;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.agrona.concurrent.IdleStrategy;
import org.jspecify.annotations.Nullable;
import org.vexor.runtime.tvu.IdleMode;

/// The idle strategy of a TVU stage that reads a queue. Once traffic has stopped, it sleeps until
/// an earlier stage wakes it.
final class StageIdle implements IntConsumer {
  /// About one second of polling with the backoff strategy.
  private static final int POLLS_BEFORE_SLEEP = 1_000;

  /// The maximum sleep, so that timers, repair and other shred sources are still served.
  private static final long SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(25);

  private final IdleStrategy polling;
  private final boolean maySleep;
  private int emptyPolls;
  private volatile @Nullable Thread sleeper;

  StageIdle(IdleMode mode) {
    polling = mode.forQueue();
    maySleep = mode == IdleMode.SLEEP;
  }

  @Override
  public void accept(int work) {
    emptyPolls = work > 0 || !maySleep ? 0 : Math.min(emptyPolls + 1, POLLS_BEFORE_SLEEP);
    if (emptyPolls == POLLS_BEFORE_SLEEP) {
      sleeper = Thread.currentThread();
      LockSupport.parkNanos(SLEEP_NS);
      return;
    }
    if (sleeper != null) {
      sleeper = null;
    }
    polling.idle(work);
  }

  /// Wraps the strategy of an earlier stage, so that its work wakes this one.
  IntConsumer wokenBy(IntConsumer earlier) {
    return work -> {
      if (work > 0) {
        LockSupport.unpark(sleeper);
      }
      earlier.accept(work);
    };
  }
}
