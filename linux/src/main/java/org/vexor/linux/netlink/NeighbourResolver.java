package org.vexor.linux.netlink;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.socket.SocketAddress;

/// Resolves and refreshes dynamic neighbour entries (ARP, NDP), as sending a packet would. The
/// result appears in a later snapshot.
///
/// The kernel does not see AF_XDP traffic, so an entry that only AF_XDP uses expires unless it is
/// refreshed about every 30 s. Needs CAP_NET_ADMIN and Linux 5.0. Not thread-safe.
public final class NeighbourResolver implements AutoCloseable {
  private static final byte NTF_USE = 1;
  private static final int NTF_EXT_LEARNED = 0x10;
  private static final int NUD_NOARP = 0x40;
  private static final int NUD_PERMANENT = 0x80;
  private static final int NDA_DST = 1;

  /// NTF_EXT_MANAGED, NTF_EXT_EXT_VALIDATED and others, all set by a control plane.
  private static final int NDA_FLAGS_EXT = 15;

  private static final int RTM_GETNEIGH = NetworkReader.RTM_NEWNEIGH + 2;
  private static final int HEADER_BYTES = 12;
  private static final byte AF_INET = 2;
  private static final byte AF_INET6 = 10;

  private final NetlinkSocket socket;

  private NeighbourResolver(NetlinkSocket socket) {
    this.socket = socket;
  }

  /// Opens a resolver in the calling thread's network namespace.
  ///
  /// @throws KernelException if the socket cannot be opened
  public static NeighbourResolver open() {
    return new NeighbourResolver(NetlinkSocket.open(NetlinkSocket.NETLINK_ROUTE, 0));
  }

  /// Starts resolving a neighbour, without waiting for the result. Does nothing if the entry is
  /// permanent, NOARP or externally managed: NTF_USE would make it dynamic, and a gateway that
  /// answers no ARP would become unreachable for the whole host.
  ///
  /// @return 0, or `-errno`: EPERM without CAP_NET_ADMIN, ENODEV if the interface no longer exists,
  ///   EINVAL if it has no neighbours of that family, ENOBUFS if the neighbour table is full
  public int resolve(int interfaceIndex, long high, long low) {
    // ndmsg: family 0, index 4:4, state 8:2, flags 10, type 11
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.nativeOrder());
    header.put(0, SocketAddress.isIpv4(high, low) ? AF_INET : AF_INET6).putInt(4, interfaceIndex);
    String what = "neighbour resolution on interface " + interfaceIndex;
    try {
      if (!isStatic(
          new Request(what, RTM_GETNEIGH, NetlinkSocket.NLM_F_ACK)
              .header(header.array())
              .address(NDA_DST, high, low))) {
        int flags = NetlinkSocket.NLM_F_ACK | NetlinkSocket.NLM_F_CREATE;
        var _ =
            socket.request(
                new Request(what, NetworkReader.RTM_NEWNEIGH, flags)
                    .header(header.put(10, NTF_USE).array())
                    .address(NDA_DST, high, low));
      }
      return 0;
    } catch (KernelException e) {
      return -e.errno();
    }
  }

  private boolean isStatic(Request query) {
    try {
      return socket.request(query).stream()
          .filter(message -> message.type() == NetworkReader.RTM_NEWNEIGH)
          .map(Message::body)
          .anyMatch(
              entry ->
                  (entry.u16(8) & (NUD_PERMANENT | NUD_NOARP)) != 0
                      || (entry.u8(10) & NTF_EXT_LEARNED) != 0
                      || entry.after(HEADER_BYTES).s32Attribute(NDA_FLAGS_EXT, 0) != 0);
    } catch (KernelException e) {
      if (e.errno() == Errno.ENOENT) {
        return false;
      }
      throw e;
    }
  }

  /// Closes the socket. Idempotent.
  @Override
  public void close() {
    socket.close();
  }
}
