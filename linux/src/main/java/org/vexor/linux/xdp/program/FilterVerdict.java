package org.vexor.linux.xdp.program;

import static org.vexor.linux.bpf.Register.R0;
import static org.vexor.linux.bpf.Register.R1;
import static org.vexor.linux.bpf.Register.R10;
import static org.vexor.linux.bpf.Register.R2;
import static org.vexor.linux.bpf.Register.R3;
import static org.vexor.linux.bpf.Register.R4;
import static org.vexor.linux.bpf.Register.R6;
import static org.vexor.linux.bpf.Register.R9;

import org.vexor.linux.bpf.Assembler;
import org.vexor.linux.bpf.BpfMap;

/// Generates the last part of [FilterProgram], which decides the action for a datagram to an open
/// endpoint.
///
/// ```
/// partial checksum, in generic mode        -> PASS
/// sender not on the port's allowlist       -> DROP
/// shred check: too short or wrong version  -> DROP
/// queue has no redirect credit             -> PASS up to a limit, then DROP
/// otherwise                                -> XSKMAP[rx queue], or PASS if empty
/// ```
///
/// A partial checksum (CHECKSUM_PARTIAL) marks a packet from this host or one of its virtual
/// machines. It may be a GSO batch, which the kernel segments only after generic XDP has run, and
/// nothing else in the packet reveals that.
final class FilterVerdict {
  private static final int XDP_DROP = 1;
  private static final int XDP_REDIRECT = 4;
  private static final int KTIME_GET_NS = 5;
  private static final int REDIRECT_MAP = 51;

  /// The full length of an `allowed` key: 32 bits of port and 128 of address.
  private static final int ALLOWED_BITS = 160;

  // Stack offsets, below the keys of FilterProgram. Write whole slots: without CAP_PERFMON, Linux
  // 6.1 rejects a partial write to a slot that holds a spilled register.
  private static final int COUNT_KEY = -40;
  private static final int IS_PARTIAL_CHECKSUM = -48;
  private static final int ALLOWED_KEY = IS_PARTIAL_CHECKSUM - FilterMaps.ALLOWED_KEY_BYTES;

  /// The stack offset of the source address.
  static final int SOURCE = ALLOWED_KEY + 8;

  /// The stack offset of the port's value from the `ports` map.
  static final int PORT_CONFIG = ALLOWED_KEY - 8;

  /// The stack offset of the payload's shred version, or of [#SHORT] or [#UNREADABLE].
  private static final int SHRED_VERSION = PORT_CONFIG - 8;

  private static final int SHORT = 1 << 16;
  private static final int UNREADABLE = 2 << 16;

  // Counted from the UDP header. Constants, because without CAP_PERFMON the verifier rejects
  // variable packet offsets.
  private static final int MIN_SHRED_LENGTH = 8 + 1203;
  private static final int VERSION_OFFSET = 8 + 77;

  /// IPPROTO_UDP as a pseudo-header word, as read by a little-endian load.
  private static final int PSEUDO_HEADER_PROTOCOL = 17 << 8;

  private FilterVerdict() {}

  /// Saves whether the UDP checksum is just the pseudo-header sum, as the kernel leaves it for
  /// offloading. One in 65536 complete checksums also matches; such a datagram merely takes the
  /// kernel path.
  ///
  /// @param udp the offset of the UDP header from r2; r0 holds the sum of the addresses
  static void saveChecksumState(Assembler a, int udp, String label) {
    a.load16(R4, R2, udp + 4).plus(R0, R4).plus(R0, PSEUDO_HEADER_PROTOCOL);
    for (int fold = 0; fold < 3; fold++) {
      a.move(R4, R0).shiftRight(R4, 16).and(R0, 0xffff).plus(R0, R4);
    }
    a.load16(R4, R2, udp + 6)
        .move(R9, 0)
        .jumpIfNotEqual(R0, R4, label)
        .move(R9, 1)
        .label(label)
        .store64(R10, IS_PARTIAL_CHECKSUM, R9);
  }

  /// Passes a datagram that may not fit in a frame, and otherwise leaves its UDP length in r4. The
  /// packet's own bounds cover only the first buffer of a jumbo frame. Overwrites r9.
  static void checkLength(Assembler a, int udp, int maxUdpBytes) {
    a.load8(R4, R2, udp + 4).shiftLeft(R4, 8).load8(R9, R2, udp + 5).plus(R4, R9);
    a.move(R9, maxUdpBytes).jumpIfGreater(R4, R9, "pass");
  }

  /// Saves the shred version, directly after [#checkLength]. Overwrites r4 and r9.
  static void saveShredVersion(Assembler a, int udp, String label) {
    a.move(R9, SHORT).jumpIfLess(R4, MIN_SHRED_LENGTH, label).move(R9, UNREADABLE);
    a.move(R4, R2).plus(R4, udp + VERSION_OFFSET + 2).jumpIfGreater(R4, R3, label);
    a.load16(R9, R2, udp + VERSION_OFFSET).label(label).store64(R10, SHRED_VERSION, R9);
  }

