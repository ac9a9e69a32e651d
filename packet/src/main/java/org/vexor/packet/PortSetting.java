package org.vexor.packet;

import org.apiguardian.api.API;

/// A socket option of an open port, for [PacketPort#set]. Boolean options take 0 or 1.
@API(status = API.Status.STABLE)
public enum PortSetting {
  /// Allows sending to broadcast addresses.
  BROADCAST,
  /// The DSCP and ECN byte of the IP header (RFC 2474, RFC 3168).
  TRAFFIC_CLASS,
  /// The index of the outgoing interface for multicast; 0 lets the kernel choose.
  MULTICAST_INTERFACE,
  /// The hop limit (TTL) of sent multicast datagrams.
  MULTICAST_HOPS,
  /// Loops sent multicast datagrams back to group members on this host.
  MULTICAST_LOOPBACK,
  /// Reports ICMP port unreachable errors to [DatagramHandler#onUndelivered].
  REPORT_UNDELIVERED,
  /// Sets the Don't Fragment (DF) bit, for protocols that do their own path MTU discovery (RFC
  /// 8899). A datagram that exceeds the interface MTU is dropped as [DropReason#SEND_TOO_LARGE];
  /// one that exceeds the MTU of a later hop is lost silently.
  UNFRAGMENTED,
  /// The firewall mark of sent datagrams (SO_MARK), for policy routing. Needs CAP_NET_ADMIN.
  MARK
}
