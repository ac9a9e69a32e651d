package org.vexor.linux.netlink;

import org.vexor.linux.Errno;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.Syscall;

/// An rtnetlink subscription to changes of links, addresses, routes and neighbours, in the network
/// namespace where it was opened.
///
/// Open it before reading the first snapshot, so that no change is missed. Not thread-safe.
public final class ChangeEvents implements AutoCloseable {
  private static final int RTMGRP_LINK = 1;
  private static final int RTMGRP_NEIGH = 4;
  private static final int RTMGRP_IPV4_IFADDR = 0x10;
  private static final int RTMGRP_IPV4_ROUTE = 0x40;
  private static final int RTMGRP_IPV4_RULE = 0x80;
  private static final int RTMGRP_IPV6_IFADDR = 0x100;
  private static final int RTMGRP_IPV6_ROUTE = 0x400;

  /// These groups have no RTMGRP_ mask, only a number (RTNLGRP_IPV6_RULE 19, RTNLGRP_NEXTHOP 32).
  private static final int IPV6_RULE = 1 << 18;

  private static final int NEXTHOP = 1 << 31;
  private static final int GROUPS =
      RTMGRP_LINK
          | RTMGRP_NEIGH
          | RTMGRP_IPV4_IFADDR
          | RTMGRP_IPV4_ROUTE
          | RTMGRP_IPV4_RULE
          | RTMGRP_IPV6_IFADDR
          | RTMGRP_IPV6_ROUTE
          | IPV6_RULE
          | NEXTHOP;

  /// Bounds the work of one poll during a burst of events.
  private static final int DATAGRAM_LIMIT = 64;

  private final NetlinkSocket socket;

  private ChangeEvents(NetlinkSocket socket) {
    this.socket = socket;
  }

  /// Opens the subscription. Needs no privileges.
  ///
  /// @throws org.vexor.linux.KernelException if the socket cannot be opened
  public static ChangeEvents open() {
    return new ChangeEvents(NetlinkSocket.open(NetlinkSocket.NETLINK_ROUTE, GROUPS));
  }

  /// Returns the [Change] mask since the last poll, or [Change#ALL] if events were lost. Never
  /// blocks, and allocates only if there are events.
  ///
  /// @throws org.vexor.linux.KernelException if the socket fails
  public int poll() {
    int changes = Change.NONE;
    for (int i = 0; i < DATAGRAM_LIMIT; i++) {
      long length = socket.receive(NetlinkSocket.MSG_DONTWAIT);
      if (length == -Errno.EAGAIN) {
        return changes;
      }
      if (length == -Errno.ENOBUFS || length == -Errno.EMSGSIZE) {
        changes = Change.ALL;
        continue;
      }
      long _ = Syscall.RECVFROM.check(length, "rtnetlink events");
      for (Message message : socket.messages((int) length)) {
        changes |= Change.of(message);
      }
    }
    return changes;
  }

  /// Returns the descriptor to poll for POLLIN, which remains owned by this object.
  public FileDescriptor file() {
    return socket.file();
  }

  /// Closes the subscription. Idempotent.
  @Override
  public void close() {
    socket.close();
  }
}
