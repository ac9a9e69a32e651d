package org.vexor.quic;

import io.netty.handler.codec.quic.QuicChannel;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.vexor.quic.quiche.QuicheCalls;

/// Pads the congestion window when too little of it is left for a datagram, with stream data that
/// an HTTP/3 peer discards. After congestion, quiche's BBR raises its limit only while the window
/// is full to the last byte, so a sender of datagrams alone would stay slow. Event loop only.
final class WindowFiller {
  /// The datagrams between two packets of padding. More padding halves goodput at a bottleneck.
  private static final int INTERVAL_DATAGRAMS = 16;

  private static final int NO_STREAM = -1;

  private static final int MAX_BYTES = 1_500;

  /// A reserved stream type of HTTP/3 (RFC 9114 §6.2.3), repeated so that any part is valid.
  private static final MemorySegment DATA = Arena.global().allocate(MAX_BYTES).fill((byte) 0x21);

  private final QuicChannel channel;
  private long stream = NO_STREAM;
  private long dueDatagrams;

  WindowFiller(QuicChannel channel) {
    this.channel = channel;
  }

  /// Called when a datagram of this length waits for the window.
  ///
  /// @param connection the native address
  /// @param sentDatagrams the connection's total
  /// @return whether there is data to send
  boolean fill(long connection, int length, long sentDatagrams) {
    if (sentDatagrams < dueDatagrams
        || (stream == NO_STREAM && QuicheCalls.streamsLeft(connection) <= 0)) {
      return false;
    }
    dueDatagrams = sentDatagrams + INTERVAL_DATAGRAMS;
    stream = stream == NO_STREAM ? QuicheCalls.nextStream(channel) : stream;
    int result =
        QuicheCalls.send(connection, stream, DATA.address(), Math.min(length, MAX_BYTES), false);
    if (result < QuicheCalls.DONE) {
      stream = NO_STREAM; // The peer may stop a stream that it does not know.
    }
    return result > 0;
  }
}
