package org.vexor.masque.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import org.vexor.linux.LibcMessages;
import org.vexor.masque.channel.HalfClosedSocket;
import org.vexor.masque.channel.LoopTasks;
import org.vexor.masque.channel.ResetOnClose;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.NoopStreamListener;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;

/// Presents a TCP connection as a stream on another stream's event loop. The next batch is read
/// only after that loop has taken the previous one. Until [#finish] has sent the FIN, closing the
/// socket resets it.
final class SocketStream implements RequestStream {
  private final DuplexChannel channel;
  private final EventLoop loop;
  private final Handler handler = new Handler();
  private volatile StreamListener listener = NoopStreamListener.STREAM;
  private volatile String failure = "connection closed";
  private boolean isReading = true;
  private boolean isReadDue;

  /// @param channel with auto-read disabled and half-closure allowed
  SocketStream(Channel channel, EventLoop loop) {
    this.channel = (DuplexChannel) channel;
    this.loop = loop;
  }

  void setListener(StreamListener newListener) {
    listener = newListener;
  }

  /// Starts reading. Thread-safe.
  void begin() {
    channel.pipeline().addLast(handler);
  }

  /// Describes why the connection has failed.
  String failure() {
    return failure;
  }

  @Override
  public HttpVersion version() {
    return HttpVersion.HTTP_1_1;
  }

  @Override
  public EventLoop eventLoop() {
    return loop;
  }

  @Override
  public ByteBufAllocator allocator() {
    return channel.alloc();
  }

  @Override
  public void write(ByteBuf bytes) {
    var _ = channel.write(bytes, channel.newPromise().addListener(handler));
  }

  @Override
  public void flush() {
    channel.flush();
  }

  @Override
  public boolean isWritable() {
    return channel.isWritable();
  }

  @Override
  public boolean isOpen() {
    return channel.isOpen();
  }

  @Override
  public void setReading(boolean reading) {
    isReading = reading;
    if (isReading && isReadDue) {
      isReadDue = false;
      channel.read();
    }
  }

  @Override
  public void finish() {
    LoopTasks.run(channel.eventLoop(), handler::finish);
  }

  @Override
  public void stopReceiving(StreamError error) {
    LoopTasks.run(channel.eventLoop(), handler::onInputClosed);
  }

  @Override
  public void abort(StreamError error) {
    LoopTasks.run(channel.eventLoop(), () -> ResetOnClose.close(channel));
  }

  /// Runs on the connection's event loop.
  private final class Handler extends ChannelInboundHandlerAdapter
      implements ChannelFutureListener {
    private boolean isInputClosed;
    private boolean isOutputClosed;

    /// Whether a write has consumed the error of a reset, so that a read reports a FIN instead.
    private boolean isReset;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      // After a failed write, the socket may still hold the peer's last bytes.
      channel.config().setAutoClose(false);
      ResetOnClose.set(channel, !isOutputClosed);
      if (channel.isActive()) {
        context.read();
      } else {
        channelInactive(context);
      }
    }

    private boolean post(Runnable event) {
      boolean isAccepted = LoopTasks.run(loop, event);
      if (!isAccepted) {
        var _ = channel.close();
      }
      return isAccepted;
    }

    /// Flushes first, because shutdownOutput discards pending writes.
    private void finish() {
      var _ =
          channel
              .writeAndFlush(Unpooled.EMPTY_BUFFER)
              .addListener(
                  write -> {
                    if (write.isSuccess()) {
                      ResetOnClose.set(channel, false);
                      var _ = channel.shutdownOutput();
                    }
                    onOutputClosed();
                  });
    }

    /// A write fails with EPIPE if a FIN preceded the reset, and otherwise with ECONNRESET.
    @Override
    public void operationComplete(ChannelFuture write) {
      if (!write.isSuccess() && !isOutputClosed) {
        isReset = !LibcMessages.isCausedBy(write.cause(), "Broken pipe");
        post(listener::stopped);
        onOutputClosed();
      }
    }

    private void onOutputClosed() {
      isOutputClosed = true;
      closeIfDone();
    }

    private void onInputClosed() {
      isInputClosed = true;
      closeIfDone();
    }

    private void closeIfDone() {
      if (isInputClosed && isOutputClosed) {
        var _ = channel.close();
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      var bytes = (ByteBuf) message;
      Runnable deliver =
          () -> {
            listener.data(bytes);
            bytes.release();
          };
      if (!post(deliver)) {
        bytes.release();
      }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      if (!channel.isInputShutdown()) {
        post(
            () -> {
              listener.dataRead();
              isReadDue = true;
              setReading(isReading);
            });
      }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
      if (channel.isWritable()) {
        post(listener::writable);
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof ChannelInputShutdownEvent) {
        if (!isReset) {
          post(listener::finished);
        }
        onInputClosed();
        HalfClosedSocket.closeWhenAbandoned(channel);
      }
    }

    /// Netty follows a read error with the event of a FIN.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      isReset = true;
      failure = "connection: " + LibcMessages.withoutCall(String.valueOf(cause.getMessage()));
      var _ = context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      post(listener::closed);
    }
  }
}
