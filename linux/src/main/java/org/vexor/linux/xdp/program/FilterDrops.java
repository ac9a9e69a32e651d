package org.vexor.linux.xdp.program;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Datagrams to open ports that the XDP program dropped.
///
/// @param notAllowed the sender is not on the port's allowlist
/// @param tooShort shorter than a shred, see [XdpFilter#requireShreds]
/// @param wrongVersion another shred version
/// @param noCredit the queue's [RedirectCredit] was used up
public record FilterDrops(long notAllowed, long tooShort, long wrongVersion, long noCredit) {
  /// No drops.
  public static final FilterDrops NONE = new FilterDrops(0, 0, 0, 0);

  static FilterDrops of(byte[] value) {
    ByteBuffer counts = ByteBuffer.wrap(value).order(ByteOrder.nativeOrder());
    return new FilterDrops(
        counts.getLong(FilterCounts.REFUSED),
        counts.getLong(FilterCounts.TOO_SHORT),
        counts.getLong(FilterCounts.WRONG_VERSION),
        counts.getLong(FilterCounts.NO_CREDIT));
  }

  /// The sum of both.
  public FilterDrops plus(FilterDrops other) {
    return new FilterDrops(
        notAllowed + other.notAllowed,
        tooShort + other.tooShort,
        wrongVersion + other.wrongVersion,
        noCredit + other.noCredit);
  }

  /// The increase since an earlier reading.
  public FilterDrops minus(FilterDrops other) {
    return new FilterDrops(
        notAllowed - other.notAllowed,
        tooShort - other.tooShort,
        wrongVersion - other.wrongVersion,
        noCredit - other.noCredit);
  }
}
