package org.vexor.packet.batch;

import org.vexor.linux.socket.ReceiveBatch;

/// Iterates over the datagrams of a [ReceiveBatch]. With UDP_GRO, one message of the batch holds
/// several datagrams of equal length, of which the last may be shorter.
final class SegmentCursor {
  private ReceiveBatch batch;
  private boolean isCoalesced;
  private int messageCount;

  /// The message of the current datagram, or -1 before the first call of [#next].
  private int message = -1;

  private int messageBytes;
  private int segmentBytes;

  /// The start of the current datagram within its message.
  private int start;

  private int length;

  /// Creates a cursor without datagrams.
  SegmentCursor(ReceiveBatch batch) {
    this.batch = batch;
  }

  /// Moves to the position before the first datagram of `received`.
  ///
  /// @param count the number of messages that were received
  /// @param gro whether they came from a socket with UDP_GRO
  void reset(ReceiveBatch received, int count, boolean gro) {
    batch = received;
    messageCount = count;
    isCoalesced = gro;
    message = -1;
    messageBytes = 0;
    start = 0;
    length = 0;
  }

  boolean hasNext() {
    return start + length < messageBytes || message + 1 < messageCount;
  }

  /// Advances to the next datagram. [#hasNext] must be true.
  void next() {
    start += length;
    if (start == messageBytes) {
      message++;
      start = 0;
      messageBytes = batch.length(message);
      int groBytes = isCoalesced ? batch.segmentBytes(message) : 0;
      segmentBytes = groBytes == 0 ? messageBytes : groBytes;
    }
    length = Math.min(segmentBytes, messageBytes - start);
  }

  /// Skips the remaining datagrams, and returns their number.
  int skipRemaining() {
    int skipped = 0;
    while (hasNext()) {
      next();
      skipped++;
    }
    return skipped;
  }

  ReceiveBatch batch() {
    return batch;
  }

  boolean isCoalesced() {
    return isCoalesced;
  }

  /// The index of the message that holds the current datagram.
  int message() {
    return message;
  }

  /// The offset of the current datagram in the batch's payload.
  long offset() {
    return batch.offset(message) + start;
  }

  /// The length of the current datagram.
  int length() {
    return length;
  }
}
