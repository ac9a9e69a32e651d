package org.vexor.masque.http1;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import org.vexor.masque.http.StreamListener;

/// The base class for the last handler in an HTTP/1.1 connection's pipeline. The handler receives
/// decoded HTTP messages until a tunnel is established, and raw tunnel data afterwards.
abstract class TunnelHandler extends ChannelDuplexHandler {
  private static final System.Logger LOG = System.getLogger(TunnelHandler.class.getName());

  private final Http1Stream stream;
  private boolean isInputClosed;

  TunnelHandler(Http1Stream stream) {
    this.stream = stream;
  }

  /// Handles a decoded HTTP object. The implementation must release it.
  abstract void message(Object message);

  /// Called if the connection closes, or the peer stops sending, before the stream has a listener.
  abstract void onClosedWithoutListener();

  @Override
  public final void channelRead(ChannelHandlerContext context, Object message) {
    if (!(message instanceof ByteBuf bytes)) {
      message(message);
      return;
    }
    if (stream.listener().isPresent()) {
      try {
        stream.listener().get().data(bytes);
      } finally {
        bytes.release();
      }
    } else {
      onEarlyData(bytes);
    }
  }

  /// Called when the peer has closed its sending direction cleanly.
  void finished(StreamListener listener) {
    listener.finished();
  }

  /// Called with tunnel data that arrived before the stream had a listener. The implementation
  /// takes ownership of the buffer.
  abstract void onEarlyData(ByteBuf bytes);

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    stream.listener().ifPresent(StreamListener::dataRead);
    context.fireChannelReadComplete();
  }

  /// Detects the end of the peer's input. With TLS, only `close_notify` is a clean end. A TCP FIN
  /// without it closes the connection, because the data may have been truncated.
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    boolean isCleanEnd =
        event instanceof SslCloseCompletionEvent closeEvent
            ? closeEvent.isSuccess()
            : event instanceof ChannelInputShutdownEvent
                && context.pipeline().get(SslHandler.class) == null
                && stream.listener().isPresent();
    if (isCleanEnd && !isInputClosed) {
      isInputClosed = true;
      stream.onInputClosed();
      stream.listener().ifPresentOrElse(this::finished, this::onClosedWithoutListener);
    } else if (event instanceof ChannelInputShutdownEvent && !isInputClosed) {
      var _ = context.channel().close();
    }
    context.fireUserEventTriggered(event);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (context.channel().isWritable()) {
      stream.listener().ifPresent(StreamListener::writable);
    }
    context.fireChannelWritabilityChanged();
  }

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    stream.close(context, promise);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.log(System.Logger.Level.DEBUG, () -> "exception on " + context.channel(), cause);
    var _ = context.channel().close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    stream.listener().ifPresentOrElse(StreamListener::closed, this::onClosedWithoutListener);
    context.fireChannelInactive();
  }
}
