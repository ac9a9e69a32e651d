package org.vexor.tpu.send;

import java.util.concurrent.atomic.LongAdder;
import org.vexor.base.EnumCounters;

/// Counts the results of a sender's attempts, and passes them on. Each queued attempt is in
/// progress, acknowledged, or counted under one [LossReason]; one that is queued again counts as
/// lost and as a new one. Thread-safe.
public final class SenderCounters {
  private final EnumCounters<LossReason> losses = new EnumCounters<>(LossReason.class);
  private final LongAdder queued = new LongAdder();
  private final LongAdder sent = new LongAdder();
  private final LongAdder acknowledged = new LongAdder();
  private final LongAdder lost = new LongAdder();

  SenderCounters() {}

  void onQueued() {
    queued.increment();
  }

  void onSent(SendAttempt attempt, long nowNs) {
    sent.increment();
    attempt.onSent(nowNs - attempt.queuedNs);
  }

  void onRequeued(SendAttempt attempt, LossReason reason, String detail) {
    queued.increment();
    attempt.onRequeued(reason, detail);
    count(reason);
  }

  void onAcknowledged(SendAttempt attempt, long latencyNs) {
    attempt.onAcknowledged(latencyNs);
    acknowledged.increment();
  }

  void onLost(SendAttempt attempt, LossReason reason, String detail) {
    attempt.onLost(reason, detail);
    count(reason);
  }

  private void count(LossReason reason) {
    losses.of(reason).increment();
    lost.increment();
  }

  /// The number of attempts that failed for this reason.
  public long losses(LossReason reason) {
    return losses.of(reason).sum();
  }

  /// The number of attempts queued.
  public long queued() {
    return queued.sum();
  }

  /// The number of attempts written to QUIC.
  public long sent() {
    return sent.sum();
  }

  /// The number of attempts that the target acknowledged.
  public long acknowledged() {
    return acknowledged.sum();
  }

  /// The number of attempts that have no result yet.
  public long inProgress() {
    // Read first, so that the result is never too low.
    long ended = acknowledged.sum() + lost.sum();
    return queued.sum() - ended;
  }
}
