package org.vexor.tpu.send;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/// The counters of a transaction sender. Thread-safe.
///
/// Each accepted transaction is either pending or counted under one [StopReason]. Each queued
/// attempt (one transaction to one leader) is in progress, acknowledged, or counted under one
/// [LossReason].
public final class SenderCounters {
  private final Map<Submission, LongAdder> submissions = new EnumMap<>(Submission.class);
  private final Map<StopReason, LongAdder> endings = new EnumMap<>(StopReason.class);
  private final Map<LossReason, LongAdder> losses = new EnumMap<>(LossReason.class);
  private final LongAdder queued = new LongAdder();
  private final LongAdder sent = new LongAdder();
  private final LongAdder acknowledged = new LongAdder();

  SenderCounters() {
    for (Submission key : Submission.values()) {
      submissions.put(key, new LongAdder());
    }
    for (StopReason key : StopReason.values()) {
      endings.put(key, new LongAdder());
    }
    for (LossReason key : LossReason.values()) {
      losses.put(key, new LongAdder());
    }
  }

  @SuppressWarnings("NullAway") // The constructor adds a counter for every key.
  private static <K> LongAdder counterFor(Map<K, LongAdder> counters, K key) {
    return counters.get(key);
  }

  /// Counts a submission result, and returns it.
  Submission add(Submission submission) {
    counterFor(submissions, submission).increment();
    return submission;
  }

  void add(StopReason stopReason) {
    counterFor(endings, stopReason).increment();
  }

  void add(LossReason reason) {
    counterFor(losses, reason).increment();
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
    return counterFor(submissions, submission).sum();
  }

  /// The number of accepted transactions with this ending.
  public long endings(StopReason stopReason) {
    return counterFor(endings, stopReason).sum();
  }

  /// The number of attempts that failed for this reason.
  public long losses(LossReason reason) {
    return counterFor(losses, reason).sum();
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
