package org.vexor.packet;

import org.apiguardian.api.API;

/// The reason why a datagram was dropped. Every observable loss is counted under one of these.
@API(status = API.Status.STABLE)
public enum DropReason {
  /// The received datagram exceeded the port's maximum payload size.
  RECEIVE_TRUNCATED,
  /// A receive buffer, ring or queue was full, either in the kernel or in a tunnel or simulated
  /// network.
  RECEIVE_BUFFER_FULL,
  /// No frame (receive buffer) was free for the datagram.
  RECEIVE_NO_FRAME,
  /// The datagram's headers were malformed or inconsistent.
  RECEIVE_MALFORMED,
  /// The port was closed before the received datagram could be delivered.
  RECEIVE_PORT_CLOSED,
  /// The source address is not in the port's allowlist, [PortOptions#senders].
  RECEIVE_NOT_ALLOWED,
  /// The outgoing datagram exceeded the port's maximum payload size or the path MTU.
  SEND_TOO_LARGE,
  /// The destination is unreachable, for example because there is no route to it or its address
  /// family differs from the port's.
  SEND_UNREACHABLE,
  /// The kernel or a tunnel rejected the outgoing datagram for another reason, such as a firewall
  /// rule, a broadcast address or a link that is down.
  SEND_REFUSED,
  /// The port was closed while the datagram was still in its send queue.
  PORT_CLOSED,
  /// A simulated network dropped the datagram deliberately.
  INJECTED_LOSS,
  /// On a simulated network, no port is bound to the destination, or the port that is bound to it
  /// is connected to another peer.
  NO_RECEIVER
}
