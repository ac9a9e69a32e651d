package org.vexor.linux.netlink;

import java.util.Optional;
import java.util.stream.Stream;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;

/// Changes connection tracking in the calling thread's network namespace.
public final class Conntrack {
  private static final int IPCTNL_MSG_CT_GET = 0x101;
  private static final int IPCTNL_MSG_CT_DELETE = 0x102;
  private static final int CTA_TUPLE_ORIG = 1;
  private static final int CTA_TUPLE_PROTO = 2;
  private static final int CTA_PROTO_NUM = 1;
  private static final int CTA_PROTO_SRC_PORT = 2;
  private static final int CTA_PROTO_DST_PORT = 3;
  private static final int NLA_F_NESTED = 0x8000;
  private static final int IPPROTO_UDP = 17;

  private Conntrack() {}

  /// Deletes the entries of the UDP flows to or from a port, so that the current NAT rules apply to
  /// them.
  ///
  /// @throws KernelException EPERM without CAP_NET_ADMIN, EINVAL without `nf_conntrack_netlink`
  public static void deleteUdpFlows(int port) {
    var dump = new Request("dump of conntrack", IPCTNL_MSG_CT_GET, NetlinkSocket.NLM_F_DUMP);
    try (var socket = NetlinkSocket.open(Nftables.NETLINK_NETFILTER, 0)) {
      for (Message entry : socket.dump(dump.header(new byte[Nftables.NFGENMSG_BYTES]))) {
        entry
            .body()
            .after(Nftables.NFGENMSG_BYTES)
            .attribute(CTA_TUPLE_ORIG)
            .filter(tuple -> isUdpFlow(tuple, port))
            .ifPresent(tuple -> delete(socket, entry.body().u8(0), tuple));
      }
    }
  }

  private static boolean isUdpFlow(Bytes tuple, int port) {
    Optional<Bytes> transport = tuple.attribute(CTA_TUPLE_PROTO);
    Bytes protocol = transport.flatMap(each -> each.attribute(CTA_PROTO_NUM)).orElse(Bytes.none());
    return protocol.u8(0) == IPPROTO_UDP
        && Stream.of(CTA_PROTO_SRC_PORT, CTA_PROTO_DST_PORT)
            .flatMap(type -> transport.flatMap(each -> each.attribute(type)).stream())
            .anyMatch(value -> (value.u8(0) << Byte.SIZE | value.u8(1)) == port);
  }

  private static void delete(NetlinkSocket socket, int family, Bytes tuple) {
    Request request =
        new Request("deletion of a flow", IPCTNL_MSG_CT_DELETE, NetlinkSocket.NLM_F_ACK)
            .header((byte) family)
            .attribute(CTA_TUPLE_ORIG | NLA_F_NESTED, tuple.toArray());
    try {
      var _ = socket.request(request);
    } catch (KernelException e) {
      if (e.errno() != Errno.ENOENT) { // it has expired since the dump
        throw e;
      }
    }
  }
}
