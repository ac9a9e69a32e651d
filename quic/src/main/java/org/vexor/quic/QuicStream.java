package org.vexor.quic;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamFrame;
import java.nio.ByteBuffer;
import org.apiguardian.api.API;

/// A QUIC stream. Thread-safe; calls from one thread take effect in the order in which they were
/// made.
///
/// Writes copy their data, which is sent at the next [#flush] or [#finish()].
@API(status = API.Status.STABLE)
public final class QuicStream {
  private final QuicConnection connection;
  private final QuicStreamChannel channel;

  QuicStream(QuicConnection connection, QuicStreamChannel channel) {
    this.connection = connection;
    this.channel = channel;
  }

  public QuicConnection connection() {
    return connection;
  }

  /// Returns the stream ID (RFC 9000 §2.1).
  public long id() {
    return channel.streamId();
  }

  public StreamKind kind() {
    return switch (channel.type()) {
      case BIDIRECTIONAL -> StreamKind.BIDIRECTIONAL;
      case UNIDIRECTIONAL -> StreamKind.UNIDIRECTIONAL;
    };
  }

  /// Returns whether this endpoint opened the stream.
  public boolean isLocal() {
    return channel.isLocalCreated();
  }

  /// Writes the remaining bytes of `bytes`.
  ///
  /// @return whether the stream is still writable. If not, the data is buffered, and
  ///   [StreamReceiver#writable] signals when to continue
  public boolean write(ByteBuffer bytes) {
    var _ = channel.write(copy(bytes), channel.voidPromise());
    return channel.isWritable();
  }

  /// Returns whether the write buffer is below its high-water mark.
  public boolean isWritable() {
    return channel.isWritable();
  }

  /// Sends the buffered data.
  public void flush() {
    channel.flush();
  }

  /// Sends the buffered data and FIN.
  public void finish() {
    var _ = channel.writeAndFlush(QuicStreamFrame.EMPTY_FIN, channel.voidPromise());
  }

  /// Writes the last bytes and FIN as one frame. This method does not flush, so that several
  /// streams can be finished and then sent together by calling [#flush] on the last stream.
  public void finish(ByteBuffer last) {
    var _ = channel.write(new DefaultQuicStreamFrame(copy(last), true), channel.voidPromise());
  }

  /// Aborts the stream in both directions, and discards unsent and unread data.
  public void reset(int code) {
    var _ = channel.shutdown(code, channel.newPromise());
  }

  /// Pauses or resumes reading. While paused, flow control eventually blocks the peer.
  public void setReading(boolean reading) {
    channel.config().setAutoRead(reading);
  }

  /// Returns the Netty channel. Its pipeline must not be modified.
  public QuicStreamChannel channel() {
    return channel;
  }

  private ByteBuf copy(ByteBuffer bytes) {
    return channel.alloc().directBuffer(bytes.remaining()).writeBytes(bytes);
  }

  @Override
  public String toString() {
    return "stream " + id() + " of " + connection;
  }
}
