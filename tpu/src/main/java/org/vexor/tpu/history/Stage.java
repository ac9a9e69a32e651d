package org.vexor.tpu.history;

/// The furthest stage that a transaction has reached in any attempt.
public enum Stage {
  /// Not accepted; see [TransactionStory#reason].
  REFUSED,
  /// Accepted, and not queued for a leader yet.
  ACCEPTED,
  /// Queued for a leader.
  QUEUED,
  /// Written to a QUIC stream.
  SENT,
  /// Acknowledged by a leader's QUIC stack. The leader may still drop it.
  ACKNOWLEDGED,
  /// Included in a block.
  SEEN,
  /// Expired without landing.
  EXPIRED,
  /// Ended for another reason; see [TransactionStory#reason].
  ENDED;

  /// Whether the transaction is no longer being sent. It may still be seen in a block afterwards.
  public boolean isOver() {
    return switch (this) {
      case REFUSED, SEEN, EXPIRED, ENDED -> true;
      case ACCEPTED, QUEUED, SENT, ACKNOWLEDGED -> false;
    };
  }
}
