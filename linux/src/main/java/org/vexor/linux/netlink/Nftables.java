package org.vexor.linux.netlink;

import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;

/// Queries nftables in the calling thread's network namespace.
public final class Nftables {
  static final int NETLINK_NETFILTER = 12;
  private static final int NFT_MSG_GETCHAIN = 0xA04;
  private static final int NFTA_CHAIN_TYPE = 7;
  static final int NFGENMSG_BYTES = 4;

  private Nftables() {}

  /// Returns whether a chain is attached to a hook.
  ///
  /// @throws KernelException EPERM without CAP_NET_ADMIN
  public static boolean hasBaseChain() {
    var request = new Request("dump of nftables", NFT_MSG_GETCHAIN, NetlinkSocket.NLM_F_DUMP);
    try (var socket = NetlinkSocket.open(NETLINK_NETFILTER, 0)) {
      return socket.dump(request.header(new byte[NFGENMSG_BYTES])).stream()
          .anyMatch(
              chain -> chain.body().after(NFGENMSG_BYTES).attribute(NFTA_CHAIN_TYPE).isPresent());
    } catch (KernelException e) {
      if (e.errno() == Errno.EPROTONOSUPPORT || e.errno() == Errno.EINVAL) {
        return false; // the kernel has no nftables
      }
      throw e;
    }
  }
}