  static void emit(Assembler a, FilterMaps maps, boolean passPartialChecksums) {
    if (passPartialChecksums) {
      a.load64(R0, R10, IS_PARTIAL_CHECKSUM).jumpIfNotEqual(R0, 0, "unfinished");
    }
    a.load64(R0, R10, PORT_CONFIG)
        .and(R0, FilterMaps.OPEN | FilterMaps.RESTRICTED)
        .jumpIfEqual(R0, FilterMaps.OPEN, "allowed")
        .shiftLeft(R9, 32) // keeps the port, drops the queue
        .plus(R9, ALLOWED_BITS)
        .store64(R10, ALLOWED_KEY, R9);
    lookup(a, maps.allowed(), ALLOWED_KEY);
    a.jumpIfEqual(R0, 0, "refused").label("allowed");
    checkShred(a);
    takeCredit(a, maps.counts());
    a.load32(R2, R6, FilterProgram.MD_RX_QUEUE_INDEX)
        .loadMap(R1, maps.sockets())
        .move(
            R3,
            FilterProgram.XDP_PASS) // the action for an empty XSKMAP entry; 0 would be XDP_ABORTED
        .call(REDIRECT_MAP);
    writeTimestamp(a);
    a.exit();
    drop(a, maps, "refused", FilterCounts.REFUSED);
    drop(a, maps, "too short", FilterCounts.TOO_SHORT);
    drop(a, maps, "wrong version", FilterCounts.WRONG_VERSION);
    passOverflow(a);
    drop(a, maps, "no credit", FilterCounts.NO_CREDIT);
    if (passPartialChecksums) {
      a.label("unfinished");
      count(a, maps.counts(), FilterCounts.UNFINISHED);
    }
  }

  /// Writes the time over the MAC addresses of a redirected frame, which AF_XDP does not need. XDP
  /// metadata would need the driver's support. Keeps the action in r0.
  private static void writeTimestamp(Assembler a) {
    a.load64(R1, R10, PORT_CONFIG)
        .and(R1, FilterMaps.TIMESTAMPED)
        .jumpIfEqual(R1, 0, "done")
        .jumpIfNotEqual(R0, XDP_REDIRECT, "done")
        .call(KTIME_GET_NS)
        .move(R1, R0)
        .move(R0, XDP_REDIRECT)
        .load32(R2, R6, FilterProgram.MD_DATA)
        .load32(R3, R6, FilterProgram.MD_DATA_END)
        .move(R4, R2)
        .plus(R4, Long.BYTES)
        .jumpIfGreater(R4, R3, "done")
        .store64(R2, 0, R1)
        .label("done");
  }

  private static void checkShred(Assembler a) {
    a.load64(R0, R10, PORT_CONFIG)
        .shiftRight(R0, 8)
        .jumpIfEqual(R0, 0, "wanted")
        .shiftRight(R0, 8)
        .load64(R1, R10, SHRED_VERSION)
        .jumpIfEqual(R1, SHORT, "too short")
        .jumpIfEqual(R1, UNREADABLE, "wanted")
        .jumpIfNotEqual(R1, R0, "wrong version")
        .label("wanted");
  }

  private static void takeCredit(Assembler a, BpfMap counts) {
    a.load32(R1, R6, FilterProgram.MD_RX_QUEUE_INDEX).store64(R10, COUNT_KEY, R1);
    lookup(a, counts, COUNT_KEY);
    a.jumpIfEqual(R0, 0, "pass")
        .load64(R1, R0, FilterCounts.TAKEN)
        .plus(R1, 1)
        .load64(R2, R0, FilterCounts.LIMIT)
        .plus(R2, -1) // a limit of 0 wraps to unlimited
        .jumpIfGreater(R1, R2, "overflow")
        .store64(R0, FilterCounts.TAKEN, R1);
  }

  /// Expects the queue's counters in r0.
  private static void passOverflow(Assembler a) {
    a.label("overflow")
        .load64(R1, R0, FilterCounts.OVERFLOW)
        .plus(R1, 1)
        .load64(R2, R0, FilterCounts.OVERFLOW_LIMIT)
        .jumpIfGreater(R1, R2, "no credit")
        .store64(R0, FilterCounts.OVERFLOW, R1)
        .move(R0, FilterProgram.XDP_PASS)
        .exit();
  }

  private static void drop(Assembler a, FilterMaps maps, String label, int counter) {
    count(a.label(label), maps.counts(), counter);
    a.move(R0, XDP_DROP).exit();
  }

  private static void count(Assembler a, BpfMap counts, int field) {
    String done = "counted " + field;
    a.load32(R1, R6, FilterProgram.MD_RX_QUEUE_INDEX).store64(R10, COUNT_KEY, R1);
    lookup(a, counts, COUNT_KEY);
    a.jumpIfEqual(R0, 0, done).load64(R1, R0, field).plus(R1, 1).store64(R0, field, R1).label(done);
  }

  private static void lookup(Assembler a, BpfMap map, int key) {
    a.move(R2, R10).plus(R2, key).loadMap(R1, map).call(FilterProgram.MAP_LOOKUP_ELEM);
  }
}
