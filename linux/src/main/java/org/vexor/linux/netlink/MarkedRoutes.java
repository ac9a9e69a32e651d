package org.vexor.linux.netlink;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.socket.AddressFamily;

/// Policy routing that delivers packets with a firewall mark locally, for TPROXY
/// (Documentation/networking/tproxy.rst). Optionally, non-default routes of the main table take
/// precedence.
///
/// It installs a routing table and up to two rules per address family, in the network namespace
/// where it was opened. They survive a crash, and [#open] replaces such leftovers. Needs
/// CAP_NET_ADMIN. Not thread-safe.
public final class MarkedRoutes implements AutoCloseable {
  private static final int RTM_GETROUTE = NetworkReader.RTM_NEWROUTE + 2;
  private static final int RTM_F_LOOKUP_TABLE = 0x1000;
  private static final int RTM_F_FIB_MATCH = 0x2000;
  private static final int RTMSG_BYTES = 12;
  private static final int RTA_DST = 1;
  private static final int RTA_SRC = 2;
  private static final int RTA_OIF = 4;
  private static final int RTA_PREFSRC = 7;
  private static final int RTA_TABLE = 15;
  private static final int RTA_MARK = 16;
  private static final int RT_SCOPE_HOST = 254;
  private static final int RTN_LOCAL = 2;
  private static final byte ANY_PROTOCOL = 0;

  private static final int NLM_F_EXCL = 0x200;
  private static final int CREATE = NetlinkSocket.NLM_F_CREATE | NLM_F_EXCL;

  /// The loopback's index in every network namespace (LOOPBACK_IFINDEX).
  private static final int LOOPBACK = 1;

  /// The errors for a missing rule, route or address family.
  private static final Set<Integer> ABSENT =
      Set.of(Errno.ENOENT, Errno.ESRCH, Errno.EAFNOSUPPORT, Errno.EOPNOTSUPP);

  /// The errors of a lookup without a route, or with one that refuses packets.
  private static final Set<Integer> UNROUTABLE =
      Set.of(Errno.ENETUNREACH, Errno.EHOSTUNREACH, Errno.EACCES, Errno.EINVAL);

  /// Each RTM_DEL* is its RTM_NEW* plus one.
  private static final int DELETE = 1;

  private final NetlinkSocket socket = NetlinkSocket.open(NetlinkSocket.NETLINK_ROUTE, 0);
  private final int mark;
  private final int mask;
  private final int number;

  private final boolean ownRoutes;
  private final boolean ipv6;

  private MarkedRoutes(int mark, int mask, int number, boolean ownRoutes, boolean ipv6) {
    this.ownRoutes = ownRoutes;
    this.ipv6 = ipv6;
    this.mark = mark;
    this.mask = mask;
    this.number = number;
  }

  /// Installs the rules and routes. They compare only the bits of `mask` in a mark.
  ///
  /// @param number the routing table's number and the first rule's priority; must be unused
  /// @param ownRoutes whether marked packets still follow the main table's non-default routes
  /// @param ipv6 whether to route IPv6 too
  /// @throws KernelException if a request fails; nothing remains installed
  public static MarkedRoutes open(int mark, int mask, int number, boolean ownRoutes, boolean ipv6) {
    var routes = new MarkedRoutes(mark, mask, number, ownRoutes, ipv6);
    try {
      routes.remove();
      boolean _ = routes.restore();
      return routes;
    } catch (KernelException e) {
      routes.close();
      throw e;
    }
  }

  /// Adds the rules and routes that are missing, as after a network manager has deleted them.
  ///
  /// @return whether any was missing
  /// @throws KernelException if the kernel refuses
  public boolean restore() {
    boolean added = add(AddressFamily.INET);
    return (ipv6 && add(AddressFamily.INET6)) || added;
  }

