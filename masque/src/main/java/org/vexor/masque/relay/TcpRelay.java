package org.vexor.masque.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import java.util.concurrent.RejectedExecutionException;
import org.apiguardian.api.API;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;

/// Relays the bytes of a tunnel between a request stream and a TCP connection. Its state is
/// confined to the stream's event loop. The connection may run on a different event loop. The next
/// batch is read from the connection only after the previous batch has been written to the stream.
@API(status = API.Status.INTERNAL)
public final class TcpRelay implements StreamListener {
  private final RequestStream stream;
  private final Channel connection;
  private final StreamError connectionError;
  private final Outcome outcome;
  private boolean isStreamInputClosed;
  private boolean isConnectionInputClosed;
  private boolean isConnectionOutputClosed;

  /// Whether the stream's peer has stopped reading.
  private boolean stopped;

  private boolean isWaitingForWritableStream;
  private boolean isClosed;
  private long bytesToConnection;
  private long bytesToStream;

  /// Observes the tunnel, on the stream's event loop.
  public interface Outcome {
    /// Called once, when the tunnel has ended and its connection is closing.
    ///
    /// @param reason a human-readable reason, which is `finished` if both directions closed cleanly
    /// @param connectionFailed whether the TCP connection failed
    void over(String reason, boolean connectionFailed, long toConnectionBytes, long toStreamBytes);

    /// Called when bytes have arrived from the stream.
    @API(status = API.Status.INTERNAL)
    default void onStreamData() {}
  }

  /// Creates a relay. The caller must make it the stream's listener, and call [#begin].
  ///
  /// @param connection the TCP connection, with auto-read disabled and half-closure allowed; it is
  ///   closed with the tunnel
  /// @param connectionError the error with which the stream is aborted if the connection fails
  public TcpRelay(
      RequestStream stream, Channel connection, StreamError connectionError, Outcome outcome) {
    this.stream = stream;
    this.connection = connection;
    this.connectionError = connectionError;
    this.outcome = outcome;
  }

  /// Starts reading from the connection. Thread-safe.
  public void begin() {
    connection.pipeline().addLast(new ConnectionHandler());
  }

  private void runOnStreamLoop(Runnable task) {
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
      bytesToConnection += bytes.readableBytes();
      outcome.onStreamData();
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
    if (isWaitingForWritableStream && !isClosed) {
      isWaitingForWritableStream = false;
      var _ = connection.read();
    }
  }

  @Override
  public void finished() {
    if (isClosed || isStreamInputClosed) {
      return;
    }
    isStreamInputClosed = true;
    if (isConnectionInputClosed || stopped) {
      closeGracefully("finished");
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

  /// Ends the tunnel cleanly, and closes the connection once its pending writes are done.
  private void closeGracefully(String reason) {
    // An event loop that is shutting down closes its channels itself.
    if (!connection.eventLoop().isShuttingDown()) {
      var _ =
          connection.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
    end(reason, false);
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
    if (isStreamInputClosed && !isClosed) {
      closeGracefully("stopped");
    }
  }

  @Override
  public void closed() {
    if (isClosed) {
      return;
    }
    if (isStreamInputClosed) {
      // The stream's data is complete, so close cleanly. If the TCP peer keeps sending, it gets a
      // reset.
      closeGracefully("closed");
    } else {
      reset("closed");
    }
  }

  /// Ends the tunnel and resets the connection (TCP RST), so that the connection's peer sees the
  /// failure.
  private void reset(String reason) {
    // Reset on the connection's event loop, so that the channel cannot close concurrently. Setting
    // an option on a closed channel throws.
    if (connection.eventLoop().inEventLoop()) {
      resetConnection();
    } else if (!connection.eventLoop().isShuttingDown()) {
      connection.eventLoop().execute(this::resetConnection);
    }
    end(reason, false);
  }

  private void resetConnection() {
    if (connection.isOpen()) {
      boolean _ = connection.config().setOption(ChannelOption.SO_LINGER, 0);
      var _ = connection.close();
    }
  }

  private void end(String reason, boolean connectionFailed) {
    isClosed = true;
    outcome.over(reason, connectionFailed, bytesToConnection, bytesToStream);
  }

  private void onConnectionData(ByteBuf bytes) {
    if (isClosed || stopped) {
      bytes.release();
    } else {
      bytesToStream += bytes.readableBytes();
      stream.write(bytes);
    }
  }

  private void onConnectionReadComplete() {
    if (isClosed || isConnectionInputClosed) {
      return;
    }
    stream.flush();
    if (stream.isWritable() || stopped) {
      var _ = connection.read();
    } else {
      isWaitingForWritableStream = true;
    }
  }

  private void onConnectionInputClosed() {
    if (!isClosed && !isConnectionInputClosed) {
      isConnectionInputClosed = true;
      stream.finish();
      if (isStreamInputClosed) {
        closeGracefully("finished");
      }
      closeIfShutDown();
    }
  }

  private void onConnectionOutputClosed() {
    isConnectionOutputClosed = true;
    if (!isClosed) {
      // No writability event follows, and a peer that is blocked in a write may not read.
      stream.setReading(true);
    }
    closeIfShutDown();
  }

  /// A failed write closes only the output, and after the end of the input no read reports it.
  private void closeIfShutDown() {
    if (!isClosed && isConnectionInputClosed && isConnectionOutputClosed) {
      var _ = connection.close();
    }
  }

  private void onConnectionLost(String reason) {
    if (isClosed) {
      return;
    }
    if (isConnectionInputClosed) {
      // Do not abort: the data from the connection is complete, and must still be delivered.
      Linger.schedule(stream, bytesToStream, () -> stopReceiving(reason));
    } else {
      stream.abort(connectionError);
      end(reason, true);
    }
  }

  private void stopReceiving(String reason) {
    if (!isClosed) {
      stream.stopReceiving(connectionError);
      end(reason, true);
    }
  }

  /// Hands the connection's events over to the stream's event loop. Runs on the connection's event
  /// loop.
  private final class ConnectionHandler extends ChannelInboundHandlerAdapter {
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
      runOnStreamLoop(() -> onConnectionData(bytes));
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      runOnStreamLoop(TcpRelay.this::onConnectionReadComplete);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
      if (context.channel().isWritable()) {
        runOnStreamLoop(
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
        runOnStreamLoop(TcpRelay.this::onConnectionInputClosed);
      } else if (event instanceof ChannelOutputShutdownEvent) {
        runOnStreamLoop(TcpRelay.this::onConnectionOutputClosed);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      runOnStreamLoop(() -> onConnectionLost("connection: " + cause.getMessage()));
      var _ = context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      runOnStreamLoop(() -> onConnectionLost("connection closed"));
    }
  }
}
