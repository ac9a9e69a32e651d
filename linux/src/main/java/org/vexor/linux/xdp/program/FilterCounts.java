package org.vexor.linux.xdp.program;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// The XDP program's counters for datagrams to open endpoints.
///
/// @param taken redirected to an AF_XDP socket, or passed to the kernel if the queue had none
/// @param unfinished passed to the kernel because of a partial checksum (CHECKSUM_PARTIAL)
/// @param refused dropped because the sender is not on the allowlist
public record FilterCounts(long taken, long unfinished, long refused) {
  /// Whole cache lines per queue, since each is served by its own CPU.
  static final int BYTES = 128;

  static final int TAKEN = 0;
  static final int UNFINISHED = 8;
  static final int REFUSED = 16;
  static final int TOO_SHORT = 24;
  static final int WRONG_VERSION = 32;
  static final int NO_CREDIT = 40;

  /// Written by [RedirectCredit]: the value of `taken` at which redirecting stops, plus one. 0
  /// means unlimited.
  static final int LIMIT = 48;

  /// Packets that were passed to the kernel for lack of credit.
  static final int OVERFLOW = 56;

  /// Written by [RedirectCredit]: the value of [#OVERFLOW] from which such packets are dropped.
  static final int OVERFLOW_LIMIT = 64;

  /// All counters zero.
  public static final FilterCounts NONE = new FilterCounts(0, 0, 0);

  static FilterCounts of(byte[] value) {
    ByteBuffer counts = ByteBuffer.wrap(value).order(ByteOrder.nativeOrder());
    return new FilterCounts(
        counts.getLong(TAKEN), counts.getLong(UNFINISHED), counts.getLong(REFUSED));
  }

  /// Returns the sum of these counters and `other`.
  public FilterCounts plus(FilterCounts other) {
    return new FilterCounts(
        taken + other.taken, unfinished + other.unfinished, refused + other.refused);
  }
}
