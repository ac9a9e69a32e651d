package org.vexor.masque.http;

import org.apiguardian.api.API;

/// Why a [UdpFlow] dropped a payload.
@API(status = API.Status.STABLE)
public enum FlowDrop {
  /// The outbound payload exceeds the path's maximum datagram size, or the maximum size of a UDP
  /// payload.
  SEND_TOO_LARGE,
  /// The connection is congested: the send queue is full, or the payload has waited in it too long.
  SEND_QUEUE_FULL,
  /// The tunnel is closed.
  SEND_CLOSED,
  /// The received datagram has a context ID that is not registered (RFC 9298 §4).
  RECEIVE_UNKNOWN_CONTEXT,
  /// The received datagram is too short to contain a context ID.
  RECEIVE_MALFORMED
}
