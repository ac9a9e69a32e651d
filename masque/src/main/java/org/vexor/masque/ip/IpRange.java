package org.vexor.masque.ip;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;

/// An inclusive address range of a ROUTE_ADVERTISEMENT (RFC 9484 §4.7.3). As in [Endpoint], an
/// address is the upper (`high`) and lower (`low`) 64 bits of its IPv6 or IPv4-mapped form.
///
/// @param protocol the permitted IP protocol, or 0 for all; ICMP is always permitted
@API(status = API.Status.STABLE)
public record IpRange(long startHigh, long startLow, long endHigh, long endLow, int protocol)
    implements Comparable<IpRange> {
  private static final int ADDRESS_BITS = 128;

  public IpRange {
    if (Endpoint.isIpv4(startHigh, startLow) != Endpoint.isIpv4(endHigh, endLow)) {
      throw new IllegalArgumentException("the IP range mixes an IPv4 and an IPv6 address");
    }
    if (compare(startHigh, startLow, endHigh, endLow) > 0) {
      throw new IllegalArgumentException("the start of the IP range is after its end");
    }
    if (protocol < 0 || protocol > 0xff) {
      throw new IllegalArgumentException("IP protocol " + protocol + " is not between 0 and 255");
    }
  }

  /// Returns the range of all addresses in `network`.
  public static IpRange of(Network network, int protocol) {
    long highMask = mask(network.prefixBits());
    long lowMask = mask(network.prefixBits() - Long.SIZE);
    return new IpRange(
        network.high(),
        network.low(),
        network.high() | ~highMask,
        network.low() | ~lowMask,
        protocol);
  }

  /// Returns a 64-bit mask with the given number of leading one bits, which is clamped to the range
  /// 0 to 64.
  private static long mask(int prefixBits) {
    int within = Math.clamp(prefixBits, 0, Long.SIZE);
    return within == 0 ? 0 : -1L << (Long.SIZE - within);
  }

  /// Compares two addresses as unsigned 128-bit numbers.
  static int compare(long high, long low, long otherHigh, long otherLow) {
    int highComparison = Long.compareUnsigned(high, otherHigh);
    return highComparison != 0 ? highComparison : Long.compareUnsigned(low, otherLow);
  }

  public boolean isIpv4() {
    return Endpoint.isIpv4(startHigh, startLow);
  }

  /// Returns whether the range contains the address with these upper and lower 64 bits.
  public boolean contains(long high, long low) {
    return compare(startHigh, startLow, high, low) <= 0 && compare(high, low, endHigh, endLow) <= 0;
  }

  /// Compares by IP version, then protocol, then start address, which is the order that a
  /// ROUTE_ADVERTISEMENT requires.
  @Override
  public int compareTo(IpRange other) {
    if (isIpv4() != other.isIpv4()) {
      return isIpv4() ? -1 : 1;
    }
    int protocolComparison = Integer.compare(protocol, other.protocol);
    return protocolComparison != 0
        ? protocolComparison
        : compare(startHigh, startLow, other.startHigh, other.startLow);
  }

  boolean overlaps(IpRange other) {
    return isIpv4() == other.isIpv4()
        && compare(startHigh, startLow, other.endHigh, other.endLow) <= 0
        && compare(other.startHigh, other.startLow, endHigh, endLow) <= 0;
  }

  /// Returns the intersection with `other`, or empty if the ranges do not overlap. The result has
  /// this range's protocol.
  public Optional<IpRange> within(IpRange other) {
    if (!overlaps(other)) {
      return Optional.empty();
    }
    boolean startsLater = compare(startHigh, startLow, other.startHigh, other.startLow) >= 0;
    boolean endsEarlier = compare(endHigh, endLow, other.endHigh, other.endLow) <= 0;
    return Optional.of(
        new IpRange(
            startsLater ? startHigh : other.startHigh,
            startsLater ? startLow : other.startLow,
            endsEarlier ? endHigh : other.endHigh,
            endsEarlier ? endLow : other.endLow,
            protocol));
  }

  /// Returns the union with `other`, which must overlap this range and must not start before it.
  IpRange union(IpRange other) {
    return compare(endHigh, endLow, other.endHigh, other.endLow) >= 0
        ? this
        : new IpRange(startHigh, startLow, other.endHigh, other.endLow, protocol);
  }

  IpRange withProtocol(int other) {
    return new IpRange(startHigh, startLow, endHigh, endLow, other);
  }

  /// Returns the zero, one or two ranges that remain if one address is removed from this range.
  public List<IpRange> without(long high, long low) {
    if (!contains(high, low) || Endpoint.isIpv4(high, low) != isIpv4()) {
      return List.of(this);
    }
    var remainder = new ArrayList<IpRange>();
    if (compare(startHigh, startLow, high, low) < 0) {
      remainder.add(new IpRange(startHigh, startLow, high - (low == 0 ? 1 : 0), low - 1, protocol));
    }
    if (compare(high, low, endHigh, endLow) < 0) {
      remainder.add(new IpRange(high + (low == -1 ? 1 : 0), low + 1, endHigh, endLow, protocol));
    }
    return List.copyOf(remainder);
  }

  /// Returns the smallest set of CIDR blocks that covers exactly this range.
  public List<Network> networks() {
    var blocks = new ArrayList<Network>();
    long high = startHigh;
    long low = startLow;
    while (true) {
      int prefixBits = shortestPrefix(high, low);
      var network = new Network(high, low, prefixBits);
      blocks.add(network);
      IpRange blockRange = of(network, 0);
      if (blockRange.endHigh == endHigh && blockRange.endLow == endLow) {
        return List.copyOf(blocks);
      }
      low = blockRange.endLow + 1;
      high = blockRange.endHigh + (low == 0 ? 1 : 0);
    }
  }

  /// Returns the prefix length of the largest CIDR block that starts at this address and stays
  /// within the range.
  private int shortestPrefix(long high, long low) {
    int trailingZeros =
        low == 0 ? Long.SIZE + Long.numberOfTrailingZeros(high) : Long.numberOfTrailingZeros(low);
    int prefixBits =
        Math.max(isIpv4() ? ADDRESS_BITS - Integer.SIZE : 0, ADDRESS_BITS - trailingZeros);
    while (prefixBits < ADDRESS_BITS) {
      IpRange blockRange = of(new Network(high, low, prefixBits), 0);
      if (compare(blockRange.endHigh, blockRange.endLow, endHigh, endLow) <= 0) {
        return prefixBits;
      }
      prefixBits++;
    }
    return ADDRESS_BITS;
  }

  /// Writes this range in its wire format: IP version, start address, end address and IP protocol.
  void write(ByteBuf out) {
    out.writeByte(isIpv4() ? 4 : 6);
    IpAddresses.write(out, startHigh, startLow);
    IpAddresses.write(out, endHigh, endLow);
    out.writeByte(protocol);
  }

  @Override
  public String toString() {
    String start = Endpoint.address(startHigh, startLow).getHostAddress();
    String end = Endpoint.address(endHigh, endLow).getHostAddress();
    return (start.equals(end) ? start : start + "-" + end)
        + (protocol == 0 ? "" : " protocol " + protocol);
  }
}
