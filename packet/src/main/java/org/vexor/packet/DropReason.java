package org.vexor.packet;

/// The reason why a datagram was dropped. Every observable loss is counted under one of these.
public enum DropReason {
  /// The received datagram exceeded the port's maximum payload size.
  RECEIVE_TRUNCATED,
  /// The kernel dropped the datagram because a receive buffer or ring was full.
  RECEIVE_BUFFER_FULL,
  /// No frame (receive buffer) was free for the datagram.
  RECEIVE_NO_FRAME,
  /// The datagram's headers were malformed or inconsistent.
  RECEIVE_MALFORMED,
  /// The port was closed before the received datagram could be delivered.
  RECEIVE_PORT_CLOSED,
  /// The source address is not in [PortOptions#senders].
  RECEIVE_NOT_ALLOWED,
  /// The outgoing datagram exceeded the port's maximum payload size or the path MTU.
  SEND_TOO_LARGE,
  /// There is no route to the destination, or its address family differs from the port's.
  SEND_UNREACHABLE,
  /// The kernel rejected the datagram for another reason, such as a firewall rule, a broadcast
  /// address or a link that is down.
  SEND_REFUSED,
  /// The port was closed while the datagram was still in its send queue.
  PORT_CLOSED,
  /// A simulated network dropped the datagram deliberately.
  INJECTED_LOSS,
  /// On a simulated network, no port is bound to the destination, or it is connected to another
  /// peer.
  NO_RECEIVER
}
