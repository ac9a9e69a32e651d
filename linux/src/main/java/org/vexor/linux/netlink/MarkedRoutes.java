package org.vexor.linux.netlink;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Set;
import org.apiguardian.api.API;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;

/// Policy routing that delivers packets with a firewall mark locally, for TPROXY
/// (Documentation/networking/tproxy.rst). Optionally, non-default routes of the main table take
/// precedence.
///
/// It installs a routing table and up to two rules per address family, in the network namespace
/// where it was opened. They survive a crash, and [#open] replaces such leftovers. Needs
/// CAP_NET_ADMIN. Not thread-safe.
@API(status = API.Status.MAINTAINED)
public final class MarkedRoutes implements AutoCloseable {
  private static final int FRA_PRIORITY = 6;
  private static final int FRA_FWMARK = 10;
  private static final int FRA_SUPPRESS_PREFIXLEN = 14;
  private static final int FRA_TABLE = 15;
  private static final int FR_ACT_TO_TBL = 1;
  private static final int RTA_OIF = 4;
  private static final int RTA_TABLE = 15;
  private static final int RT_TABLE_MAIN = 254;
  private static final int RTPROT_STATIC = 4;
  private static final int RT_SCOPE_HOST = 254;
  private static final int RTN_LOCAL = 2;
  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int NLM_F_EXCL = 0x200;
  private static final int CREATE = NetlinkSocket.NLM_F_CREATE | NLM_F_EXCL;

  /// The loopback's index in every network namespace (LOOPBACK_IFINDEX).
  private static final int LOOPBACK = 1;

  /// The errors for a missing rule, route or address family.
  private static final Set<Integer> ABSENT =
      Set.of(Errno.ENOENT, Errno.ESRCH, Errno.EAFNOSUPPORT, Errno.EOPNOTSUPP);

  /// Each RTM_DEL* is its RTM_NEW* plus one.
  private static final int DELETE = 1;

  private final NetlinkSocket socket = NetlinkSocket.open(NetlinkSocket.NETLINK_ROUTE, 0);
  private final int mark;
  private final int number;

  private final boolean ownRoutes;
  private final boolean ipv6;

  private MarkedRoutes(int mark, int number, boolean ownRoutes, boolean ipv6) {
    this.ownRoutes = ownRoutes;
    this.ipv6 = ipv6;
    this.mark = mark;
    this.number = number;
  }

  /// Installs the rules and routes.
  ///
  /// @param number the routing table's number and the first rule's priority; must be unused
  /// @param ownRoutes whether marked packets still follow the main table's non-default routes
  /// @param ipv6 whether to route IPv6 too
  /// @throws KernelException if a request fails; nothing remains installed
  public static MarkedRoutes open(int mark, int number, boolean ownRoutes, boolean ipv6) {
    var routes = new MarkedRoutes(mark, number, ownRoutes, ipv6);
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
    boolean added = add(AF_INET);
    return (ipv6 && add(AF_INET6)) || added;
  }

  private boolean add(int family) {
    boolean added = addIfAbsent(route(family, 0, CREATE));
    if (ownRoutes) {
      added |=
          addIfAbsent(
              rule(family, 0, CREATE, number, RT_TABLE_MAIN).attribute(FRA_SUPPRESS_PREFIXLEN, 0));
    }
    return addIfAbsent(rule(family, 0, CREATE, number + 1, number)) || added;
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
    for (int family : new int[] {AF_INET, AF_INET6}) {
      deleteIfPresent(rule(family, DELETE, 0, number, RT_TABLE_MAIN));
      deleteIfPresent(rule(family, DELETE, 0, number + 1, number));
      deleteIfPresent(route(family, DELETE, 0));
    }
  }

  /// Sends a delete request, ignoring an entry that does not exist.
  private void deleteIfPresent(Request request) {
    try {
      send(request);
    } catch (KernelException e) {
      if (!ABSENT.contains(e.errno())) {
        throw e;
      }
    }
  }

  /// fib_rule_hdr: family 0, dst_len 1, src_len 2, tos 3, table 4, action 7, flags 8:4.
  private Request rule(int family, int typeOffset, int flags, int priority, int table) {
    return new Request(
            "a rule for mark 0x" + Integer.toHexString(mark),
            NetworkReader.RTM_NEWRULE + typeOffset,
            NetlinkSocket.NLM_F_ACK | flags)
        .header(bytes().put(0, (byte) family).put(7, (byte) FR_ACT_TO_TBL).array())
        .attribute(FRA_PRIORITY, priority)
        .attribute(FRA_FWMARK, mark)
        .attribute(FRA_TABLE, table);
  }

  /// rtmsg: family 0, dst_len 1, src_len 2, tos 3, table 4, protocol 5, scope 6, type 7, flags 8:4.
  private Request route(int family, int typeOffset, int flags) {
    byte[] header =
        bytes()
            .put(0, (byte) family)
            .put(5, (byte) RTPROT_STATIC)
            .put(6, (byte) (family == AF_INET ? RT_SCOPE_HOST : 0))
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

  private static ByteBuffer bytes() {
    return ByteBuffer.allocate(12).order(ByteOrder.LITTLE_ENDIAN);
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
