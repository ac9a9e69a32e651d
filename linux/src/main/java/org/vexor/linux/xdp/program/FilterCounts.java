package org.vexor.linux.xdp.program;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// What the program did with datagrams to what is open.
///
/// @param taken given to AF_XDP sockets, or to the kernel where there was none
/// @param unfinished left to the kernel since their checksum was unfinished
/// @param refused dropped since their sender is not allowed
public record FilterCounts(long taken, long unfinished, long refused) {
  /// A cache line for each queue, as each is served by a processor of its own.
  static final int BYTES = 64;

  static final int TAKEN = 0;
  static final int UNFINISHED = 8;
  static final int REFUSED = 16;
  static final int TOO_SHORT = 24;
  static final int WRONG_VERSION = 32;
  static final int NO_CREDIT = 40;

  /// Written by [RedirectCredit]: the value of `taken` at which redirecting stops, plus one. 0
  /// means unlimited.
  static final int LIMIT = 48;

  /// Of a program that saw nothing.
  public static final FilterCounts NONE = new FilterCounts(0, 0, 0);

  static FilterCounts of(byte[] value) {
    ByteBuffer counts = ByteBuffer.wrap(value).order(ByteOrder.nativeOrder());
    return new FilterCounts(
        counts.getLong(TAKEN), counts.getLong(UNFINISHED), counts.getLong(REFUSED));
  }

  /// The sum of both.
  public FilterCounts plus(FilterCounts other) {
    return new FilterCounts(
        taken + other.taken, unfinished + other.unfinished, refused + other.refused);
  }
}
