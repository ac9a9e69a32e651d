package org.vexor.masque.http3;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.channel.socket.ChannelOutputShutdownException;
import io.netty.handler.codec.http3.Http3DataFrame;
import io.netty.handler.codec.http3.Http3HeadersFrame;
import io.netty.handler.codec.http3.Http3RequestStreamInboundHandler;
import io.netty.handler.codec.quic.QuicStreamResetException;
import org.vexor.masque.http.StreamListener;

/// Translates the frames and events of an HTTP/3 request stream into [StreamListener] calls.
abstract class StreamHandler extends Http3RequestStreamInboundHandler {
  private static final System.Logger LOG = System.getLogger(StreamHandler.class.getName());

  private final Http3Connection connection;
  private final Http3Stream stream;
  private boolean isInputClosed;

  StreamHandler(Http3Connection connection, Http3Stream stream) {
    this.connection = connection;
    this.stream = stream;
  }

  final Http3Stream stream() {
    return stream;
  }

  /// Called with each header section, including trailers.
  abstract void headers(Http3HeadersFrame frame);

  /// Called if the stream ends before it has a listener.
  ///
  /// @param code the peer's HTTP/3 error code, or 0
  /// @param reason a human-readable cause
  abstract void onClosedWithoutListener(long code, String reason);

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    connection.streamOpened(stream);
  }

  @Override
  protected void channelRead(ChannelHandlerContext context, Http3HeadersFrame frame) {
    headers(frame);
  }

  @Override
  protected void channelRead(ChannelHandlerContext context, Http3DataFrame frame) {
    try {
      stream.listener().ifPresent(listener -> listener.data(frame.content()));
    } finally {
      frame.release();
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    stream.listener().ifPresent(StreamListener::dataRead);
    context.fireChannelReadComplete();
  }

  @Override
  protected void channelInputClosed(ChannelHandlerContext context) {
    onInputClosed();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    super.userEventTriggered(context, event);
    if (event instanceof ChannelInputShutdownReadComplete) {
      onInputClosed();
    }
  }

  private void onInputClosed() {
    if (!isInputClosed) {
      isInputClosed = true;
      stream.onInputClosed();
      stream
          .listener()
          .ifPresentOrElse(
              StreamListener::finished,
              () -> onClosedWithoutListener(0, "the stream ended before the response headers"));
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (context.channel().isWritable()) {
      stream.listener().ifPresent(StreamListener::writable);
    }
    context.fireChannelWritabilityChanged();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof QuicStreamResetException reset) {
      if (!isInputClosed) {
        isInputClosed = true;
        stream.onInputClosed();
        long code = reset.applicationProtocolCode();
        stream
            .listener()
            .ifPresentOrElse(
                listener -> listener.aborted(code),
                () -> onClosedWithoutListener(code, "the stream was aborted"));
      }
    } else if (cause instanceof ChannelOutputShutdownException) {
      stream.listener().ifPresent(StreamListener::stopped);
    } else {
      LOG.log(System.Logger.Level.DEBUG, () -> "exception on stream " + stream.id(), cause);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    connection.streamClosed(stream);
    stream
        .listener()
        .ifPresentOrElse(
            StreamListener::closed, () -> onClosedWithoutListener(0, "the connection is closed"));
    context.fireChannelInactive();
  }
}
