package org.vexor.masque.http3;

import io.netty.handler.codec.quic.QuicStreamChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import org.vexor.quic.QuicConnection;

/// Closes the channels of finished streams once QUIC has collected them. Netty does not always
/// notice, and would keep them for the life of the connection. Confined to its event loop.
final class DoneStreams {
  /// More than one per new stream, so that the queue shrinks.
  private static final int LOOKS = 3;

  private final QuicConnection quic;
  private final Queue<QuicStreamChannel> waiting = new ArrayDeque<>();

  DoneStreams(QuicConnection quic) {
    this.quic = quic;
  }

  /// Adds a stream that is closed in both directions.
  void add(QuicStreamChannel done) {
    if (!quic.closeForgotten(done)) {
      waiting.add(done);
    }
  }

  /// Checks a few queued streams; called for each new stream.
  void look() {
    for (int left = Math.min(LOOKS, waiting.size()); left > 0; left--) {
      add(waiting.remove());
    }
  }
}
