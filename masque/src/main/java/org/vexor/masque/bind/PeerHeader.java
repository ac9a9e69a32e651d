package org.vexor.masque.bind;

import io.netty.buffer.ByteBuf;
import org.vexor.packet.Endpoint;

/// The header that precedes each payload in the uncompressed context of bound UDP. It holds the
/// remote peer's IP version, address and port. Addresses are passed as their upper and lower 64
/// bits (`high` and `low`), as in [Endpoint]. An instance holds the last header that it parsed, and
/// can be reused. Not thread-safe.
public final class PeerHeader {
  /// The value of the IP version field with which a COMPRESSION_ASSIGN capsule registers the
  /// uncompressed context. No address follows it.
  static final int NO_ADDRESS = 0;

  static final int IPV4 = 4;
  static final int IPV6 = 6;

  /// The header lengths: the IP version (1 byte), the address (4 or 16) and the port (2).
  private static final int IPV4_HEADER_BYTES = 1 + 4 + 2;

  private static final int IPV6_HEADER_BYTES = 1 + 16 + 2;

  /// The maximum length of the header, which is its length for an IPv6 peer.
  public static final int MAX_BYTES = IPV6_HEADER_BYTES;

  private long high;
  private long low;
  private int port;

  /// Returns the length in bytes of the header for the given address.
  public static int bytes(long high, long low) {
    return Endpoint.isIpv4(high, low) ? IPV4_HEADER_BYTES : IPV6_HEADER_BYTES;
  }

  /// Appends a header to `out`.
  public static void write(ByteBuf out, long high, long low, int port) {
    if (Endpoint.isIpv4(high, low)) {
      out.writeByte(IPV4).writeInt((int) low);
    } else {
      out.writeByte(IPV6).writeLong(high).writeLong(low);
    }
    out.writeShort(port);
  }

  /// Parses a header, leaving the reader index at the payload.
  ///
  /// @return false if it is malformed; the reader index is then undefined
  public boolean read(ByteBuf in) {
    int version = in.isReadable() ? in.readByte() : NO_ADDRESS;
    if (version == IPV4 && in.readableBytes() >= IPV4_HEADER_BYTES - 1) {
      high = 0;
      low = Endpoint.ipv4Low(in.readInt());
    } else if (version == IPV6 && in.readableBytes() >= IPV6_HEADER_BYTES - 1) {
      high = in.readLong();
      low = in.readLong();
    } else {
      return false;
    }
    port = in.readUnsignedShort();
    return true;
  }

  /// The upper 64 bits of the address, in the form of [Endpoint].
  public long high() {
    return high;
  }

  /// The lower 64 bits of the address.
  public long low() {
    return low;
  }

  public int port() {
    return port;
  }

  /// Returns the peer's address and port as a newly allocated object.
  public Endpoint endpoint() {
    return new Endpoint(high, low, port);
  }
}
