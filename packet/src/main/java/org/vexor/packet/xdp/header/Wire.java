package org.vexor.packet.xdp.header;

import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/// Constants of the Ethernet, IP and UDP headers, and big-endian value layouts for reading and
/// writing them.
final class Wire {
  static final ValueLayout.OfShort SHORT =
      ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
  static final ValueLayout.OfInt INT =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
  static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

  // EtherType values and the IP protocol number of UDP, with their names in Linux.
  static final int ETH_P_IP = 0x0800;
  static final int ETH_P_IPV6 = 0x86dd;
  static final int ETH_P_8021Q = 0x8100;
  static final int IPPROTO_UDP = 17;

  // Header sizes, without IP options or extension headers.
  static final int ETHERNET_BYTES = 14;
  static final int VLAN_TAG_BYTES = 4;
  static final int IPV4_BYTES = 20;
  static final int IPV6_BYTES = 40;
  static final int UDP_BYTES = 8;

  /// Selects the low 32 bits of a long, which reads an int as unsigned.
  static final long INT_MASK = 0xffff_ffffL;

  /// The upper half of the lower 64 bits of an IPv4-mapped address.
  static final long IPV4_MAPPED_PREFIX = 0xffffL << 32;

  private Wire() {}
}
