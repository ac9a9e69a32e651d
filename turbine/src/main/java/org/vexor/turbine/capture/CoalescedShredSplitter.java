package org.vexor.turbine.capture;

import java.util.Arrays;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Splits coalesced datagrams into shreds and passes them to another sink. With UDP GSO or GRO, a
/// capture shows one large datagram that holds many shreds. All have the same length, except that
/// the last one may be shorter.
final class CoalescedShredSplitter implements DatagramSink {
  /// The largest datagram that a cluster sends. Anything longer was coalesced.
  private static final int MAX_DATAGRAM_BYTES = 1232;

  private final DatagramSink sink;
  private final ShredView view = new ShredView();

  CoalescedShredSplitter(DatagramSink sink) {
    this.sink = sink;
  }

  @Override
  public void captured(long sinceEpochNs) {
    sink.captured(sinceEpochNs);
  }

  @Override
  public void datagram(byte[] bytes) {
    int length = bytes.length > MAX_DATAGRAM_BYTES ? segmentBytes(bytes) : bytes.length;
    if (length >= bytes.length) {
      sink.datagram(bytes);
      return;
    }
    for (int offset = 0; offset < bytes.length; offset += length) {
      sink.datagram(Arrays.copyOfRange(bytes, offset, Math.min(bytes.length, offset + length)));
    }
  }

  /// Returns the smallest offset at which a second shred of the same slot begins, or the total
  /// length if no second shred is found.
  private int segmentBytes(byte[] bytes) {
    if (view.parse(bytes, 0, MAX_DATAGRAM_BYTES) != ShredRefusal.NONE) {
      return bytes.length;
    }
    long slot = view.slot();
    for (int length = view.length(); length <= MAX_DATAGRAM_BYTES; length++) {
      int end = Math.min(bytes.length, 2 * length);
      if (view.parse(bytes, length, end - length) == ShredRefusal.NONE && view.slot() == slot) {
        return length;
      }
    }
    return bytes.length;
  }
}
