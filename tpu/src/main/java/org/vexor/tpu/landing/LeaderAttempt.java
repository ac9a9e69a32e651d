package org.vexor.tpu.landing;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.vexor.solana.Signature;
import org.vexor.tpu.history.Attempt;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.send.LossReason;
import org.vexor.tpu.send.SendAttempt;
import org.vexor.tpu.send.TpuTarget;

/// An attempt of a [PooledTransaction]. Event loops record its results here, and so never take the
/// pool's lock. Thread-safe.
final class LeaderAttempt extends SendAttempt {
  /// What all attempts of a service share.
  ///
  /// @param currentSlot negative if unknown
  /// @param isAllowed selects the leaders that may receive transactions
  record Context(
      TransactionHistory history,
      LongSupplier clockNs,
      LongSupplier currentSlot,
      Predicate<TpuTarget> isAllowed) {}

  private final Context context;
  private final Signature signature;
  private final Delivery delivery;
  private volatile Attempt state;
  private volatile long acknowledgedSlot = -1;

  LeaderAttempt(
      Context context, PooledTransaction entry, TpuTarget target, boolean isRetry, long slot) {
    super(target, entry.bytes, entry.origin, isRetry);
    this.context = context;
    signature = entry.signature;
    delivery = entry.delivery;
    var none = OptionalLong.empty();
    state = new Attempt(target, slot, context.clockNs.getAsLong(), none, none, Optional.empty());
  }

  Attempt snapshot() {
    return state;
  }

  boolean isInProgress() {
    Attempt current = state;
    return current.acknowledgedNs().isEmpty() && current.lost().isEmpty();
  }

  /// Negative if there is no acknowledgement, or its slot is unknown.
  long acknowledgedSlot() {
    return acknowledgedSlot;
  }

  /// Every write asks this, so it is where the leader filter is enforced.
  @Override
  protected boolean isWanted() {
    return !delivery.isPaused && context.isAllowed.test(target());
  }

  @Override
  protected void onSent(long queueTimeNs) {
    delivery.wasSent = true;
    update(OptionalLong.of(context.clockNs.getAsLong()), OptionalLong.empty(), Optional.empty());
    context.history.sent(signature, target());
  }

  @Override
  protected void onRequeued(LossReason reason, String detail) {
    report(describe(reason, detail));
  }

  @Override
  protected void onAcknowledged(long latencyNs) {
    long nowNs = context.clockNs.getAsLong();
    acknowledgedSlot = context.currentSlot.getAsLong();
    delivery.wasAcknowledged = true;
    update(state.sentNs(), OptionalLong.of(nowNs), Optional.empty());
    context.history.acknowledged(signature, target(), nowNs - state.queuedNs());
  }

  @Override
  protected void onLost(LossReason reason, String detail) {
    if (reason == LossReason.NO_CONNECTION) {
      delivery.wasUnreachable = true;
    } else if (!isRetry()) {
      delivery.wasDropped = true;
    }
    boolean isExcluded = reason == LossReason.NO_LONGER_WANTED && !context.isAllowed.test(target());
    String description = describe(reason, isExcluded ? "the leader is excluded" : detail);
    update(state.sentNs(), OptionalLong.empty(), Optional.of(description));
    report(description);
  }

  private static String describe(LossReason reason, String detail) {
    return detail.isEmpty() ? reason.name() : reason + ": " + detail;
  }

  private void report(String loss) {
    if (!delivery.isPaused) {
      context.history.lost(signature, target(), loss);
    }
  }

  /// Only the thread that has taken the attempt from its queue calls this.
  private void update(OptionalLong sentNs, OptionalLong acknowledgedNs, Optional<String> lost) {
    Attempt last = state;
    state = new Attempt(target(), last.slot(), last.queuedNs(), sentNs, acknowledgedNs, lost);
  }
}
