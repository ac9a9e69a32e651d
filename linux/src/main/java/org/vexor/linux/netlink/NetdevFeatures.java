package org.vexor.linux.netlink;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Optional;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;

/// The XDP features that a driver advertises, from the generic netlink family `netdev`
/// (linux/netdev.h, Linux 6.3).
///
/// @param xdp the NETDEV_XDP_ACT_ bits
/// @param zeroCopyMaxSegments maximum number of fragments of a zero-copy packet, or 0 if unknown
/// @param xsk the NETDEV_XSK_FLAGS_ bits for supported transmit metadata
public record NetdevFeatures(long xdp, int zeroCopyMaxSegments, long xsk) {
  private static final int NETDEV_XDP_ACT_BASIC = 1;
  private static final int NETDEV_XDP_ACT_REDIRECT = 2;
  private static final int NETDEV_XDP_ACT_XSK_ZEROCOPY = 8;
  private static final int NETDEV_XDP_ACT_RX_SG = 32;

  private static final int GENL_ID_CTRL = 16;
  private static final byte CTRL_CMD_GETFAMILY = 3;
  private static final int CTRL_ATTR_FAMILY_ID = 1;
  private static final int CTRL_ATTR_FAMILY_NAME = 2;
  private static final byte NETDEV_CMD_DEV_GET = 1;
  private static final int NETDEV_A_DEV_IFINDEX = 1;
  private static final int NETDEV_A_DEV_XDP_FEATURES = 3;
  private static final int NETDEV_A_DEV_XDP_ZC_MAX_SEGS = 4;
  private static final int NETDEV_A_DEV_XSK_FEATURES = 6;

  /// genlmsghdr: command 0, version 1, reserved 2:2.
  static final int GENERIC_HEADER_BYTES = 4;

  /// Returns whether the driver supports native XDP.
  public boolean hasNativeXdp() {
    return (xdp & NETDEV_XDP_ACT_BASIC) != 0;
  }

  /// Returns whether native programs can use XDP_REDIRECT, which AF_XDP needs.
  public boolean hasRedirect() {
    return (xdp & NETDEV_XDP_ACT_REDIRECT) != 0;
  }

  /// Returns whether the driver supports AF_XDP zero-copy.
  public boolean hasZeroCopy() {
    return (xdp & NETDEV_XDP_ACT_XSK_ZEROCOPY) != 0;
  }

  /// Returns whether native programs can receive multi-buffer packets.
  public boolean hasFragments() {
    return (xdp & NETDEV_XDP_ACT_RX_SG) != 0;
  }

  /// Queries an interface in the calling thread's network namespace. Needs no privileges.
  ///
  /// @return empty if the kernel has no `netdev` family
  /// @throws KernelException ENODEV if the interface does not exist
  public static Optional<NetdevFeatures> of(int interfaceIndex) {
    try (NetlinkSocket socket = NetlinkSocket.open(NetlinkSocket.NETLINK_GENERIC, 0)) {
      int family = family(socket);
      if (family == 0) {
        return Optional.empty();
      }
      Request request =
          new Request(
                  "XDP features of interface " + interfaceIndex, family, NetlinkSocket.NLM_F_ACK)
              .header(NETDEV_CMD_DEV_GET, (byte) 1, (byte) 0, (byte) 0)
              .attribute(NETDEV_A_DEV_IFINDEX, interfaceIndex);
      return socket.request(request).stream()
          .filter(message -> message.type() == family)
          .findFirst()
          .map(message -> parse(message.body()));
    }
  }

  /// Returns the id of the `netdev` family, or 0 if the kernel does not have it.
  static int family(NetlinkSocket socket) {
    Request request =
        new Request(
                "id of the generic netlink family netdev", GENL_ID_CTRL, NetlinkSocket.NLM_F_ACK)
            .header(CTRL_CMD_GETFAMILY, (byte) 1, (byte) 0, (byte) 0)
            .attribute(CTRL_ATTR_FAMILY_NAME, "netdev\0".getBytes(US_ASCII));
    try {
      return socket.request(request).stream()
          .filter(message -> message.type() == GENL_ID_CTRL)
          .mapToInt(
              message ->
                  message
                      .body()
                      .after(GENERIC_HEADER_BYTES)
                      .attribute(CTRL_ATTR_FAMILY_ID)
                      .map(id -> id.u16(0))
                      .orElse(0))
          .findFirst()
          .orElse(0);
    } catch (KernelException e) {
      if (e.errno() == Errno.ENOENT) {
        return 0;
      }
      throw e;
    }
  }

  /// Parses the body of a dev-get response.
  static NetdevFeatures parse(Bytes body) {
    Bytes attributes = body.after(GENERIC_HEADER_BYTES);
    return new NetdevFeatures(
        attributes.attribute(NETDEV_A_DEV_XDP_FEATURES).map(b -> b.s64(0)).orElse(0L),
        attributes.s32Attribute(NETDEV_A_DEV_XDP_ZC_MAX_SEGS, 0),
        attributes.attribute(NETDEV_A_DEV_XSK_FEATURES).map(b -> b.s64(0)).orElse(0L));
  }
}
