package org.vexor.masque.local;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.unix.RawUnixChannelOption;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Optional;

/// Finds the original destination of an intercepted TCP connection.
final class OriginalTarget {
  /// The number of the socket option SO_ORIGINAL_DST (linux/netfilter_ipv4.h). Its IPv6
  /// counterpart, IP6T_SO_ORIGINAL_DST (linux/netfilter_ipv6/ip6_tables.h), has the same number.
  private static final int SO_ORIGINAL_DST = 80;

  private static final int SOL_IP = 0;
  private static final int SOL_IPV6 = 41;
  private static final int SOCKADDR_IN_BYTES = 16;
  private static final int SOCKADDR_IN6_BYTES = 28;

  private OriginalTarget() {}

  /// Returns the original destination of an accepted connection, or empty if the client connected
  /// directly to the listening socket. With TPROXY, the destination is the socket's local address.
  /// With REDIRECT, it is read from the kernel's connection tracking.
  static Optional<InetSocketAddress> of(Channel accepted) {
    var localAddress = (InetSocketAddress) accepted.localAddress();
    if (!localAddress.equals(accepted.parent().localAddress())) {
      return Optional.of(localAddress);
    }
    boolean isIpv4 = localAddress.getAddress().getAddress().length == 4;
    try {
      ByteBuffer sockaddr =
          accepted
              .config()
              .getOption(
                  new RawUnixChannelOption(
                      "SO_ORIGINAL_DST",
                      isIpv4 ? SOL_IP : SOL_IPV6,
                      SO_ORIGINAL_DST,
                      isIpv4 ? SOCKADDR_IN_BYTES : SOCKADDR_IN6_BYTES));
      return Optional.ofNullable(sockaddr)
          .map(bytes -> decodeSockaddr(bytes, isIpv4))
          .filter(target -> !target.equals(localAddress));
    } catch (ChannelException _) {
      return Optional.empty(); // the connection was not redirected
    }
  }

  /// Decodes a `sockaddr_in` or `sockaddr_in6`. The port is at offset 2 in both. The address is at
  /// offset 4 in the former and at offset 8 in the latter.
  private static InetSocketAddress decodeSockaddr(ByteBuffer sockaddr, boolean isIpv4) {
    byte[] address = new byte[isIpv4 ? 4 : 16];
    sockaddr.get(isIpv4 ? 4 : 8, address);
    try {
      return new InetSocketAddress(
          InetAddress.getByAddress(address), sockaddr.getShort(2) & 0xffff);
    } catch (UnknownHostException e) {
      throw new AssertionError("invalid IP address length", e);
    }
  }
}
