package org.vexor.packet.batch;

import org.vexor.linux.socket.ReceiveBatch;

/// Iterates over the datagrams of a [ReceiveBatch], which holds the messages of one recvmmsg call.
/// A message is normally one datagram. With generic receive offload (UDP_GRO), a message can hold
/// several datagrams, called segments. They have equal length, except that the last may be shorter.
final class SegmentCursor {
  private ReceiveBatch batch;
  private boolean isGroBatch;
  private int messageCount;

  /// The index of the message that holds the current datagram, or -1 before the first call of
  /// [#next].
  private int message = -1;

  /// The length of the current message.
  private int messageBytes;

  /// The length of each datagram of the current message, except that the last may be shorter.
  private int segmentBytes;

  /// The offset of the current datagram within its message.
  private int offsetInMessage;

  /// The length of the current datagram.
  private int length;

  /// Creates a cursor that has no datagrams until [#reset] is called.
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
    isGroBatch = gro;
    message = -1;
    messageBytes = 0;
    offsetInMessage = 0;
    length = 0;
  }

  boolean hasNext() {
    return offsetInMessage + length < messageBytes || message + 1 < messageCount;
  }

  /// Advances to the next datagram. [#hasNext] must be true.
  void next() {
    offsetInMessage += length;
    if (offsetInMessage == messageBytes) {
      message++;
      offsetInMessage = 0;
      messageBytes = batch.length(message);
      // A segment size of 0 means that the message is a single datagram.
      int groSegmentBytes = isGroBatch ? batch.segmentBytes(message) : 0;
      segmentBytes = groSegmentBytes == 0 ? messageBytes : groSegmentBytes;
    }
    length = Math.min(segmentBytes, messageBytes - offsetInMessage);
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

  /// Returns whether the batch came from a socket with UDP_GRO.
  boolean isGroBatch() {
    return isGroBatch;
  }

  /// Returns the index of the message that holds the current datagram.
  int message() {
    return message;
  }

  /// Returns the offset of the current datagram in the batch's payload memory.
  long offset() {
    return batch.offset(message) + offsetInMessage;
  }

  /// Returns the length of the current datagram in bytes.
  int length() {
    return length;
  }
}
