package org.vexor.tpu.send;

/// One delivery of a transaction to one leader. A subclass receives its results, on an event loop
/// or on a thread that queues an attempt, and must not block. Each attempt ends exactly once, as
/// acknowledged or lost.
public abstract class SendAttempt {
  private final TpuTarget target;
  private final byte[] bytes;
  private final Origin origin;
  private final boolean isRetry;

  /// When it last entered its queue, whose lock publishes this field and the next.
  long queuedNs;

  /// How often it was written without being acknowledged.
  int failedWrites;

  /// Creates an attempt.
  ///
  /// @param bytes the signed transaction; not copied, so it must not be modified
  /// @param isRetry whether it waits behind first attempts
  protected SendAttempt(TpuTarget target, byte[] bytes, Origin origin, boolean isRetry) {
    this.target = target;
    this.bytes = bytes;
    this.origin = origin;
    this.isRetry = isRetry;
  }

  public final TpuTarget target() {
    return target;
  }

  public final byte[] bytes() {
    return bytes;
  }

  public final boolean isRetry() {
    return isRetry;
  }

  final Origin origin() {
    return origin;
  }

  /// Asked immediately before each write. If false, the attempt is lost as
  /// [LossReason#NO_LONGER_WANTED].
  protected boolean isWanted() {
    return true;
  }

  /// It was written to a QUIC stream.
  ///
  /// @param queueTimeNs the time since it was queued
  protected void onSent(long queueTimeNs) {}

  /// Its stream has failed, and it is queued for the same leader again.
  protected void onRequeued(LossReason reason, String detail) {}

  /// The leader's QUIC stack acknowledged the whole transaction. The leader may still drop it.
  ///
  /// @param latencyNs the time since it was sent. Acknowledgements are reported in send order, so
  ///   this includes any wait for the retransmission of an earlier stream.
  protected abstract void onAcknowledged(long latencyNs);

  /// It has failed.
  ///
  /// @param detail for display, such as the leader's close reason; may be empty
  protected abstract void onLost(LossReason reason, String detail);
}
