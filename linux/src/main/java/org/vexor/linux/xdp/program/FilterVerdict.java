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

/// The end of [FilterProgram]: what becomes of a datagram to something open.
///
/// ```
/// checksum unfinished? -- yes, if wanted --> PASS
/// port restricted, and the sender not allowed? -- yes --> DROP
/// only shreds wanted, and too short or of another version? -- yes --> DROP
/// credit of the queue used up? -- yes --> DROP
/// XSKMAP[rx queue], PASS when empty
/// ```
///
/// An unfinished checksum (CHECKSUM_PARTIAL) is what a program of the same host sent, or a virtual
/// machine of it. Such a datagram may be several: the kernel cuts them apart (UDP_SEGMENT) after it
/// has run programs in generic mode, and nothing in the packet tells.
final class FilterVerdict {
  private static final int XDP_DROP = 1;
  private static final int REDIRECT_MAP = 51;

  /// The whole key in `allowed`: 32 bits of port, 128 of address.
  private static final int ALLOWED_BITS = 160;

  // On the stack, below the keys of FilterProgram. Write whole slots: without CAP_PERFMON, Linux
  // 6.1 rejects a partial write to a slot that holds a spilled register.
  private static final int COUNT_KEY = -40;
  private static final int CHECKSUM = -48;
  private static final int ALLOWED_KEY = CHECKSUM - FilterMaps.ALLOWED_KEY_BYTES;

  /// Where the sender's address is put.
  static final int SOURCE = ALLOWED_KEY + 8;

  /// Where the value of the port is put.
  static final int OPENNESS = ALLOWED_KEY - 8;

  /// The payload's shred version, [#SHORT] or [#UNREADABLE].
  private static final int VERSION = OPENNESS - 8;

  private static final int SHORT = 1 << 16;
  private static final int UNREADABLE = 2 << 16;

  // Counted from the UDP header. Constants, because without CAP_PERFMON the verifier rejects
  // variable packet offsets.
  private static final int MIN_SHRED_LENGTH = 8 + 1203;
  private static final int VERSION_OFFSET = 8 + 77;

  /// The protocol's number, and a length, as words that a little-endian load has read.
  private static final int PROTOCOL = 17 << 8;

  private FilterVerdict() {}

  /// Notes whether the checksum of a datagram is the sum of its pseudo header alone, as the kernel
  /// leaves it for a device to finish. Of finished ones so is one in 65536, which loses nothing.
  ///
  /// @param udp where its header is, from r2 on; r0 holds the sum of its addresses
  static void noteChecksum(Assembler a, int udp, String label) {
    a.load16(R4, R2, udp + 4).plus(R0, R4).plus(R0, PROTOCOL);
    for (int fold = 0; fold < 3; fold++) {
      a.move(R4, R0).shiftRight(R4, 16).and(R0, 0xffff).plus(R0, R4);
    }
    a.load16(R4, R2, udp + 6)
        .move(R9, 0)
        .jumpIfNotEqual(R0, R4, label)
        .move(R9, 1)
        .label(label)
        .store64(R10, CHECKSUM, R9);
  }

  /// Saves the shred version while the packet pointer is at hand. Overwrites r4 and r9.
  static void noteShredVersion(Assembler a, int udp, String label) {
    a.load8(R4, R2, udp + 4).shiftLeft(R4, 8).load8(R9, R2, udp + 5).plus(R4, R9);
    a.move(R9, SHORT).jumpIfLess(R4, MIN_SHRED_LENGTH, label).move(R9, UNREADABLE);
    a.move(R4, R2).plus(R4, udp + VERSION_OFFSET + 2).jumpIfGreater(R4, R3, label);
    a.load16(R9, R2, udp + VERSION_OFFSET).label(label).store64(R10, VERSION, R9);
  }

  static void give(Assembler a, FilterMaps maps, boolean unfinished) {
    if (unfinished) {
      a.load64(R0, R10, CHECKSUM).jumpIfNotEqual(R0, 0, "unfinished");
    }
    a.load64(R0, R10, OPENNESS)
        .and(R0, 0xff)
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
        .move(R3, FilterProgram.XDP_PASS) // the answer for an empty slot; 0 would be ABORTED
        .call(REDIRECT_MAP)
        .exit();
    drop(a, maps, "refused", FilterCounts.REFUSED);
    drop(a, maps, "too short", FilterCounts.TOO_SHORT);
    drop(a, maps, "wrong version", FilterCounts.WRONG_VERSION);
    drop(a, maps, "no credit", FilterCounts.NO_CREDIT);
    if (unfinished) {
      a.label("unfinished");
      count(a, maps.counts(), FilterCounts.UNFINISHED);
    }
  }

  private static void checkShred(Assembler a) {
    a.load64(R0, R10, OPENNESS)
        .shiftRight(R0, 8)
        .jumpIfEqual(R0, 0, "wanted")
        .shiftRight(R0, 8)
        .load64(R1, R10, VERSION)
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
        .plus(R2, -1) // 0 becomes the largest unsigned value
        .jumpIfGreater(R1, R2, "no credit")
        .store64(R0, FilterCounts.TAKEN, R1);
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
