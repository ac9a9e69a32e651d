package org.vexor.linux.xdp.program;

import static org.vexor.linux.bpf.Register.R0;
import static org.vexor.linux.bpf.Register.R1;
import static org.vexor.linux.bpf.Register.R10;
import static org.vexor.linux.bpf.Register.R2;
import static org.vexor.linux.bpf.Register.R3;
import static org.vexor.linux.bpf.Register.R4;
import static org.vexor.linux.bpf.Register.R5;
import static org.vexor.linux.bpf.Register.R6;
import static org.vexor.linux.bpf.Register.R7;
import static org.vexor.linux.bpf.Register.R8;
import static org.vexor.linux.bpf.Register.R9;

import org.vexor.linux.bpf.Assembler;
import org.vexor.linux.bpf.BpfMap;

/// Generates the eBPF code of [XdpFilter]. It parses the headers and matches the destination;
/// anything that does not match gets XDP_PASS.
///
/// ```
/// Ethernet, at most one 802.1Q tag, fits in a UMEM frame
///   IPv4, unfragmented, or IPv6 without extension headers
///     UDP -> port is open -> (address, port, queue) is open -> FilterVerdict
/// ```
///
/// Registers: r6 is the context, r2 the packet cursor (advanced past optional headers, so that
/// offsets stay constant), r3 the end of the data and r5 scratch. r7 and r8 hold the destination
/// address, r9 the port and queue, and r0 the address sum for the checksum test. The lookup key is
/// on the stack at r10-24.
final class FilterProgram {
  static final int XDP_PASS = 2;

  static final int MAP_LOOKUP_ELEM = 1;

  // struct xdp_md.
  static final int MD_DATA = 0;
  static final int MD_DATA_END = 4;
  static final int MD_RX_QUEUE_INDEX = 16;

  // Network-order constants, as read by a little-endian load.
  private static final int ETH_P_IP = 0x0008;
  private static final int ETH_P_IPV6 = 0xdd86;
  private static final int ETH_P_8021Q = 0x0081;
  private static final int MORE_FRAGMENTS_OR_OFFSET = 0xff3f;
  private static final int V4_MAPPED = 0xffff; // between two zero bytes and the IPv4 address

  /// The range of the IPv4 header length, in 32-bit words.
  private static final int MIN_IHL = 5;

  private static final int MAX_IHL = 15;

  private static final int IPPROTO_UDP = 17;
  private static final int ETHERNET = 14;
  private static final int TAG = 4;

  /// The number of endpoint keys that are compared inline, without a hash lookup.
  static final int INLINE_KEY_COUNT = 8;

  static final int KEY_BYTES = 24;

  /// Offsets in the [FilterMaps#inlineKeys] value, which starts with the number of open endpoints.
  private static final int INLINE_MASK_OFFSET = 8;

  private static final int INLINE_KEYS_OFFSET = 16;
  static final int INLINE_VALUE_BYTES = INLINE_KEYS_OFFSET + KEY_BYTES * INLINE_KEY_COUNT;

  private static final int KEY = -KEY_BYTES;
  private static final int PORT_KEY = KEY - 8;

  private static final int ADDRESSES_V4 = ETHERNET + 12;
  private static final int ADDRESSES_V6 = ETHERNET + 8;

  private FilterProgram() {}

  /// @param maxFrameBytes longer frames are passed to the kernel
  /// @param passPartialChecksums whether datagrams with a partial checksum are passed to the kernel
  static byte[] assemble(FilterMaps maps, int maxFrameBytes, boolean passPartialChecksums) {
    Assembler a = new Assembler();
    ethernet(a, maxFrameBytes);
    int maxUdpBytes = maxFrameBytes - ETHERNET - TAG - 4 * MAX_IHL;
    ipv6(a, maxUdpBytes, passPartialChecksums);
    ipv4(a, maxUdpBytes, passPartialChecksums);
    matchPort(a, maps.ports());
    matchInline(a, maps.inlineKeys());
    matchHash(a, maps.open());
    a.label("ours");
    FilterVerdict.emit(a, maps, passPartialChecksums);
    a.label("pass").move(R0, XDP_PASS).exit();
    return a.assemble();
  }

  private static void ethernet(Assembler a, int maxFrameBytes) {
    a.move(R6, R1).load32(R2, R1, MD_DATA).load32(R3, R1, MD_DATA_END);
    a.move(R4, R2).plus(R4, maxFrameBytes).jumpIfGreater(R3, R4, "pass");
    checkBounds(a, ETHERNET)
        .load16(R5, R2, 12)
        .jumpIfEqual(R5, ETH_P_IP, "ipv4")
        .jumpIfEqual(R5, ETH_P_IPV6, "ipv6")
        .jumpIfNotEqual(R5, ETH_P_8021Q, "pass")
        .plus(R2, TAG);
    checkBounds(a, ETHERNET)
        .load16(R5, R2, 12)
        .jumpIfEqual(R5, ETH_P_IP, "ipv4")
        .jumpIfNotEqual(R5, ETH_P_IPV6, "pass");
  }

