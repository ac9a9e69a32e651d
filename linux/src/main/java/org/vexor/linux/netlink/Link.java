package org.vexor.linux.netlink;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;

/// A network interface (RTM_NEWLINK).
///
/// @param mtu in bytes
/// @param mac a big-endian 48-bit value, or -1 without an Ethernet address
/// @param flags the IFF_ bits
/// @param operState IF_OPER_: 6 up, 0 unknown (loopback), 2 down, 3 lower layer down
/// @param xdpMode XDP_ATTACHED_: 0 none, 1 native, 2 generic, 3 offloaded, 4 several
/// @param xdpProgramId the attached program's id (the native one if there are several), or 0
/// @param master the index of its bond, team, bridge or VRF, or 0
/// @param kind the type of a virtual device, such as `bond` or `vlan`; empty for a physical NIC
/// @param alternativeNames as set by `ip link property add altname`
public record Link(
    int index,
    String name,
    long mac,
    int mtu,
    int flags,
    int operState,
    int rxQueues,
    int xdpMode,
    int xdpProgramId,
    int master,
    String kind,
    List<String> alternativeNames) {
  private static final int IFF_UP = 1;
  private static final int IFF_LOOPBACK = 8;
  private static final int IFF_RUNNING = 0x40;
  private static final int IFF_LOWER_UP = 0x1_0000;
  private static final int IFLA_ADDRESS = 1;
  private static final int IFLA_IFNAME = 3;
  private static final int IFLA_MTU = 4;
  private static final int IFLA_MASTER = 10;
  private static final int IFLA_OPERSTATE = 16;
  static final int IFLA_LINKINFO = 18;
  private static final int IFLA_INFO_KIND = 1;
  private static final int IFLA_NUM_RX_QUEUES = 32;
  private static final int IFLA_XDP = 43;
  private static final int IFLA_XDP_ATTACHED = 2;
  private static final int IFLA_XDP_PROG_ID = 4;
  private static final int IFLA_XDP_HW_PROG_ID = 7;
  private static final int IFLA_PROP_LIST = 52;
  private static final int IFLA_ALT_IFNAME = 53;
  static final int HEADER_BYTES = 16;

  public Link {
    alternativeNames = List.copyOf(alternativeNames);
  }

  /// An interface without alternative names.
  public Link(
      int index,
      String name,
      long mac,
      int mtu,
      int flags,
      int operState,
      int rxQueues,
      int xdpMode,
      int xdpProgramId,
      int master,
      String kind) {
    this(
        index,
        name,
        mac,
        mtu,
        flags,
        operState,
        rxQueues,
        xdpMode,
        xdpProgramId,
        master,
        kind,
        List.of());
  }

  /// A physical interface without a master.
  public Link(
      int index,
      String name,
      long mac,
      int mtu,
      int flags,
      int operState,
      int rxQueues,
      int xdpMode,
      int xdpProgramId) {
    this(index, name, mac, mtu, flags, operState, rxQueues, xdpMode, xdpProgramId, 0, "");
  }

  /// Whether `candidate` is the interface's name or one of its alternative names.
  public boolean hasName(String candidate) {
    return name.equals(candidate) || alternativeNames.contains(candidate);
  }

  /// Returns whether the interface is both administratively and operationally up.
  public boolean isRunning() {
    return (flags & (IFF_UP | IFF_RUNNING)) == (IFF_UP | IFF_RUNNING);
  }

  /// Returns whether the link has carrier. Unlike [#isRunning], this does not lag by up to a
  /// second.
  public boolean hasCarrier() {
    return (flags & IFF_LOWER_UP) != 0;
  }

  /// Returns whether the interface is administratively up, with or without carrier.
  public boolean isUp() {
    return (flags & IFF_UP) != 0;
  }

  public boolean isLoopback() {
    return (flags & IFF_LOOPBACK) != 0;
  }

  /// Queries an interface in the calling thread's network namespace. Needs no privileges.
  ///
  /// @throws org.vexor.linux.KernelException ENODEV if it does not exist
  public static Link of(int index) {
    return query(index, Link::parse);
  }

  static <T> T query(int index, Function<Bytes, Optional<T>> parser) {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.nativeOrder());
    Request request =
        new Request("interface " + index, NetworkReader.RTM_GETLINK, NetlinkSocket.NLM_F_ACK)
            .header(header.putInt(4, index).array());
    try (NetlinkSocket socket = NetlinkSocket.open(NetlinkSocket.NETLINK_ROUTE, 0)) {
      return socket.request(request).stream()
          .filter(message -> message.type() == NetworkReader.RTM_NEWLINK)
          .flatMap(message -> parser.apply(message.body()).stream())
          .findFirst()
          .orElseThrow(() -> new KernelException("netlink", Errno.ENODEV, request.toString(), ""));
    }
  }

  /// Parses an ifinfomsg (index at 4, flags at 8) and its attributes; empty if it is malformed.
  static Optional<Link> parse(Bytes body) {
    if (body.length() < HEADER_BYTES || body.s32(4) <= 0) {
      return Optional.empty();
    }
    Bytes attributes = body.after(HEADER_BYTES);
    Bytes xdp = attributes.attribute(IFLA_XDP).orElse(Bytes.none());
    return Optional.of(
        new Link(
            body.s32(4),
            attributes.attribute(IFLA_IFNAME).map(Bytes::text).orElse(""),
            attributes.attribute(IFLA_ADDRESS).map(Bytes::mac).orElse(-1L),
            attributes.s32Attribute(IFLA_MTU, 0),
            body.s32(8),
            attributes.attribute(IFLA_OPERSTATE).map(b -> b.u8(0)).orElse(0),
            attributes.s32Attribute(IFLA_NUM_RX_QUEUES, 0),
            xdp.attribute(IFLA_XDP_ATTACHED).map(b -> b.u8(0)).orElse(0),
            programId(xdp),
            attributes.s32Attribute(IFLA_MASTER, 0),
            attributes
                .attribute(IFLA_LINKINFO)
                .flatMap(info -> info.attribute(IFLA_INFO_KIND))
                .map(Bytes::text)
                .orElse(""),
            attributes
                .attribute(IFLA_PROP_LIST)
                .orElse(Bytes.none())
                .attributes(IFLA_ALT_IFNAME)
                .stream()
                .map(Bytes::text)
                .toList()));
  }

  /// With programs attached in several modes, the kernel reports only the per-mode ids.
  private static int programId(Bytes xdp) {
    for (int type = IFLA_XDP_PROG_ID; type <= IFLA_XDP_HW_PROG_ID; type++) {
      int id = xdp.s32Attribute(type, 0);
      if (id != 0) {
        return id;
      }
    }
    return 0;
  }
}
