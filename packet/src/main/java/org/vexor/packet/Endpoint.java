package org.vexor.packet;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.stream.Stream;
import org.apiguardian.api.API;

/// An IP address and a UDP port as primitives, which hot paths can pass without allocating.
///
/// The address is the 16 bytes of an IPv6 address, read as two big-endian longs. IPv4 uses the
/// IPv4-mapped form `::ffff:a.b.c.d` (RFC 4291 §2.5.5.2). There is no scope ID, so link-local peers
/// are not supported.
///
/// @param high bytes 0 to 7 of the address
/// @param low bytes 8 to 15 of the address
/// @param port 0 to 65535
@API(status = API.Status.STABLE)
public record Endpoint(long high, long low, int port) {
  /// The `ffff` of `::ffff:a.b.c.d`, at its position in the [#low] half.
  private static final long IPV4_MAPPED_PREFIX = 0xffffL << 32;

  public Endpoint {
    if (port < 0 || port > 0xffff) {
      throw new IllegalArgumentException("port " + port + " is not between 0 and 65535");
    }
  }

  /// Converts a resolved socket address.
  ///
  /// @throws IllegalArgumentException if the address is unresolved
  public static Endpoint of(InetSocketAddress address) {
    InetAddress host = address.getAddress();
    if (host == null) {
      throw new IllegalArgumentException(
          "host name " + address.getHostString() + " is not resolved");
    }
    return of(host, address.getPort());
  }

  public static Endpoint of(InetAddress address, int port) {
    ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
    return address instanceof Inet4Address
        ? new Endpoint(0, ipv4Low(bytes.getInt()), port)
        : new Endpoint(bytes.getLong(), bytes.getLong(), port);
  }

  /// Returns 127.0.0.1 with the given port.
  public static Endpoint loopback(int port) {
    return new Endpoint(0, ipv4Low(0x7f000001), port);
  }

  /// Returns the wildcard address of the same family, with port 0.
  public Endpoint anyLocal() {
    return new Endpoint(0, isIpv4() ? ipv4Low(0) : 0, 0);
  }

  /// Parses `host:port`, `a.b.c.d:port` or `[v6]:port`. Resolving a host name may block.
  ///
  /// @throws IllegalArgumentException if the text is malformed or the name does not resolve
  public static Endpoint parse(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 1) {
      throw new IllegalArgumentException("'" + text + "' is not HOST:PORT");
    }
    String host = text.substring(0, colon);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
    try {
      return of(resolve(host), Integer.parseInt(text.substring(colon + 1)));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "'" + text + "' has no port number after the last colon", e);
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("host name '" + host + "' does not resolve", e);
    }
  }

  /// Returns the name's first address to which this host has a route, or else its first. The JDK
  /// puts IPv4 first even on a host that has only IPv6.
  private static InetAddress resolve(String host) throws UnknownHostException {
    InetAddress[] all = InetAddress.getAllByName(host);
    return Stream.of(all)
        .filter(each -> all.length == 1 || hasRoute(each))
        .findFirst()
        .orElse(all[0]);
  }

  private static boolean hasRoute(InetAddress address) {
    try (var socket = DatagramChannel.open()) {
      socket.connect(new InetSocketAddress(address, 9)); // sends nothing
      return true;
    } catch (IOException | UnsupportedAddressTypeException _) {
      return false;
    }
  }

  /// Returns the [#low] half of the IPv4-mapped form of an IPv4 address. The first octet is the
  /// most significant byte of `address`, so 127.0.0.1 is `0x7f000001`.
  public static long ipv4Low(int address) {
    return IPV4_MAPPED_PREFIX | (address & 0xffffffffL);
  }

  /// Returns whether the address with these upper and lower 64 bits is an IPv4-mapped address.
  public static boolean isIpv4(long high, long low) {
    return high == 0 && (low >>> 32) == 0xffff;
  }

  public boolean isIpv4() {
    return isIpv4(high, low);
  }

  /// Returns whether the address is 0.0.0.0 or `::`.
  public boolean isAnyLocal() {
    return high == 0 && (low == 0 || low == IPV4_MAPPED_PREFIX);
  }

  /// Returns whether the address is multicast: 224.0.0.0/4 or ff00::/8.
  public boolean isMulticast() {
    return isIpv4() ? (int) low >>> 28 == 0xe : high >>> 56 == 0xff;
  }

  /// Returns an endpoint with the same address and another port.
  public Endpoint withPort(int newPort) {
    return new Endpoint(high, low, newPort);
  }

  public InetAddress address() {
    return address(high, low);
  }

  public InetSocketAddress toSocketAddress() {
    return new InetSocketAddress(address(), port);
  }

  /// Converts the upper and lower 64 bits of an address to an `InetAddress`. Allocates.
  public static InetAddress address(long high, long low) {
    byte[] bytes =
        isIpv4(high, low)
            ? ByteBuffer.allocate(4).putInt((int) low).array()
            : ByteBuffer.allocate(16).putLong(high).putLong(low).array();
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new AssertionError("invalid IP address length", e);
    }
  }

  /// Compares the address and the port. This is equivalent to the record's generated method, but
  /// faster, which matters because map lookups call it for every datagram.
  @Override
  public boolean equals(Object other) {
    return other instanceof Endpoint that
        && low == that.low
        && port == that.port
        && high == that.high;
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(31 * high + low) + port;
  }

  /// Returns `a.b.c.d:port` or `[v6]:port`.
  @Override
  public String toString() {
    String host = address().getHostAddress();
    return (isIpv4() ? host : "[" + host + "]") + ":" + port;
  }
}
