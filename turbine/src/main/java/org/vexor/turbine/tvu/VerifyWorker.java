package org.vexor.turbine.tvu;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;
import java.util.function.LongSupplier;
import org.vexor.packet.Datagram;
import org.vexor.packet.frame.ByteRing;
import org.vexor.packet.overload.SourceKey;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.verify.ShredVerifier;

/// Runs one of several threads that verify shred signatures. All shreds of an FEC set go to the
/// same worker, so the set's signature is checked only once. The receive threads copy shreds into
/// the worker's queue, and the worker copies the verified ones to the [AssembleAgent].
final class VerifyWorker implements Stage {
  private static final int RING_BYTES = 8 << 20;
  private static final int MAX_SHREDS_PER_POLL = 64;

  /// A worker cannot tell whether a shred is new. It therefore treats a shred that is more than
  /// this many slots behind the cluster's current slot as a replay, whose signature check counts
  /// against the sender's rate limit.
  private static final int RECENT_SLOTS = 8;

  // Offsets in a queued message, which holds the receive time, the sender's key and the shred.
  private static final long SOURCE_OFFSET = 8;
  private static final int SHRED_OFFSET = 16;

  private final ByteRing ring = new ByteRing(RING_BYTES);
  private final ByteRing.Reader onMessage = this::onMessage;
  private final ShredView shred = new ShredView();
  private final BudgetedVerifier verifier;
  private final LongSupplier clockNs;

  VerifyWorker(
      ShredVerifier signatures,
      SlotWindow window,
      AssembleAgent next,
      IntakeCounters counters,
      LongSupplier clockNs) {
    this.clockNs = clockNs;
    BudgetedVerifier.Sink sink =
        (verified, root, leaf, _, receivedNs) -> {
          if (!next.offer(verified, root, leaf, receivedNs)) {
            counters.shed(ShedReason.VERIFY_QUEUE_FULL);
          }
          return verified.slot() >= window.head() - RECENT_SLOTS;
        };
    verifier = new BudgetedVerifier(signatures, counters, sink, clockNs.getAsLong());
  }

  /// Queues the first `length` bytes of a datagram, or returns false if the queue is full.
  /// Thread-safe.
  boolean offer(Datagram datagram, int length) {
    int position = ring.claim(SHRED_OFFSET + length);
    if (position == ByteRing.FULL) {
      return false;
    }
    ring.memory().set(JAVA_LONG, position, datagram.receivedNs());
    ring.memory().set(JAVA_LONG, position + SOURCE_OFFSET, SourceKey.of(datagram));
    MemorySegment.copy(
        datagram.segment(),
        datagram.offset(),
        ring.memory(),
        (long) position + SHRED_OFFSET,
        length);
    ring.commit(position, SHRED_OFFSET + length);
    return true;
  }

  private void onMessage(int position, int length) {
    MemorySegment memory = ring.memory();
    ShredRefusal _ = shred.parse(memory, (long) position + SHRED_OFFSET, length - SHRED_OFFSET);
    verifier.offer(
        shred,
        memory.get(JAVA_LONG, position + SOURCE_OFFSET),
        BudgetedVerifier.TURBINE,
        memory.get(JAVA_LONG, position));
  }

  @Override
  public int doWork() {
    verifier.tick(clockNs.getAsLong());
    return ring.read(onMessage, MAX_SHREDS_PER_POLL);
  }

  @Override
  public String roleName() {
    return "tvu-verify";
  }

  @Override
  public void onClose() {
    int _ = ring.read(onMessage, Integer.MAX_VALUE);
    verifier.finish();
  }
}
