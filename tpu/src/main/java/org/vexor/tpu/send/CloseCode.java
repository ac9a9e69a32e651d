package org.vexor.tpu.send;

import java.time.Duration;
import org.vexor.quic.CloseReason;

/// The application close codes of a TPU server (Agave's streamer/src/nonblocking/quic.rs), and how
/// the sender reacts to each.
enum CloseCode {
  /// Code 1: the server evicted this connection in favor of another client. The sender reconnects
  /// with the usual backoff.
  DROPPED(Duration.ZERO, true),

  /// Code 2: either this IP address exceeded the server's rate limit of one new connection per 7.5
  /// s, or the server's admission rules reject this identity. Neither changes quickly, so the
  /// reconnect delay is long.
  DISALLOWED(Duration.ofSeconds(10), true),

  /// Code 3: the server counted more streams than it granted. This sender obeys the stream limit,
  /// so the two sides' counts must have diverged; it pauses briefly before reconnecting.
  TOO_MANY_STREAMS(Duration.ofSeconds(1), true),

  /// Code 4: the server has too many connections from this identity or IP address, including those
  /// of other processes. The reconnect delay is long, because a server allows each address only 8
  /// new connections per minute.
  TOO_MANY_CONNECTIONS(Duration.ofSeconds(10), true),

  /// Code 5: a stream was not a valid transaction. Transactions in flight are not resent to this
  /// target.
  INVALID_STREAM(Duration.ofSeconds(1), false),

  /// Any other close reason.
  OTHER(Duration.ZERO, true);

  private final Duration reconnectDelay;
  private final boolean isRetryable;

  CloseCode(Duration reconnectDelay, boolean isRetryable) {
    this.reconnectDelay = reconnectDelay;
    this.isRetryable = isRetryable;
  }

  /// Returns the constant for a close reason. The constants are declared in the order of their
  /// codes, starting at 1.
  static CloseCode of(CloseReason reason) {
    boolean isTpuCode =
        reason.kind() == CloseReason.Kind.PEER_APPLICATION
            && reason.code() >= 1
            && reason.code() <= OTHER.ordinal();
    return isTpuCode ? values()[(int) reason.code() - 1] : OTHER;
  }

  /// The minimum delay before reconnecting.
  Duration reconnectDelay() {
    return reconnectDelay;
  }

  /// Whether the transactions in flight may be resent to the same target.
  boolean isRetryable() {
    return isRetryable;
  }
}
