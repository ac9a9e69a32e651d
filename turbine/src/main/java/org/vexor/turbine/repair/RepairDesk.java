package org.vexor.turbine.repair;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.certificate.BlockRef;

/// The thread-safe exchange between a receiver and its [RepairClient]: plans one way, repaired
/// shreds the other. Neither side blocks; a shred that does not fit is requested again.
public final class RepairDesk {
  /// More shreds than can be in flight.
  private static final int SHRED_CAPACITY = 4096;

  private static final int BLOCK_CAPACITY = 16;

  private final BoundedQueue<MissingShred> missing = new BoundedQueue<>(SHRED_CAPACITY);
  private final BoundedQueue<byte[]> repaired = new BoundedQueue<>(SHRED_CAPACITY);

  private final BoundedQueue<RepairedBlock> blocks = new BoundedQueue<>(BLOCK_CAPACITY);
  private final BoundedQueue<RepairedBlock> ledgerBlocks = new BoundedQueue<>(BLOCK_CAPACITY);
  private volatile List<BlockRef> wantedForLedger = List.of();
  private final AtomicReference<@Nullable RepairPlan> plan = new AtomicReference<>();
  private volatile Runnable wakeClient = () -> {};
  private volatile Runnable wakeReceiver = () -> {};
  private volatile BooleanSupplier isCongested = () -> false;

  /// Replaces the current plan.
  public void publish(RepairPlan next) {
    plan.set(next);
    if (!next.isEmpty()) {
      wakeClient.run();
    }
  }

  /// The plan published since the last call, if any.
  @Nullable RepairPlan nextPlan() {
    return plan.getAndSet(null);
  }

  /// Sets how to wake the receiver when repaired shreds are waiting.
  public void onRepaired(Runnable wakeup) {
    wakeReceiver = wakeup;
  }

  void onPlan(Runnable wakeup) {
    wakeClient = wakeup;
  }

  void wakeReceiver() {
    wakeReceiver.run();
  }

  /// Applies back pressure: only live slots are repaired while `congested`, which is called on the
  /// client's thread, returns true.
  public void pauseBacklogWhile(BooleanSupplier congested) {
    isCongested = congested;
  }

  boolean acceptsBacklog() {
    return repaired.remaining() > SHRED_CAPACITY * 3 / 4 && !isCongested.getAsBoolean();
  }

  /// Queues a request for a missing shred.
  ///
  /// @return false if the queue is full
  public boolean report(MissingShred shred) {
    boolean isQueued = missing.offer(shred);
    wakeClient.run();
    return isQueued;
  }

  /// The next missing shred; null if the queue is empty.
  @Nullable MissingShred nextMissing() {
    return missing.poll();
  }

  /// Queues a repaired shred; false if the queue is full.
  boolean deliver(byte[] shred) {
    return repaired.offer(shred);
  }

  /// Queues a block that was fetched by its id; false if the queue is full.
  boolean deliver(RepairedBlock block, boolean isForLedger) {
    return (isForLedger ? ledgerBlocks : blocks).offer(block);
  }

  /// Sets the blocks to fetch for the ledger instead of the receiver.
  void wantForLedger(List<BlockRef> wanted) {
    wantedForLedger = wanted;
  }

  List<BlockRef> wantedForLedger() {
    return wantedForLedger;
  }

  @Nullable RepairedBlock nextForLedger() {
    return ledgerBlocks.poll();
  }

  /// The next block that was fetched by its id; null if the queue is empty.
  public @Nullable RepairedBlock nextBlock() {
    return blocks.poll();
  }

  /// The next repaired shred; null if the queue is empty.
  public byte @Nullable [] nextRepaired() {
    return repaired.poll();
  }
}
