package org.vexor.turbine.tvu;

import java.lang.foreign.MemorySegment;
import org.vexor.packet.overload.VerificationBudget;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.source.ShredSources;
import org.vexor.turbine.verify.ShredVerifier;
import org.vexor.turbine.verify.VerifyOutcome;

/// Verifies shred signatures, and limits the CPU time that a flood of invalid shreds can take. Not
/// thread-safe.
///
/// Repair responses, and shreds whose FEC set is already verified, are always verified. Any other
/// shred is verified only if the [VerificationBudget] admits its sender. Otherwise it waits in
/// [DeferredShreds] until another shred of its set is verified. Once several different deferred
/// shreds carry the same signature, they may use the budget's priority allowance. That helps if the
/// senders' addresses are spoofed or shared with an attacker.
final class BudgetedVerifier {
  // Values of the `origin` parameters. A non-negative value is the index of an additional source.
  static final int TURBINE = -1;
  static final int REPAIR = -2;

  /// The rate of wasted signature checks that each of the four token buckets of the
  /// [VerificationBudget] allows. A check is wasted if its shred is invalid or a replay, and takes
  /// about 50 microseconds.
  private static final int WASTED_PER_SECOND = 500;

  /// The number of different deferred shreds with one signature that earns a priority check.
  private static final int SHREDS_FOR_PRIORITY = 8;

  interface Sink {
    /// Handles a verified shred, and returns whether it was useful rather than a replay.
    boolean onVerified(ShredView shred, byte[] root, byte[] leaf, int origin, long receivedNs);
  }

  private final ShredVerifier verifier;
  private final IntakeCounters counters;
  private final Sink sink;
  private final VerificationBudget budget;
  private final DeferredShreds deferred;
  private final DeferredShreds.Handler onReleased = this::onReleased;
  private final ShredBurst burst;
  private final ShredView firstOfSet = new ShredView();
  private long nowNs;

  BudgetedVerifier(ShredVerifier verifier, IntakeCounters counters, Sink sink, long nowNs) {
    this.verifier = verifier;
    this.counters = counters;
    this.sink = sink;
    this.nowNs = nowNs;
    budget = new VerificationBudget(WASTED_PER_SECOND, nowNs);
    deferred = new DeferredShreds(nowNs, this::shed);
    burst =
        new ShredBurst(
            verifier,
            (outcome, shred, source, origin, receivedNs) -> {
              boolean _ = onOutcome(outcome, shred, source, origin, receivedNs);
            });
  }

  /// Copies a shred that passed the filter, and verifies it by the next [#flush], or defers it.
  ///
  /// @param headers the datagram's parsed headers
  /// @param source the sender's [org.vexor.packet.overload.SourceKey] for a shred from Turbine, and
  ///   otherwise the same value as `origin`
  void offer(
      ShredView headers,
      MemorySegment datagram,
      long offset,
      ShredFrames frames,
      long source,
      int origin,
      long receivedNs) {
    if (verifier.knowsSetOf(headers)) {
      burst.add(datagram, offset, headers.length(), source, origin, receivedNs);
      return;
    }
    if (origin != REPAIR && !budget.admits(source, nowNs)) {
      long key = deferred.key(headers);
      long previousLeaves = deferred.leafMask(key);
      long leaves = previousLeaves | 1L << headers.leafIndex();
      if (leaves == previousLeaves
          || Long.bitCount(leaves) < SHREDS_FOR_PRIORITY
          || !budget.admitsPriority(nowNs)) {
        deferred.add(
            headers, datagram, offset, frames, key, leaves, source, origin, receivedNs, nowNs);
        return;
      }
    }
    ShredRefusal _ = firstOfSet.parse(datagram, offset, headers.length());
    verifySignature(firstOfSet, source, origin, receivedNs);
  }

  private void verifySignature(ShredView shred, long source, int origin, long receivedNs) {
    flush(); // a new set can evict one of the burst's sets from the verifier's cache
    long checksBefore = verifier.signatureChecks();
    if (!onOutcome(verifier.verify(shred), shred, source, origin, receivedNs)
        && origin != REPAIR
        && verifier.signatureChecks() != checksBefore) {
      budget.wasted(source, 1);
    }
    if (verifier.knowsSetOf(shred)) {
      deferred.release(shred, onReleased);
    }
  }

  /// Verifies the shreds that were offered and not deferred. Call it in every duty cycle.
  void flush() {
    burst.flush();
  }

  private void onReleased(
      ShredView headers,
      MemorySegment shreds,
      long offset,
      long source,
      int origin,
      long receivedNs) {
    if (verifier.knowsSetOf(headers)) {
      burst.add(shreds, offset, headers.length(), source, origin, receivedNs);
    } else {
      shed(source); // it matched only through a hash collision
    }
  }

  private boolean onOutcome(
      VerifyOutcome outcome, ShredView shred, long source, int origin, long receivedNs) {
    if (outcome != VerifyOutcome.VERIFIED) {
      counters.countUnverified(outcome);
      if (outcome != VerifyOutcome.UNKNOWN_LEADER) {
        recordRejectedSource(source);
      }
      return false;
    }
    boolean isUseful = sink.onVerified(shred, verifier.root(), verifier.leaf(), origin, receivedNs);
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
    boolean isAddress = source < REPAIR || source >= ShredSources.MAX_SOURCES;
    if (isAddress) {
      counters.recordRejectedSource(source);
    }
  }

  void tick(long timeNs) {
    nowNs = timeNs;
    deferred.expire(timeNs);
  }

  /// Flushes, drops the shreds that are still deferred, and counts them as shed.
  void finish() {
    flush();
    deferred.clear();
  }
}