  /// Parses IPv6. Packets with extension headers are passed to the kernel.
  private static void ipv6(Assembler a, int maxUdpBytes, boolean passPartialChecksums) {
    a.label("ipv6");
    checkBounds(a, ETHERNET + 40 + 8)
        .load8(R5, R2, ETHERNET + 6)
        .jumpIfNotEqual(R5, IPPROTO_UDP, "pass")
        .load64(R7, R2, ETHERNET + 24)
        .load64(R8, R2, ETHERNET + 32)
        .load64(R0, R2, ADDRESSES_V6)
        .store64(R10, FilterVerdict.SOURCE, R0)
        .load64(R0, R2, ADDRESSES_V6 + 8)
        .store64(R10, FilterVerdict.SOURCE + 8, R0)
        .load16(R5, R2, ETHERNET + 40 + 2);
    FilterVerdict.checkLength(a, ETHERNET + 40, maxUdpBytes);
    FilterVerdict.saveShredVersion(a, ETHERNET + 40, "noted 6");
    if (passPartialChecksums) {
      sum(a, ADDRESSES_V6, 8);
      FilterVerdict.saveChecksumState(a, ETHERNET + 40, "whole 6");
    }
    a.jump("match");
  }

  /// Sums 32-bit words in host order. A ones' complement sum is independent of byte order (RFC
  /// 1071).
  private static void sum(Assembler a, int from, int words) {
    a.load32(R0, R2, from);
    for (int i = 1; i < words; i++) {
      a.load32(R4, R2, from + 4 * i).plus(R0, R4);
    }
  }

  private static void ipv4(Assembler a, int maxUdpBytes, boolean passPartialChecksums) {
    a.label("ipv4");
    checkBounds(a, ETHERNET + 20)
        .load8(R5, R2, ETHERNET + 9)
        .jumpIfNotEqual(R5, IPPROTO_UDP, "pass")
        .load16(R5, R2, ETHERNET + 6)
        .and(R5, MORE_FRAGMENTS_OR_OFFSET)
        .jumpIfNotEqual(R5, 0, "pass")
        .move(R7, 0)
        .load32(R8, R2, ETHERNET + 16)
        .shiftLeft(R8, 32)
        .move(R4, V4_MAPPED)
        .shiftLeft(R4, 16)
        .plus(R8, R4)
        .store64(R10, FilterVerdict.SOURCE, 0)
        .load32(R0, R2, ADDRESSES_V4)
        .shiftLeft(R0, 32)
        .plus(R0, R4)
        .store64(R10, FilterVerdict.SOURCE + 8, R0);
    if (passPartialChecksums) {
      sum(a, ADDRESSES_V4, 2);
    }
    a.load8(R5, R2, ETHERNET)
        .move(R4, R5)
        .and(R4, 0xf0)
        .jumpIfNotEqual(R4, 0x40, "pass")
        .and(R5, 0x0f)
        .jumpIfLess(R5, MIN_IHL, "pass")
        .plus(R2, 4 * MIN_IHL);
    // Not r2 += 4 * r5: without CAP_PERFMON, Spectre mitigation allows only constant offsets.
    for (int words = MIN_IHL; words < MAX_IHL; words++) {
      a.jumpIfEqual(R5, words, "udp").plus(R2, 4);
    }
    a.label("udp");
    checkBounds(a, ETHERNET + 8).load16(R5, R2, ETHERNET + 2);
    FilterVerdict.checkLength(a, ETHERNET, maxUdpBytes);
    FilterVerdict.saveShredVersion(a, ETHERNET, "noted 4");
    if (passPartialChecksums) {
      FilterVerdict.saveChecksumState(a, ETHERNET, "whole 4");
    }
  }

  /// Checks the port first: the array lookup is inlined, and rejects most of a host's packets.
  private static void matchPort(Assembler a, BpfMap ports) {
    a.label("match")
        .load32(R9, R6, MD_RX_QUEUE_INDEX)
        .shiftLeft(R9, 32)
        .plus(R9, R5)
        .store32(R10, PORT_KEY, R5)
        .move(R2, R10)
        .plus(R2, PORT_KEY)
        .loadMap(R1, ports)
        .call(MAP_LOOKUP_ELEM)
        .jumpIfEqual(R0, 0, "pass")
        .load32(R0, R0, 0)
        .jumpIfEqual(R0, 0, "pass")
        .store64(R10, FilterVerdict.PORT_CONFIG, R0);
  }

  /// Compares the first endpoint keys inline. A hash lookup took 25 of the program's 63 ns in a
  /// test run, and few applications open more endpoints than this.
  private static void matchInline(Assembler a, BpfMap inlineKeys) {
    a.loadFirstValue(R1, inlineKeys)
        .load64(R3, R1, 0)
        .load64(R4, R1, INLINE_MASK_OFFSET)
        .and(R9, R4);
    for (int i = 0; i < INLINE_KEY_COUNT; i++) {
      int key = INLINE_KEYS_OFFSET + KEY_BYTES * i;
      String other = "other than " + i;
      a.jumpIfLess(R3, i + 1, "pass")
          .load64(R4, R1, key + 16)
          .jumpIfNotEqual(R4, R9, other)
          .load64(R4, R1, key + 8)
          .jumpIfNotEqual(R4, R8, other)
          .load64(R4, R1, key)
          .jumpIfEqual(R4, R7, "ours")
          .label(other);
    }
    a.jumpIfLess(R3, INLINE_KEY_COUNT + 1, "pass");
  }

  private static void matchHash(Assembler a, BpfMap open) {
    a.store64(R10, KEY, R7)
        .store64(R10, KEY + 8, R8)
        .store64(R10, KEY + 16, R9)
        .move(R2, R10)
        .plus(R2, KEY)
        .loadMap(R1, open)
        .call(MAP_LOOKUP_ELEM)
        .jumpIfEqual(R0, 0, "pass");
  }

  /// Emits the bounds check that lets the verifier accept reading `bytes` from r2.
  private static Assembler checkBounds(Assembler a, int bytes) {
    return a.move(R4, R2).plus(R4, bytes).jumpIfGreater(R4, R3, "pass");
  }
}
