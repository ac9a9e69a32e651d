package org.vexor.quic;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.vexor.quic.direct.DirectConnection;
import org.vexor.quic.quiche.CodecCalls;
import org.vexor.quic.quiche.QuicheCalls;

/// Opens a connection's streams, and closes the channels of those that quiche has freed. Event loop
/// only.
final class ConnectionStreams {
  private final QuicConnection connection;
  private final QuicChannel channel;

  ConnectionStreams(QuicConnection connection, QuicChannel channel) {
    this.connection = connection;
    this.channel = channel;
  }

  /// Whether the peer's stream limit allows another stream. This is checked first because Netty
  /// consumes a stream ID even when the limit is reached, and the peer treats each skipped ID as a
  /// stream that stays open (RFC 9000 §2.1, §3.2).
  boolean mayOpen(StreamKind kind) {
    DirectConnection direct = channel.attr(DirectConnection.KEY).get();
    if (direct == null) {
      // During 0-RTT, Netty applies the limits of the resumed session.
      return channel.isOpen();
    }
    long address = direct.address();
    return address != -1
        && (kind == StreamKind.BIDIRECTIONAL
                ? QuicheCalls.bidirectionalStreamsLeft(address)
                : QuicheCalls.streamsLeft(address))
            > 0;
  }

  void open(StreamKind kind, StreamReceiver receiver, CompletableFuture<QuicStream> result) {
    if (!mayOpen(kind)) {
      result.completeExceptionally(
          new IOException(
              channel.isOpen()
                  ? "the peer's stream limit is reached"
                  : "the connection is closed"));
      return;
    }
    channel
        .createStream(kind.netty(), new StreamOpener(connection, receiver))
        .addListener(
            (Future<QuicStreamChannel> future) -> {
              if (future.isSuccess()) {
                QuicStreamChannel stream = future.getNow();
                result.complete(stream.pipeline().get(StreamDriver.class).stream());
              } else {
                result.completeExceptionally(future.cause());
              }
            });
  }

  boolean hasCapacity(QuicStreamChannel stream, int bytes) {
    DirectConnection direct = channel.attr(DirectConnection.KEY).get();
    long address = direct == null ? -1 : direct.address();
    return address != -1 && QuicheCalls.capacity(address, stream.streamId()) >= bytes;
  }

  /// Closes a stream's channel if quiche has freed the stream.
  ///
  /// @return false if quiche still holds the stream
  boolean closeForgotten(QuicStreamChannel stream) {
    DirectConnection direct = channel.attr(DirectConnection.KEY).get();
    long address = direct == null ? -1 : direct.address();
    if (address == -1) {
      // Netty closes all streams with their connection.
      return true;
    }
    long id = stream.streamId();
    if (QuicheCalls.capacity(address, id) != QuicheCalls.INVALID_STREAM_STATE) {
      return false;
    }
    var _ = stream.close();
    CodecCalls.forgetStream(channel, id);
    return true;
  }
}
