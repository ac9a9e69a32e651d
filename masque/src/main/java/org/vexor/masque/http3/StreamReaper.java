package org.vexor.masque.http3;

import io.netty.handler.codec.quic.QuicStreamChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import org.vexor.quic.QuicConnection;

/// Closes the channels of finished streams once quiche has freed their state. Netty does not always
/// notice that, and would keep the channels for the life of the connection. Confined to its event
/// loop.
final class StreamReaper {
  /// More than one per new stream, so that the queue shrinks.
  private static final int CHECKS_PER_STREAM = 3;

  private final QuicConnection quic;
  private final Queue<QuicStreamChannel> waiting = new ArrayDeque<>();

  StreamReaper(QuicConnection quic) {
    this.quic = quic;
  }

  /// Adds a stream that is closed in both directions.
  void add(QuicStreamChannel done) {
    if (!quic.closeForgotten(done)) {
      waiting.add(done);
    }
  }

  /// Checks a few queued streams; called for each new stream.
  void reap() {
    for (int left = Math.min(CHECKS_PER_STREAM, waiting.size()); left > 0; left--) {
      add(waiting.remove());
    }
  }
}
