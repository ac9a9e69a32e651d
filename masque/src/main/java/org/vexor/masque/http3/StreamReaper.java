package org.vexor.masque.http3;

import io.netty.handler.codec.quic.QuicStreamChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import org.vexor.quic.QuicConnection;

/// Closes the Netty channels of finished QUIC streams. A channel is closed only after quiche, the
/// native QUIC library under Netty, has freed the stream's state. Netty does not always notice that
/// the state was freed, and would then keep the channel for the life of the connection. Confined to
/// the connection's event loop.
final class StreamReaper {
  /// The maximum number of queued streams that one call of [#reap] checks. It is greater than one,
  /// so that streams can leave the queue faster than new streams are opened.
  private static final int MAX_CHECKS_PER_REAP = 3;

  private final QuicConnection quic;
  private final Queue<QuicStreamChannel> pendingStreams = new ArrayDeque<>();

  StreamReaper(QuicConnection quic) {
    this.quic = quic;
  }

  /// Closes the channel of a stream that has finished in both directions, or queues it if quiche
  /// still holds the stream's state.
  void add(QuicStreamChannel finishedStream) {
    if (!quic.closeIfFreed(finishedStream)) {
      pendingStreams.add(finishedStream);
    }
  }

  /// Tries again to close a few of the queued streams. Called whenever a new stream opens.
  void reap() {
    for (int remainingChecks = Math.min(MAX_CHECKS_PER_REAP, pendingStreams.size());
        remainingChecks > 0;
        remainingChecks--) {
      add(pendingStreams.remove());
    }
  }
}
