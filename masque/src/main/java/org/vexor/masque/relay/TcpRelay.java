package org.vexor.masque.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import java.util.concurrent.RejectedExecutionException;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;

/// Relays the bytes of a tunnel between a request stream and a TCP connection. Its state is
/// confined to the stream's event loop. The connection may run on a different event loop. The next
/// batch is read from the connection only after the previous batch has been written to the stream.
public final class TcpRelay implements StreamListener {
  private final RequestStream stream;
  private final Channel connection;
  private final StreamError lost;
  private final Outcome outcome;
  private boolean streamDone;
  private boolean connectionDone;
  private boolean stopped;
  private boolean awaitsWritable;
  private boolean isClosed;
  private long toConnection;
  private long toStream;

  /// Notified once when the tunnel ends, on the stream's event loop.
  public interface Outcome {
    /// Called when the tunnel has ended and its connection is closing.
    ///
    /// @param how a human-readable reason; `finished` if both directions closed cleanly
    /// @param byConnection whether the TCP connection failed
    void over(String how, boolean byConnection, long toConnectionBytes, long toStreamBytes);
  }

  /// Creates a relay. The caller must make it the stream's listener, and call [#begin].
  ///
  /// @param connection the TCP connection, with auto-read disabled and half-closure allowed; it is
  ///   closed with the tunnel
  /// @param lost the error with which the stream is aborted if the connection fails
  public TcpRelay(RequestStream stream, Channel connection, StreamError lost, Outcome outcome) {
    this.stream = stream;
    this.connection = connection;
    this.lost = lost;
    this.outcome = outcome;
  }

  /// Starts reading from the connection. Thread-safe.
  public void begin() {
    connection.pipeline().addLast(new ConnectionSide());
  }

  private void onStream(Runnable task) {
    if (stream.eventLoop().inEventLoop()) {
      task.run();
      return;
    }
    try {
      stream.eventLoop().execute(task);
    } catch (RejectedExecutionException _) {
      // The stream's event loop has shut down.
      var _ = connection.close();
    }
  }

  @Override
  public void data(ByteBuf bytes) {
    if (!isClosed) {
      toConnection += bytes.readableBytes();
      // A write failure is not propagated: a peer that stopped reading may have sent a response
      // that must still be read.
      var _ = connection.write(bytes.retainedSlice());
    }
  }

  @Override
  public void dataRead() {
    if (!isClosed) {
      var _ = connection.flush();
      if (!connection.isWritable() && !((DuplexChannel) connection).isOutputShutdown()) {
        stream.setReading(false);
      }
    }
  }

  @Override
  public void writable() {
    if (awaitsWritable && !isClosed) {
      awaitsWritable = false;
      var _ = connection.read();
    }
  }

  @Override
  public void finished() {
    if (isClosed || streamDone) {
      return;
    }
    streamDone = true;
    if (connectionDone || stopped) {
      finish("finished");
    } else {
      // Flush first, because shutdownOutput discards pending writes.
      var _ =
          connection
              .writeAndFlush(Unpooled.EMPTY_BUFFER)
              .addListener(
                  _ -> {
                    var _ = ((DuplexChannel) connection).shutdownOutput();
                  });
    }
  }

  /// Closes the connection after its pending writes.
  private void finish(String how) {
    // An event loop that is shutting down closes its channels itself.
    if (!connection.eventLoop().isShuttingDown()) {
      var _ =
          connection.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
    end(how, false);
  }

  @Override
  public void aborted(long code) {
    if (!isClosed) {
      stream.abort(StreamError.CANCELLED);
      reset("ABORTED 0x" + Long.toHexString(code));
    }
  }

  /// Called when the stream's peer has stopped reading. Data from the stream is still written to
  /// the connection, but data from the connection is discarded from now on.
  @Override
  public void stopped() {
    stopped = true;
    if (streamDone && !isClosed) {
      finish("stopped");
    }
  }

  @Override
  public void closed() {
    if (isClosed) {
      return;
    }
    if (streamDone) {
      // The stream's data is complete, so close cleanly. If the TCP peer keeps sending, it gets a
      // reset.
      finish("closed");
    } else {
      reset("closed");
    }
  }

  /// Resets the connection, so that its peer sees the failure.
  private void reset(String how) {
    // Reset on the connection's event loop, so that the channel cannot close concurrently. Setting
    // an option on a closed channel throws.
    if (connection.eventLoop().inEventLoop()) {
      resetConnection();
    } else if (!connection.eventLoop().isShuttingDown()) {
      connection.eventLoop().execute(this::resetConnection);
    }
    end(how, false);
  }

  private void resetConnection() {
    if (connection.isOpen()) {
      boolean _ = connection.config().setOption(ChannelOption.SO_LINGER, 0);
      var _ = connection.close();
    }
  }

  private void end(String how, boolean byConnection) {
    isClosed = true;
    outcome.over(how, byConnection, toConnection, toStream);
  }

  private void received(ByteBuf bytes) {
    if (isClosed || stopped) {
      bytes.release();
    } else {
      toStream += bytes.readableBytes();
      stream.write(bytes);
    }
  }

  private void batchRead() {
    if (isClosed || connectionDone) {
      return;
    }
    stream.flush();
    if (stream.isWritable() || stopped) {
      var _ = connection.read();
    } else {
      awaitsWritable = true;
    }
  }

  private void connectionFinished() {
    if (!isClosed && !connectionDone) {
      connectionDone = true;
      stream.finish();
      if (streamDone) {
        finish("finished");
      }
    }
  }

  private void connectionLost(String how) {
    if (isClosed) {
      return;
    }
    if (connectionDone) {
      // Do not abort: the data from the connection is complete, and must still be delivered.
      stream.stopReceiving(lost);
    } else {
      stream.abort(lost);
    }
    end(how, true);
  }

  /// Hands the connection's events over to the stream's event loop. Runs on the connection's event
  /// loop.
  private final class ConnectionSide extends ChannelInboundHandlerAdapter {
    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      if (context.channel().isActive()) {
        var _ = context.read();
      } else {
        channelInactive(context);
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      var bytes = (ByteBuf) message;
      onStream(() -> received(bytes));
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      onStream(TcpRelay.this::batchRead);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
      if (context.channel().isWritable()) {
        onStream(
            () -> {
              if (!isClosed) {
                stream.setReading(true);
              }
            });
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof ChannelInputShutdownEvent) {
        onStream(TcpRelay.this::connectionFinished);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      onStream(() -> connectionLost("connection: " + cause.getMessage()));
      var _ = context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      onStream(() -> connectionLost("connection closed"));
    }
  }
}
