package org.vexor.turbine.tvu;

import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.vexor.packet.frame.ByteRing;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.verify.ShredVerifier;

/// Runs one of several threads that verify shred signatures. All shreds of an FEC set go to the
/// same worker, so the set's signature is checked only once. The receive threads copy shreds into
/// the worker's queue, and the worker copies the verified ones to the [AssembleAgent].
final class VerifyWorker implements Stage {

  private static final int MAX_SHREDS_PER_POLL = 64;

  /// A worker cannot tell whether a shred is new. It therefore treats a shred that is more than
  /// this many slots behind the cluster's current slot as a replay, whose signature check counts
  /// against the sender's rate limit.
  private static final int RECENT_SLOTS = 8;

  final ShredQueue queue;
  private final StageOutputs outputs;
  private final ShredView headers = new ShredView();
  private final BudgetedVerifier verifier;
  private final LongSupplier clockNs;

  VerifyWorker(
      int producers,
      ShredVerifier signatures,
      SlotWindow window,
      AssembleAgent next,
      IntakeCounters counters,
      LongSupplier clockNs) {
    this.clockNs = clockNs;
    queue = new ShredQueue(producers, this::onShred);
    outputs = new StageOutputs(next.input().orElseThrow());
    BudgetedVerifier.Sink sink =
        (verified, root, leaf, _, receivedNs) -> {
          if (!next.offer(verified, root, leaf, receivedNs)) {
            counters.shed(ShedReason.VERIFY_QUEUE_FULL);
          }
          return verified.slot() >= window.head() - RECENT_SLOTS;
        };
    verifier = new BudgetedVerifier(signatures, counters, sink, clockNs.getAsLong());
  }

  private void onShred(
      MemorySegment segment, long offset, int length, long sender, long receivedNs) {
    ShredRefusal _ = headers.parseHeaders(segment, offset, length);
    verifier.offer(
        headers, segment, offset, ShredFrames.NONE, sender, BudgetedVerifier.TURBINE, receivedNs);
  }

  @Override
  public int doWork() {
    verifier.tick(clockNs.getAsLong());
    int work = outputs.isCongested() ? 0 : queue.drain(MAX_SHREDS_PER_POLL);
    verifier.flush();
    outputs.signal();
    return work;
  }

  @Override
  public Optional<ByteRing> input() {
    return Optional.of(queue.ring);
  }

  @Override
  public StageOutputs outputs() {
    return outputs;
  }

  @Override
  public String roleName() {
    return "tvu-verify";
  }

  @Override
  public void onClose() {
    int _ = queue.drain(Integer.MAX_VALUE);
    verifier.finish();
  }
}
