package org.vexor.quic.message;

import io.netty.handler.codec.quic.QuicChannel;
import org.vexor.quic.quiche.QuicheCalls;
import org.vexor.quic.quiche.Scratch;

/// Sends a keep-alive in the form of a unidirectional stream that is reset without carrying data.
/// Netty cannot send a PING frame, and RESET_STREAM is the smallest ack-eliciting frame that is
/// available.
public final class AbandonedStream {
  private static final int NO_ERROR = 0;

  private AbandonedStream() {}

  /// Opens and resets a stream, if the peer's limit allows one. Event loop only.
  public static void send(QuicChannel channel) {
    Object quicheConnection = QuicheCalls.connection(channel);
    long address = QuicheCalls.address(quicheConnection);
    if (address == -1 || QuicheCalls.streamsLeft(address) <= 0) {
      return;
    }
    long stream = QuicheCalls.nextStream(channel);
    // An empty write opens the stream, so that it can be reset.
    int _ = QuicheCalls.send(address, stream, Scratch.ofThread().address(), 0, false);
    int _ = QuicheCalls.shutdown(address, stream, QuicheCalls.SHUTDOWN_WRITE, NO_ERROR);
    QuicheCalls.sendAndFlush(channel);
  }
}
