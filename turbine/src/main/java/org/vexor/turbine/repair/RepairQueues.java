package org.vexor.turbine.repair;

import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.certificate.BlockRef;

/// The queues between a shred receiver and its [RepairClient]. The receiver publishes what is
/// missing, and the client returns repaired shreds and blocks. Thread-safe; neither side blocks. A
/// shred that is dropped because its queue is full is requested again.
public final class RepairQueues {
  /// The capacity of the shred queues, which exceeds the number of requests that can be in flight.
  private static final int SHRED_CAPACITY = 4096;

  private static final int BLOCK_CAPACITY = 16;

  private final BoundedQueue<MissingShred> missing = new BoundedQueue<>(SHRED_CAPACITY);
  private final BoundedQueue<byte[]> repaired = new BoundedQueue<>(SHRED_CAPACITY);

  private final BoundedQueue<RepairedBlock> blocks = new BoundedQueue<>(BLOCK_CAPACITY);
  private final BoundedQueue<RepairedBlock> ledgerBlocks = new BoundedQueue<>(BLOCK_CAPACITY);
  private volatile List<BlockRef> damagedBlocks = List.of();
  private final AtomicReference<@Nullable RepairPlan> plan = new AtomicReference<>();
  private volatile Set<Long> unansweredSlots = Set.of();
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

  /// Returns the latest plan if one was published since the last call, or else null.
  @Nullable RepairPlan nextPlan() {
    return plan.getAndSet(null);
  }

  void setUnansweredSlots(Set<Long> slots) {
    unansweredSlots = slots;
  }

  /// Returns whether the client's requests for the slot currently get no response.
  public boolean isUnanswered(long slot) {
    return unansweredSlots.contains(slot);
  }

  /// Sets how to wake the receiver when repaired shreds are waiting.
  public void onRepaired(Runnable wakeup) {
    wakeReceiver = wakeup;
  }

  /// Sets how to wake the client when there is something to request.
  void onPlan(Runnable wakeup) {
    wakeClient = wakeup;
  }

  void wakeReceiver() {
    wakeReceiver.run();
  }

  /// Sets the back pressure signal. While `congested` returns true, only urgent requests are sent,
  /// and those for older slots wait. It is called on the client's thread.
  public void pauseBacklogWhile(BooleanSupplier congested) {
    isCongested = congested;
  }

  /// Returns whether the receiver keeps up well enough for older slots to be requested.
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

  /// Returns the next shred queued by [#report], or null if there is none.
  @Nullable MissingShred nextMissing() {
    return missing.poll();
  }

  /// Queues a repaired shred, or returns false if the queue is full.
  boolean deliver(byte[] shred) {
    return repaired.offer(shred);
  }

  /// Queues a block that was fetched by its ID, or returns false if the queue is full.
  boolean deliver(RepairedBlock block, boolean isForLedger) {
    return (isForLedger ? ledgerBlocks : blocks).offer(block);
  }

  /// Sets the damaged ledger blocks to fetch. They are delivered to [#nextForLedger], not to the
  /// receiver.
  void setDamagedBlocks(List<BlockRef> damaged) {
    damagedBlocks = damaged;
  }

  List<BlockRef> damagedBlocks() {
    return damagedBlocks;
  }

  @Nullable RepairedBlock nextForLedger() {
    return ledgerBlocks.poll();
  }

  /// Returns the next block that was fetched by its ID, or null if there is none.
  public @Nullable RepairedBlock nextBlock() {
    return blocks.poll();
  }

  /// Returns the next repaired shred, or null if there is none.
  public byte @Nullable [] nextRepaired() {
    return repaired.poll();
  }
}