  /// Returns the table of a default route that marked packets to `destination` take instead,
  /// because of an earlier rule of another program.
  ///
  /// @throws KernelException if the kernel refuses
  public OptionalInt overridingTable(IpPrefix destination) {
    if (!destination.isIpv4() && !ipv6) {
      return OptionalInt.empty();
    }
    try {
      Bytes unmarked = socket.request(lookup(destination, 0)).getFirst().body();
      Request request = lookup(destination, RTM_F_FIB_MATCH).attribute(RTA_MARK, mark);
      unmarked
          .after(RTMSG_BYTES)
          .attribute(RTA_PREFSRC)
          .ifPresent(source -> request.address(RTA_SRC, source.addressHigh(), source.addressLow()));
      Bytes route = socket.request(request).getFirst().body();
      return route.u8(1) < IpPrefix.MIN_SPECIFIC_LENGTH && route.u8(7) != RTN_LOCAL
          ? OptionalInt.of(route.after(RTMSG_BYTES).s32Attribute(RTA_TABLE, route.u8(4)))
          : OptionalInt.empty();
    } catch (KernelException e) {
      if (UNROUTABLE.contains(e.errno())) {
        return OptionalInt.empty();
      }
      throw e;
    }
  }

  /// Returns the index of the interface that packets with `mark` take to `destination`, or 0 if
  /// there is no route.
  ///
  /// @throws KernelException if the kernel refuses
  public static int outputInterface(IpPrefix destination, int mark) {
    try (NetlinkSocket socket = NetlinkSocket.open(NetlinkSocket.NETLINK_ROUTE, 0)) {
      Request request = lookup(destination, 0).attribute(RTA_MARK, mark);
      return socket.request(request).getFirst().body().after(RTMSG_BYTES).s32Attribute(RTA_OIF, 0);
    } catch (KernelException e) {
      if (UNROUTABLE.contains(e.errno()) || ABSENT.contains(e.errno())) {
        return 0;
      }
      throw e;
    }
  }

  private static Request lookup(IpPrefix destination, int flags) {
    var header = ByteBuffer.allocate(RTMSG_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    header.put(0, (byte) destination.family().number()).putInt(8, flags | RTM_F_LOOKUP_TABLE);
    return new Request("a route lookup", RTM_GETROUTE, NetlinkSocket.NLM_F_ACK)
        .header(header.array())
        .address(RTA_DST, destination.high(), destination.low());
  }

  private boolean add(AddressFamily family) {
    boolean added = addIfAbsent(route(family, 0, CREATE, RuleRequest.PROTOCOL));
    added |= ownRoutes && mainRule(family).add(socket);
    return localRule(family).add(socket) || added;
  }

  private RuleRequest mainRule(AddressFamily family) {
    return new RuleRequest(family, number)
        .mark(mark, mask)
        .lookupMain(IpPrefix.MIN_SPECIFIC_LENGTH);
  }

  private RuleRequest localRule(AddressFamily family) {
    return new RuleRequest(family, number + 1).mark(mark, mask).lookup(number);
  }

  private boolean addIfAbsent(Request request) {
    try {
      send(request);
      return true;
    } catch (KernelException e) {
      if (e.errno() == Errno.EEXIST) {
        return false;
      }
      throw e;
    }
  }

  private void remove() {
    for (AddressFamily family : List.of(AddressFamily.INET, AddressFamily.INET6)) {
      deleteIfPresent(() -> mainRule(family).delete(socket));
      deleteIfPresent(() -> localRule(family).delete(socket));
      deleteIfPresent(() -> send(route(family, DELETE, 0, ANY_PROTOCOL)));
    }
  }

  /// Sends a delete request, ignoring an entry that does not exist.
  private void deleteIfPresent(Runnable request) {
    try {
      request.run();
    } catch (KernelException e) {
      if (!ABSENT.contains(e.errno())) {
        throw e;
      }
    }
  }

  /// rtmsg: family 0, dst_len 1, src_len 2, tos 3, table 4, protocol 5, scope 6, type 7, flags 8:4.
  private Request route(AddressFamily family, int typeOffset, int flags, byte protocol) {
    byte[] header =
        ByteBuffer.allocate(RTMSG_BYTES)
            .put(0, (byte) family.number())
            .put(5, protocol)
            .put(6, (byte) (family == AddressFamily.INET ? RT_SCOPE_HOST : 0))
            .put(7, (byte) RTN_LOCAL)
            .array();
    return new Request(
            "a route in table " + number,
            NetworkReader.RTM_NEWROUTE + typeOffset,
            NetlinkSocket.NLM_F_ACK | flags)
        .header(header)
        .attribute(RTA_TABLE, number)
        .attribute(RTA_OIF, LOOPBACK);
  }

  private void send(Request request) {
    var _ = socket.request(request);
  }

  /// Removes the rules and routes.
  @Override
  public void close() {
    try {
      remove();
    } finally {
      socket.close();
    }
  }
}
