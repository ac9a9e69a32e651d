package org.vexor.masque.ip;

import io.netty.buffer.ByteBuf;
import java.util.Optional;
import org.vexor.masque.capsule.Varint;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;

/// An address or prefix in an ADDRESS_ASSIGN or ADDRESS_REQUEST capsule (RFC 9484 §4.7.1).
///
/// @param requestId the ID that pairs an assignment with its request; 0 for an unsolicited
///   assignment
/// @param network the address and its prefix length
public record AssignedAddress(long requestId, Network network) {
  private static final int IPV4_BITS = 32;
  private static final int IPV6_BITS = 128;

  /// Returns whether the address is all zeros. In a request, this means that any address is
  /// acceptable. In an assignment, it means that the request is rejected.
  public boolean isNone() {
    return network.high() == 0 && (network.low() == 0 || network.low() == Endpoint.ipv4Low(0));
  }

  /// Returns the entry with which to reject this request. It has the same request ID, and the
  /// all-zero address of the same IP version.
  public AssignedAddress refused() {
    boolean ipv4 = Endpoint.isIpv4(network.high(), network.low());
    return new AssignedAddress(
        requestId, new Network(0, ipv4 ? Endpoint.ipv4Low(0) : 0, IPV6_BITS));
  }

  /// Writes this entry in its wire format: request ID, IP version, address and prefix length.
  void write(ByteBuf out) {
    boolean ipv4 = Endpoint.isIpv4(network.high(), network.low());
    Varint.write(out, requestId);
    out.writeByte(ipv4 ? 4 : 6);
    IpAddresses.write(out, network.high(), network.low());
    out.writeByte(ipv4 ? network.prefixBits() - (IPV6_BITS - IPV4_BITS) : network.prefixBits());
  }

  /// Reads the next entry from a capsule's value. Returns empty if the entry is malformed.
  static Optional<AssignedAddress> read(ByteBuf in) {
    long entryRequestId = Varint.read(in);
    if (entryRequestId == Varint.INCOMPLETE || !in.isReadable()) {
      return Optional.empty();
    }
    int ipVersion = in.readByte();
    int addressBytes = IpAddresses.length(ipVersion);
    if (addressBytes == 0 || in.readableBytes() <= addressBytes) {
      return Optional.empty();
    }
    long high = IpAddresses.high(in, in.readerIndex(), ipVersion);
    long low = IpAddresses.low(in, in.readerIndex(), ipVersion);
    int prefixLength = in.skipBytes(addressBytes).readUnsignedByte();
    if (prefixLength > addressBytes * Byte.SIZE || IpAddresses.isMappedIpv4(ipVersion, high, low)) {
      return Optional.empty();
    }
    var network = new Network(high, low, IPV6_BITS - addressBytes * Byte.SIZE + prefixLength);
    return network.hasHostBits()
        ? Optional.empty()
        : Optional.of(new AssignedAddress(entryRequestId, network));
  }
}
