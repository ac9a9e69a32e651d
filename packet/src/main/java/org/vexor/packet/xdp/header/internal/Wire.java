package org.vexor.packet.xdp.header.internal;

import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/// Constants of the Ethernet, IP and UDP headers, and big-endian value layouts for reading and
/// writing them.
public final class Wire {
  public static final ValueLayout.OfShort SHORT =
      ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
  public static final ValueLayout.OfInt INT =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
  public static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

  // EtherType values and the IP protocol number of UDP, with their names in Linux.
  public static final int ETH_P_IP = 0x0800;
  public static final int ETH_P_IPV6 = 0x86dd;
  public static final int ETH_P_8021Q = 0x8100;
  public static final int IPPROTO_UDP = 17;

  // Header sizes, without IP options or extension headers.
  public static final int ETHERNET_BYTES = 14;
  public static final int VLAN_TAG_BYTES = 4;
  public static final int IPV4_BYTES = 20;
  public static final int IPV6_BYTES = 40;
  public static final int UDP_BYTES = 8;

  /// Selects the low 32 bits of a long, which reads an int as unsigned.
  public static final long INT_MASK = 0xffff_ffffL;

  /// The upper half of the lower 64 bits of an IPv4-mapped address.
  public static final long IPV4_MAPPED_PREFIX = 0xffffL << 32;

  private Wire() {}
}
