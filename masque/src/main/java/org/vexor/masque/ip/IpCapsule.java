package org.vexor.masque.ip;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.vexor.masque.capsule.CapsuleWriter;

/// The control capsules of CONNECT-IP (RFC 9484 §4.7). Each ADDRESS_ASSIGN or ROUTE_ADVERTISEMENT
/// completely replaces the previous capsule of the same type.
public sealed interface IpCapsule {
  /// The maximum size of a capsule's value, which is enough for a few thousand addresses.
  int MAX_VALUE_BYTES = 1 << 16;

  /// ADDRESS_ASSIGN: the addresses that the sender assigns to the receiver.
  record AddressAssign(List<AssignedAddress> addresses) implements IpCapsule {
    static final long TYPE = 0x01;

    public AddressAssign {
      addresses = List.copyOf(addresses);
    }

    @Override
    public long type() {
      return TYPE;
    }

    @Override
    public void writeValue(ByteBuf out) {
      addresses.forEach(each -> each.write(out));
    }
  }

  /// ADDRESS_REQUEST: the addresses that the sender asks to be assigned. A valid request has at
  /// least one address, and each has a unique, non-zero request ID.
  record AddressRequest(List<AssignedAddress> addresses) implements IpCapsule {
    static final long TYPE = 0x02;

    public AddressRequest {
      addresses = List.copyOf(addresses);
    }

    @Override
    public long type() {
      return TYPE;
    }

    @Override
    public void writeValue(ByteBuf out) {
      addresses.forEach(each -> each.write(out));
    }

    private boolean isValid() {
      var ids = new HashSet<Long>();
      return !addresses.isEmpty()
          && addresses.stream()
              .allMatch(each -> each.requestId() != 0 && ids.add(each.requestId()));
    }
  }

  /// ROUTE_ADVERTISEMENT: the address ranges to which the sender can route packets.
  record RouteAdvertisement(List<IpRange> ranges) implements IpCapsule {
    static final long TYPE = 0x03;

    public RouteAdvertisement {
      ranges = List.copyOf(ranges);
    }

    /// Creates an advertisement from ranges in any order. It sorts them as RFC 9484 requires, and
    /// merges overlapping ranges of the same protocol.
    public static RouteAdvertisement of(List<IpRange> ranges) {
      var merged = new ArrayList<IpRange>();
      for (IpRange next : ranges.stream().sorted().toList()) {
        IpRange previous = merged.isEmpty() ? next : merged.removeLast();
        if (previous.protocol() == next.protocol() && previous.overlaps(next)) {
          merged.add(previous.union(next));
        } else {
          merged.add(previous);
          merged.add(next);
        }
      }
      return new RouteAdvertisement(merged);
    }

    @Override
    public long type() {
      return TYPE;
    }

    @Override
    public void writeValue(ByteBuf out) {
      ranges.forEach(each -> each.write(out));
    }

    /// Returns whether the ranges are sorted, and no two ranges that apply to the same protocol
    /// overlap. A range with protocol 0 applies to every protocol.
    private boolean isValid() {
      for (int i = 1; i < ranges.size(); i++) {
        IpRange previous = ranges.get(i - 1);
        IpRange next = ranges.get(i);
        if (previous.compareTo(next) >= 0
            || (previous.protocol() == next.protocol() && previous.overlaps(next))) {
          return false;
        }
      }
      List<IpRange> anyProtocolRanges =
          ranges.stream().filter(each -> each.protocol() == 0).toList();
      return anyProtocolRanges.isEmpty()
          || ranges.stream()
              .filter(each -> each.protocol() != 0)
              .noneMatch(each -> anyProtocolRanges.stream().anyMatch(each::overlaps));
    }
  }

  /// Returns the capsule type code.
  long type();

  /// Writes the capsule's value, without its type and length.
  void writeValue(ByteBuf out);

  /// Encodes the capsule into a buffer that the caller must release.
  default ByteBuf encode(ByteBufAllocator allocator) {
    ByteBuf value = allocator.buffer();
    try {
      writeValue(value);
      int length = value.readableBytes();
      ByteBuf encoded = allocator.buffer(CapsuleWriter.headerBytes(type(), length) + length);
      CapsuleWriter.write(encoded, type(), value);
      return encoded;
    } finally {
      boolean _ = value.release();
    }
  }

  /// Returns whether `type` is the capsule type of [AddressAssign], [AddressRequest] or
  /// [RouteAdvertisement].
  static boolean isKnown(long type) {
    return type >= AddressAssign.TYPE && type <= RouteAdvertisement.TYPE;
  }

  /// Parses the value of a capsule. Returns empty if the value is malformed, in which case the
  /// caller must abort the stream.
  ///
  /// @param type a capsule type for which [#isKnown] returns true
  static Optional<IpCapsule> read(long type, ByteBuf value) {
    if (type == RouteAdvertisement.TYPE) {
      return ranges(value)
          .map(RouteAdvertisement::new)
          .filter(RouteAdvertisement::isValid)
          .<IpCapsule>map(each -> each);
    }
    var addresses = new ArrayList<AssignedAddress>();
    while (value.isReadable()) {
      Optional<AssignedAddress> next = AssignedAddress.read(value);
      if (next.isEmpty()) {
        return Optional.empty();
      }
      addresses.add(next.get());
    }
    return type == AddressAssign.TYPE
        ? Optional.of(new AddressAssign(addresses))
        : Optional.of(new AddressRequest(addresses))
            .filter(AddressRequest::isValid)
            .<IpCapsule>map(each -> each);
  }

  /// Parses the ranges of a ROUTE_ADVERTISEMENT. Each consists of the IP version, the start and end
  /// addresses, and the IP protocol. Returns empty if a range is malformed.
  private static Optional<List<IpRange>> ranges(ByteBuf value) {
    var ranges = new ArrayList<IpRange>();
    while (value.isReadable()) {
      int version = value.readByte();
      int length = IpAddresses.length(version);
      if (length == 0 || value.readableBytes() <= 2 * length) {
        return Optional.empty();
      }
      int start = value.readerIndex();
      int end = start + length;
      long startHigh = IpAddresses.high(value, start, version);
      long startLow = IpAddresses.low(value, start, version);
      long endHigh = IpAddresses.high(value, end, version);
      long endLow = IpAddresses.low(value, end, version);
      int protocol = value.skipBytes(2 * length).readUnsignedByte();
      boolean isMapped =
          IpAddresses.isMappedIpv4(version, startHigh, startLow)
              || IpAddresses.isMappedIpv4(version, endHigh, endLow);
      if (isMapped || IpRange.compare(startHigh, startLow, endHigh, endLow) > 0) {
        return Optional.empty();
      }
      ranges.add(new IpRange(startHigh, startLow, endHigh, endLow, protocol));
    }
    return Optional.of(ranges);
  }
}
