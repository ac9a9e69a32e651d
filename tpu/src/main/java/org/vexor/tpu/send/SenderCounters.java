package org.vexor.tpu.send;

import java.util.concurrent.atomic.LongAdder;
import org.vexor.base.EnumCounters;

/// The counters of a transaction sender. Thread-safe.
///
/// Each accepted transaction is either pending or counted under one [StopReason]. Each queued
/// attempt (one transaction to one leader) is in progress, acknowledged, or counted under one
/// [LossReason].
public final class SenderCounters {
  private final EnumCounters<Submission> submissions = new EnumCounters<>(Submission.class);
  private final EnumCounters<StopReason> endings = new EnumCounters<>(StopReason.class);
  private final EnumCounters<LossReason> losses = new EnumCounters<>(LossReason.class);
  private final LongAdder queued = new LongAdder();
  private final LongAdder sent = new LongAdder();
  private final LongAdder acknowledged = new LongAdder();

  SenderCounters() {}

  /// Counts a submission result, and returns it.
  Submission add(Submission submission) {
    submissions.of(submission).increment();
    return submission;
  }

  void add(StopReason stopReason) {
    endings.of(stopReason).increment();
  }

  void add(LossReason reason) {
    losses.of(reason).increment();
  }

  void addQueued() {
    queued.increment();
  }

  void addSent() {
    sent.increment();
  }

  void addAcknowledged() {
    acknowledged.increment();
  }

  /// The number of submissions with this result.
  public long submissions(Submission submission) {
    return submissions.of(submission).sum();
  }

  /// The number of accepted transactions with this ending.
  public long endings(StopReason stopReason) {
    return endings.of(stopReason).sum();
  }

  /// The number of attempts that failed for this reason.
  public long losses(LossReason reason) {
    return losses.of(reason).sum();
  }

  /// The number of attempts queued.
  public long queued() {
    return queued.sum();
  }

  /// The number of attempts written to QUIC, including those repeated after a lost connection.
  public long sent() {
    return sent.sum();
  }

  /// The number of attempts that the target acknowledged.
  public long acknowledged() {
    return acknowledged.sum();
  }
}
