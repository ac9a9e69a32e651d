package org.vexor.linux.netlink;

import java.util.Optional;
import org.vexor.linux.socket.SocketAddress;

/// A policy routing rule (RTM_NEWRULE), reduced to its effect on this process's unmarked packets.
///
/// @param table the routing table that it selects
/// @param from the source prefix; the kernel matches an unchosen source as address 0
///   (net/ipv4/fib_rules.c, fib4_rule_match)
/// @param to the destination prefix
record Rule(boolean ipv4, int table, Effect effect, Prefix from, Prefix to) {
  /// Whether a rule applies to our packets.
  enum Effect {
    /// It selects its table for all packets that match its prefixes.
    ALWAYS,
    /// It never matches, since it requires a mark, an input interface or a bound device.
    NEVER,
    /// Only the kernel can evaluate it.
    DEPENDS
  }

  /// An address prefix.
  ///
  /// @param bits the length out of 128; 0, or at least 96, for IPv4
  record Prefix(long high, long low, int bits) {
    static final Prefix ALL = new Prefix(0, 0, 0);

    boolean contains(long otherHigh, long otherLow) {
      return ((otherHigh ^ high) & RouteTable.highMask(bits)) == 0
          && ((otherLow ^ low) & RouteTable.lowMask(bits)) == 0;
    }
  }

  /// Creates a rule that matches all addresses.
  Rule(boolean ipv4, int table, Effect effect) {
    this(ipv4, table, effect, Prefix.ALL, Prefix.ALL);
  }

  /// Returns whether the rule may apply to a packet with these addresses.
  boolean matches(long high, long low, long sourceHigh, long sourceLow) {
    return effect != Effect.NEVER && from.contains(sourceHigh, sourceLow) && to.contains(high, low);
  }

  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int HEADER_BYTES = 12;
  private static final int FR_ACT_TO_TBL = 1;
  private static final int FIB_RULE_INVERT = 2;
  private static final int FRA_DST = 1;
  private static final int FRA_SRC = 2;
  private static final int FRA_IIFNAME = 3;
  private static final int FRA_PRIORITY = 6;
  private static final int FRA_FWMARK = 10;
  private static final int FRA_FLOW = 11;
  private static final int FRA_SUPPRESS_PREFIXLEN = 14;
  private static final int FRA_TABLE = 15;
  private static final int FRA_OIFNAME = 17;
  private static final int FRA_L3MDEV = 19;
  private static final int FRA_PROTOCOL = 21;

  /// The attributes that are not selectors.
  private static final long NON_SELECTORS =
      1L << FRA_PRIORITY
          | 1L << FRA_FLOW
          | 1L << FRA_SUPPRESS_PREFIXLEN
          | 1L << FRA_TABLE
          | 1L << FRA_PROTOCOL;

  /// Parses a fib_rule_hdr (family 0, dst_len 1, src_len 2, tos 3, table 4, action 7, flags 8:4)
  /// and its attributes; empty unless it is an IPv4 or IPv6 rule.
  static Optional<Rule> parse(Bytes body) {
    int family = body.u8(0);
    if (body.length() < HEADER_BYTES || (family != AF_INET && family != AF_INET6)) {
      return Optional.empty();
    }
    Bytes attributes = body.after(HEADER_BYTES);
    int table = attributes.s32Attribute(FRA_TABLE, body.u8(4));
    return Optional.of(
        new Rule(
            family == AF_INET,
            table,
            effect(body, attributes),
            prefix(attributes, FRA_SRC, body.u8(2)),
            prefix(attributes, FRA_DST, body.u8(1))));
  }

  private static Prefix prefix(Bytes attributes, int type, int bits) {
    Bytes address = attributes.attribute(type).orElse(Bytes.none());
    boolean ipv4 = SocketAddress.isIpv4(address.addressHigh(), address.addressLow());
    return bits == 0 || !address.isAddress()
        ? Prefix.ALL
        : new Prefix(
            address.addressHigh(), address.addressLow(), Math.min(128, bits + (ipv4 ? 96 : 0)));
  }

  private static Effect effect(Bytes body, Bytes attributes) {
    boolean inverted = (body.s32(8) & FIB_RULE_INVERT) != 0;
    if (!inverted
        && (requiresMark(attributes)
            || requiresInputInterface(attributes)
            || requiresBoundDevice(attributes))) {
      return Effect.NEVER;
    }
    long known =
        NON_SELECTORS
            | (body.u8(1) == 0 ? 0 : 1L << FRA_DST)
            | (body.u8(2) == 0 ? 0 : 1L << FRA_SRC);
    boolean onlyAddresses =
        !inverted
            && body.u8(3) == 0
            && (attributes.attributeTypes() & ~known) == 0
            && attributes.s32Attribute(FRA_SUPPRESS_PREFIXLEN, -1) == -1;
    return onlyAddresses && body.u8(7) == FR_ACT_TO_TBL ? Effect.ALWAYS : Effect.DEPENDS;
  }

  /// Our sockets are not bound to a device, and so not to a VRF either.
  private static boolean requiresBoundDevice(Bytes attributes) {
    return attributes.attribute(FRA_OIFNAME).isPresent()
        || attributes.attribute(FRA_L3MDEV).isPresent();
  }

  private static boolean requiresMark(Bytes attributes) {
    return attributes.s32Attribute(FRA_FWMARK, 0) != 0;
  }

  /// Locally generated packets have the loopback as their input interface.
  private static boolean requiresInputInterface(Bytes attributes) {
    return attributes.attribute(FRA_IIFNAME).filter(name -> !name.text().equals("lo")).isPresent();
  }
}
