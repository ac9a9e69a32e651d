package org.vexor.quic;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.vexor.quic.direct.DirectConnection;
import org.vexor.quic.quiche.CodecCalls;
import org.vexor.quic.quiche.QuicheCalls;

/// Opens the streams of one connection, and closes the Netty channels of streams that have ended.
///
/// This class queries quiche, the native QUIC library, through the address of its connection
/// object. The address is -1 once that object has been freed. Event loop only.
final class ConnectionStreams {
  private final QuicConnection connection;
  private final QuicChannel channel;

  ConnectionStreams(QuicConnection connection, QuicChannel channel) {
    this.connection = connection;
    this.channel = channel;
  }

  /// Returns whether the peer's stream limit allows another stream of this kind. Before the
  /// handshake is complete, it returns only whether the channel is open.
  ///
  /// The limit must be checked before a stream is created, because Netty consumes a stream ID even
  /// if the creation fails. The peer would treat each skipped ID as a stream that stays open (RFC
  /// 9000 §2.1, §3.2).
  boolean mayOpen(StreamKind kind) {
    DirectConnection direct = channel.attr(DirectConnection.KEY).get();
    if (direct == null) {
      // The handshake is not complete. For 0-RTT data, Netty applies the resumed session's limits.
      return channel.isOpen();
    }
    long address = direct.address();
    return address != -1
        && (kind == StreamKind.BIDIRECTIONAL
                ? QuicheCalls.bidirectionalStreamsLeft(address)
                : QuicheCalls.streamsLeft(address))
            > 0;
  }

  /// Opens a stream and completes `result` with it. `result` fails if the peer's stream limit is
  /// reached or the connection is closed.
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
        .createStream(kind.nettyType(), new LocalStreamInitializer(connection, receiver))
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

  /// Returns whether flow control and the congestion window allow writing `bytes` bytes to the
  /// stream now. Always false before the handshake is complete.
  boolean hasCapacity(QuicStreamChannel stream, int bytes) {
    DirectConnection direct = channel.attr(DirectConnection.KEY).get();
    long address = direct == null ? -1 : direct.address();
    return address != -1 && QuicheCalls.capacity(address, stream.streamId()) >= bytes;
  }

  /// Closes a stream's Netty channel if quiche has already freed the stream. Netty would keep the
  /// channel of a reset or stopped stream until the connection closes.
  ///
  /// @return true if the stream or the whole connection has ended, or false if quiche still holds
  ///   the stream and the caller should try again later
  boolean closeIfFreed(QuicStreamChannel stream) {
    DirectConnection direct = channel.attr(DirectConnection.KEY).get();
    long address = direct == null ? -1 : direct.address();
    if (address == -1) {
      // The connection is not established or has been freed. Netty closes all streams along with
      // their connection.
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
