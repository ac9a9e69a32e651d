package org.vexor.masque.local;

import io.netty.buffer.ByteBuf;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.vexor.masque.uri.UdpTarget;

/// Encodes and decodes the SOCKS UDP request header (RFC 1928 §7): two reserved bytes, the fragment
/// number, the address type, the address and the port.
final class SocksDatagram {
  /// The length of the fields that precede the address.
  private static final int FIXED_BYTES = 4;

  private static final int IPV4 = 1;
  private static final int DOMAIN_NAME = 3;
  private static final int IPV6 = 4;
  private static final int IPV4_BYTES = 4;
  private static final int IPV6_BYTES = 16;
  private static final int PORT_BYTES = 2;

  private SocksDatagram() {}

  /// Consumes the header and returns its target, leaving the payload readable. Returns empty if the
  /// header is malformed, has port 0, or marks a fragment. Fragment reassembly is optional in RFC
  /// 1928, and is not implemented.
  static Optional<UdpTarget> read(ByteBuf datagram) {
    if (datagram.readableBytes() < FIXED_BYTES + 1) {
      return Optional.empty();
    }
    int reserved = datagram.readShort();
    int fragment = datagram.readByte();
    boolean isSupported = reserved == 0 && fragment == 0;
    int addressType = datagram.readByte();
    int addressBytes =
        switch (addressType) {
          case IPV4 -> IPV4_BYTES;
          case IPV6 -> IPV6_BYTES;
          case DOMAIN_NAME -> datagram.readUnsignedByte();
          default -> -1;
        };
    if (!isSupported || addressBytes < 1 || datagram.readableBytes() < addressBytes + PORT_BYTES) {
      return Optional.empty();
    }
    byte[] address = new byte[addressBytes];
    datagram.readBytes(address);
    int port = datagram.readUnsignedShort();
    if (port == 0) {
      return Optional.empty();
    }
    return addressType == DOMAIN_NAME
        ? hostNameTarget(address, port)
        : Optional.of(addressTarget(address, port));
  }

  private static Optional<UdpTarget> hostNameTarget(byte[] name, int port) {
    String host = new String(name, StandardCharsets.ISO_8859_1);
    return switch (UdpTarget.parse(host, Integer.toString(port))) {
      // Normalize an IP literal, so that all its spellings share one tunnel.
      case UdpTarget.Parsed.Valid(var target) ->
          Optional.of(target.address().map(address -> UdpTarget.of(address, port)).orElse(target));
      case UdpTarget.Parsed.Invalid _ -> Optional.empty();
    };
  }

  private static UdpTarget addressTarget(byte[] address, int port) {
    try {
      return UdpTarget.of(InetAddress.getByAddress(address), port);
    } catch (UnknownHostException e) {
      throw new AssertionError("invalid IP address length", e);
    }
  }

  /// Encodes the header for a reply that came from `source`.
  static byte[] header(UdpTarget source) {
    byte[] address =
        source
            .address()
            .map(InetAddress::getAddress)
            .orElseGet(() -> source.host().getBytes(StandardCharsets.ISO_8859_1));
    boolean isHostName = source.address().isEmpty();
    int addressType = isHostName ? DOMAIN_NAME : address.length == IPV4_BYTES ? IPV4 : IPV6;
    byte[] header = new byte[FIXED_BYTES + (isHostName ? 1 : 0) + address.length + PORT_BYTES];
    header[FIXED_BYTES - 1] = (byte) addressType;
    int offset = FIXED_BYTES;
    if (isHostName) {
      header[offset++] = (byte) address.length;
    }
    System.arraycopy(address, 0, header, offset, address.length);
    header[offset + address.length] = (byte) (source.port() >> 8);
    header[offset + address.length + 1] = (byte) source.port();
    return header;
  }
}
