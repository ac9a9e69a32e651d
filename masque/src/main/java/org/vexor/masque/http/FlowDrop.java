package org.vexor.masque.http;

/// Why a [UdpFlow] dropped a payload.
public enum FlowDrop {
  /// It exceeds the path's maximum datagram size, or UDP's.
  SEND_TOO_LARGE,
  /// The datagram queue or the stream's write buffer is full.
  SEND_QUEUE_FULL,
  /// The tunnel is closed.
  SEND_CLOSED,
  /// Its context ID is not registered (RFC 9298 §4).
  RECEIVE_UNKNOWN_CONTEXT,
  /// It has no context ID.
  RECEIVE_MALFORMED
}
