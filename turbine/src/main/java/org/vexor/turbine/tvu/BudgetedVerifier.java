package org.vexor.turbine.tvu;

import org.vexor.packet.overload.VerificationBudget;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.source.ShredSources;
import org.vexor.turbine.verify.ShredVerifier;
import org.vexor.turbine.verify.VerifyOutcome;

/// Verifies shreds so that a flood of invalid ones costs a bounded share of the thread.
///
/// Shreds of a verified FEC set and repair responses are always verified. Any other shred needs the
/// [VerificationBudget]'s permission, or else waits in [DeferredShreds]. Several different shreds
/// with one signature get priority, which helps when source addresses are spoofed or shared. Not
/// thread-safe.
final class BudgetedVerifier {
  // Values of `input`; a non-negative value is the index of an additional source.
  static final int TURBINE = -1;
  static final int REPAIR = -2;

  /// The rate of wasted signature checks allowed in each of the budget's four buckets; a check
  /// takes about 50 microseconds.
  private static final int WASTED_PER_SECOND = 500;

  private static final int SHREDS_FOR_PRIORITY = 8;

  interface Sink {
    /// Takes a verified shred, and returns whether it was useful rather than a replay.
    boolean onVerified(ShredView shred, byte[] root, byte[] leaf, int input, long receivedNs);
  }

  private final ShredVerifier verifier;
  private final IntakeCounters counters;
  private final Sink sink;
  private final VerificationBudget budget;
  private final DeferredShreds deferred;
  private final DeferredShreds.Handler released = this::released;
  private long nowNs;

  BudgetedVerifier(ShredVerifier verifier, IntakeCounters counters, Sink sink, long nowNs) {
    this.verifier = verifier;
    this.counters = counters;
    this.sink = sink;
    this.nowNs = nowNs;
    budget = new VerificationBudget(WASTED_PER_SECOND, nowNs);
    deferred = new DeferredShreds(nowNs, this::shed);
  }

  /// Verifies or defers a complete shred that passed the filter.
  ///
  /// @param source a [org.vexor.packet.overload.SourceKey] or, for inputs other than Turbine, the
  ///   input
  void offer(ShredView shred, long source, int input, long receivedNs) {
    if (verifier.knowsSetOf(shred)) {
      boolean _ = verify(shred, source, input, receivedNs);
      return;
    }
    if (input != REPAIR && !budget.admits(source, nowNs)) {
      long before = deferred.leaves(shred);
      long leaves = before | 1L << shred.leafIndex();
      if (leaves == before
          || Long.bitCount(leaves) < SHREDS_FOR_PRIORITY
          || !budget.admitsPriority(nowNs)) {
        deferred.add(shred, leaves, source, input, receivedNs, nowNs);
        return;
      }
    }
    long checks = verifier.signatureChecks();
    if (!verify(shred, source, input, receivedNs)
        && input != REPAIR
        && verifier.signatureChecks() != checks) {
      budget.wasted(source, 1);
    }
    if (verifier.knowsSetOf(shred)) {
      deferred.release(shred, released);
    }
  }

  private void released(ShredView shred, long source, int input, long receivedNs) {
    if (verifier.knowsSetOf(shred)) {
      boolean _ = verify(shred, source, input, receivedNs);
    } else {
      shed(source); // a hash collision
    }
  }

  private boolean verify(ShredView shred, long source, int input, long receivedNs) {
    VerifyOutcome outcome = verifier.verify(shred);
    if (outcome != VerifyOutcome.VERIFIED) {
      counters.unverified(outcome);
      if (outcome != VerifyOutcome.UNKNOWN_LEADER) {
        recordRejectedSource(source);
      }
      return false;
    }
    boolean isUseful = sink.onVerified(shred, verifier.root(), verifier.leaf(), input, receivedNs);
    if (isUseful) {
      budget.useful(source);
    }
    return isUseful;
  }

  private void shed(long source) {
    counters.shed(ShedReason.SIGNATURE_BUDGET);
    recordRejectedSource(source);
  }

  private void recordRejectedSource(long source) {
    boolean isAddress = source < REPAIR || source >= ShredSources.MOST;
    if (isAddress) {
      counters.recordRejectedSource(source);
    }
  }

  void tick(long timeNs) {
    nowNs = timeNs;
    deferred.expire(timeNs);
  }

  /// Counts what is still deferred as shed.
  void finish() {
    deferred.clear();
  }
}
