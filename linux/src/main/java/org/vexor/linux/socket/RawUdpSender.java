package org.vexor.linux.socket;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.vexor.linux.Errno;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.KernelException;
import org.vexor.linux.Syscall;

/// Sends the replies of a transparent proxy: UDP datagrams with the original destination as their
/// source. A raw socket (raw(7)) binds no port, so it works even if the application has the same
/// port number. Needs CAP_NET_RAW. Not thread-safe.
public final class RawUdpSender implements AutoCloseable {
  private static final int SOCK_RAW_NONBLOCK_CLOEXEC = 3 | 0x800 | 0x80000;
  private static final int IPPROTO_UDP = 17;
  private static final int SOL_SOCKET = 1;
  private static final int SO_ATTACH_FILTER = 26;
  private static final int SOL_IPV6 = 41;
  private static final int IPV6_CHECKSUM = 7;
  private static final int IPV6_TRANSPARENT = 75;
  private static final int BPF_RET = 6;
  private static final int HEADER_BYTES = 8;
  private static final int CHECKSUM_OFFSET = 6;
  private static final int MAX_BYTES = 0xffff;
  private static final int CMSG_HEADER_BYTES = 16;
  private static final ValueLayout.OfLong NETWORK_LONG = JAVA_LONG.withOrder(ByteOrder.BIG_ENDIAN);

  private final AddressFamily family;
  private final FileDescriptor socket;
  private final Arena arena = Arena.ofAuto();
  private final MemorySegment name = arena.allocate(SocketAddress.MAX_BYTES, Long.BYTES);
  private final MemorySegment control = arena.allocate(JAVA_LONG, 5);
  private final MemorySegment data = arena.allocate(MAX_BYTES);
  private final ByteBuffer datagram = data.asByteBuffer();
  private final MemorySegment vector = arena.allocateFrom(JAVA_LONG, data.address(), 0);
  private final MemorySegment message;

  /// @throws KernelException without CAP_NET_RAW
  public RawUdpSender(AddressFamily family) {
    this.family = family;
    boolean ipv4 = family == AddressFamily.INET;
    String what = "raw UDP socket (" + family + ")";
    socket =
        FileDescriptor.own(
            Syscall.SOCKET.check(
                Syscall.SOCKET.call(family.number(), SOCK_RAW_NONBLOCK_CLOEXEC, IPPROTO_UDP), what),
            what);
    try {
      // A raw socket receives a copy of all UDP traffic; this filter discards it.
      set(
          SOL_SOCKET,
          SO_ATTACH_FILTER,
          arena.allocateFrom(JAVA_LONG, 1, arena.allocateFrom(JAVA_LONG, BPF_RET).address()));
      MemorySegment on = arena.allocateFrom(JAVA_INT, 1);
      if (ipv4) {
        set(SocketOption.IP_TRANSPARENT.level(), SocketOption.IP_TRANSPARENT.number(), on);
      } else {
        set(SOL_IPV6, IPV6_TRANSPARENT, on);
        set(SOL_IPV6, IPV6_CHECKSUM, arena.allocateFrom(JAVA_INT, CHECKSUM_OFFSET));
      }
    } catch (KernelException e) {
      socket.close();
      throw e;
    }
    // cmsghdr: length, level, type; then in_pktinfo (12 bytes) or in6_pktinfo (20 bytes).
    SocketOption info = ipv4 ? SocketOption.IP_PKTINFO : SocketOption.IPV6_PKTINFO;
    int controlBytes = CMSG_HEADER_BYTES + (ipv4 ? 12 : 20);
    control.set(JAVA_LONG, 0, controlBytes);
    control.set(JAVA_INT, 8, info.level());
    control.set(JAVA_INT, 12, info.number());
    // msghdr: name, name length, vectors, their number, control, control length, flags.
    message =
        arena.allocateFrom(
            JAVA_LONG,
            name.address(),
            family.addressBytes(),
            vector.address(),
            1,
            control.address(),
            controlBytes,
            0);
  }

  private void set(int level, int option, MemorySegment value) {
    long _ =
        Syscall.SETSOCKOPT.check(
            Syscall.SETSOCKOPT.call(
                socket.number(), level, option, value.address(), value.byteSize()),
            "option " + option + " of " + socket);
  }

  /// Sends one datagram; addresses are as in [SocketAddress]. Does not allocate.
  ///
  /// @return a length, or `-errno`
  public int send(
      long fromHigh,
      long fromLow,
      int fromPort,
      long toHigh,
      long toLow,
      int toPort,
      ByteBuffer payload) {
    int length = HEADER_BYTES + payload.remaining();
    if (length > MAX_BYTES) {
      return -Errno.EMSGSIZE;
    }
    // The checksum is optional in IPv4; the kernel computes it for IPv6.
    datagram
        .clear()
        .putChar((char) fromPort)
        .putChar((char) toPort)
        .putChar((char) length)
        .putChar((char) 0)
        .put(payload);
    vector.setAtIndex(JAVA_LONG, 1, length);
    int _ = SocketAddress.write(name, 0, family, toHigh, toLow, 0);
    if (family == AddressFamily.INET) {
      control.set(NETWORK_LONG, CMSG_HEADER_BYTES, fromLow & 0xffff_ffffL);
    } else {
      control.set(NETWORK_LONG, CMSG_HEADER_BYTES, fromHigh);
      control.set(NETWORK_LONG, CMSG_HEADER_BYTES + Long.BYTES, fromLow);
    }
    return (int) Syscall.SENDMSG.call(socket.number(), message.address(), 0);
  }

  @Override
  public void close() {
    socket.close();
  }
}
