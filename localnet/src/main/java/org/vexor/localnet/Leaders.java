package org.vexor.localnet;

import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;

/// Produces and broadcasts all blocks of a run on behalf of the scheduled leaders. This class holds
/// the lifecycle of the run; a subclass decides when each block is produced. [#doWork] runs on one
/// thread; the control and status methods are thread-safe.
abstract class Leaders implements Agent {
  /// Transactions sent in this many final slots may arrive too late.
  private static final int LAST_SLOTS = 2;

  private final ShredRoutes routes;
  private final long lastSlot;
  private final LongSupplier clockNs;
  private boolean isStarted;
  private long startNs;
  private volatile long currentSlot = 1;
  private volatile boolean starting;
  private volatile boolean stopping;

  /// Written last, so that a reader that sees it also sees all events.
  private volatile boolean finished;

  Leaders(ShredRoutes routes, long lastSlot, LongSupplier clockNs) {
    this.routes = routes;
    this.lastSlot = lastSlot;
    this.clockNs = clockNs;
  }

  /// Produces what is due, and returns the amount of work done. Called between [#start] and
  /// [#finish], whenever all earlier shreds have been sent.
  abstract int lead(long nowNs);

  @Override
  public final int doWork() {
    int work = routes.doWork();
    if (finished || !routes.isDone()) {
      return work;
    }
    long nowNs = clockNs.getAsLong();
    if (!isStarted && starting) {
      isStarted = true;
      startNs = nowNs;
    }
    if (!isStarted) {
      finished = stopping;
      return work;
    }
    return work + lead(nowNs);
  }

  /// Starts the first slot.
  final void start() {
    starting = true;
  }

  /// Ends the run after the current slot.
  final void stop() {
    stopping = true;
  }

  final boolean isStopping() {
    return stopping;
  }

  /// Returns whether a transaction sent now may be too late for any block.
  final boolean isEnding() {
    return stopping || currentSlot > lastSlot - LAST_SLOTS;
  }

  /// Returns whether the last block has been sent.
  final boolean isFinished() {
    return finished;
  }

  final void finish() {
    finished = true;
  }

  /// The time at which the first slot started.
  final long startNs() {
    return startNs;
  }

  /// The highest slot that has been reached.
  final long currentSlot() {
    return currentSlot;
  }

  final void advanceTo(long slot) {
    currentSlot = Math.max(currentSlot, slot);
  }

  @Override
  public final void onClose() {
    routes.close();
  }

  @Override
  public final String roleName() {
    return "leader";
  }
}
