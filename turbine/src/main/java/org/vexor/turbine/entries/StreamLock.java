package org.vexor.turbine.entries;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.base.TokenBucket;

/// Guards the state of a stream, so that two threads can take turns in delivering its events. The
/// stream's thread holds it for each of its tasks. The verifying thread borrows it, but never waits
/// for it, and only within a time budget. Not reentrant.
public final class StreamLock {
  /// The verifying thread delivers for at most an eighth of the time.
  private static final double BUDGET_NS_PER_SECOND = 1e9 / 8;

  private static final long BUDGET_BURST_NS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long MAX_BORROW_NS = TimeUnit.MICROSECONDS.toNanos(500);

  private final Semaphore permit = new Semaphore(1);
  private final LongSupplier clockNs;

  private volatile boolean isLendable = true;

  // Written only by the verifying thread.
  private final TokenBucket budget;
  private boolean isBorrowed;
  private long borrowedNs;

  public StreamLock(LongSupplier clockNs) {
    this.clockNs = clockNs;
    budget = new TokenBucket(BUDGET_NS_PER_SECOND, BUDGET_BURST_NS, clockNs.getAsLong());
  }

  /// Takes the lock for the stream's thread.
  public void lock() {
    permit.acquireUninterruptibly();
  }

  public void unlock() {
    permit.release();
  }

  /// Runs a task of the stream's thread.
  public void run(Runnable task) {
    lock();
    try {
      task.run();
    } finally {
      unlock();
    }
  }

  /// Sets whether one event is cheap enough for the verifying thread, which cannot interrupt it.
  public void setLendable(boolean value) {
    isLendable = value;
  }

  public boolean isLendable() {
    return isLendable;
  }

  /// Takes the lock for the verifying thread, if it is free and that thread has time left.
  boolean tryBorrow() {
    long nowNs = clockNs.getAsLong();
    if (!isLendable || budget.available(nowNs) <= 0 || !permit.tryAcquire()) {
      return false;
    }
    isBorrowed = true;
    borrowedNs = nowNs;
    return true;
  }

  /// Ends a successful [#tryBorrow].
  void giveBack() {
    budget.take((double) (clockNs.getAsLong() - borrowedNs), borrowedNs);
    isBorrowed = false;
    permit.release();
  }

  /// Whether the holder, which alone may ask, is the verifying thread.
  boolean isBorrowed() {
    return isBorrowed;
  }

  /// Whether the holder is the verifying thread, and should leave the rest to the stream's thread.
  public boolean isOverdue() {
    return isBorrowed && clockNs.getAsLong() - borrowedNs > MAX_BORROW_NS;
  }
}
