package org.vexor.masque.http2;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.util.ReferenceCountUtil;
import org.vexor.masque.http.HeaderSections;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHandler;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseExpectation;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.StreamListener;

/// Translates the frames and events of an HTTP/2 request stream into [StreamListener] calls.
abstract class StreamHandler extends ChannelInboundHandlerAdapter {
  private static final System.Logger LOG = System.getLogger(StreamHandler.class.getName());

  private final Http2Connection connection;
  private final Http2StreamChannel channel;
  private final ReceiveWindows.Window window;
  private final Http2Stream stream;
  private boolean isInputClosed;

  private StreamHandler(Http2Connection connection, Http2StreamChannel channel) {
    this.connection = connection;
    this.channel = channel;
    window = connection.windows().new Window(channel.stream()::id);
    stream = new Http2Stream(channel, window);
  }

  /// Creates the handler for a stream that a client opened, which passes on the client's request.
  static StreamHandler server(
      Http2Connection connection,
      Http2StreamChannel channel,
      RequestHandler requestHandler,
      Runnable onTunnelGranted) {
    return new StreamHandler(connection, channel) {
      @Override
      void headers(Http2HeadersFrame frame) {
        RequestHead head = HeaderSections.request(frame.headers());
        if (head.method().equals(RequestHead.CONNECT)) {
          stream().onSuccess(onTunnelGranted);
        }
        stream().listener(requestHandler.request(stream(), head));
      }

      @Override
      void onClosedWithoutListener(long code, String reason) {
        // No request was received, so there is no listener to notify.
      }
    };
  }

  /// Creates the handler for a client's stream, which sends `head` and awaits the response.
  static StreamHandler client(
      Http2Connection connection,
      Http2StreamChannel channel,
      RequestHead head,
      ResponseHandler responseHandler) {
    return new StreamHandler(connection, channel) {
      private final ResponseExpectation expectation = new ResponseExpectation(responseHandler);

      @Override
      public void channelActive(ChannelHandlerContext context) throws Exception {
        super.channelActive(context);
        var _ =
            context.writeAndFlush(
                new DefaultHttp2HeadersFrame(HeaderSections.put(head, new DefaultHttp2Headers())));
        expectation.begin(stream());
      }

      // The peer's GOAWAY means that it has not processed this request, so the request may be
      // retried (RFC 9113 §6.8).
      @Override
      void onGoAway() {
        expectation.ended(
            stream(),
            RequestFailure.Kind.CONNECTION,
            0,
            "the proxy accepts no new requests (GOAWAY)");
      }

      @Override
      void headers(Http2HeadersFrame frame) {
        expectation
            .received(stream(), HeaderSections.response(frame.headers()))
            .ifPresent(stream()::listener);
      }

      @Override
      void onClosedWithoutListener(long code, String reason) {
        expectation.ended(stream(), RequestFailure.Kind.STREAM, code, reason);
      }
    };
  }

  final Http2Stream stream() {
    return stream;
  }

  /// Called with a request or response header section that arrives while the stream has no
  /// listener.
  abstract void headers(Http2HeadersFrame frame);

  /// Called if the stream ends before it has a listener.
  ///
  /// @param code the peer's HTTP/2 error code, or 0
  /// @param reason a human-readable cause
  abstract void onClosedWithoutListener(long code, String reason);

  /// Called if the peer's GOAWAY indicates that this request will not be processed.
  void onGoAway() {}

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    connection.streamOpened(this);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object frame) {
    try {
      switch (frame) {
        case Http2DataFrame data -> {
          window.onRead(data.initialFlowControlledBytes());
          stream.listener().ifPresent(listener -> listener.data(data.content()));
          if (data.isEndStream()) {
            onInputClosed();
          }
        }
        case Http2HeadersFrame headers -> {
          // Once the stream has a listener, a header section is a trailer and is ignored.
          if (stream.listener().isEmpty()) {
            headers(headers);
          }
          if (headers.isEndStream()) {
            onInputClosed();
          }
        }
        case Http2ResetFrame reset -> onReset(reset.errorCode());
        default -> {
          // Other frame types need no handling.
        }
      }
    } finally {
      ReferenceCountUtil.release(frame);
    }
  }

  private void onInputClosed() {
    if (!isInputClosed) {
      isInputClosed = true;
      stream
          .listener()
          .ifPresentOrElse(
              StreamListener::finished,
              () -> onClosedWithoutListener(0, "the stream ended before the response headers"));
    }
  }

  /// Called just before the codec closes the stream. Netty keeps a paused stream's channel open
  /// until its frames are read; once the stream is closed, one read delivers them all.
  final void readRemainingFrames(Runnable then) {
    if (!channel.eventLoop().isShuttingDown()) {
      channel
          .eventLoop()
          .execute(
              () -> {
                channel.read();
                then.run();
              });
    }
  }

  private void onReset(long code) {
    if (!isInputClosed) {
      isInputClosed = true;
      stream
          .listener()
          .ifPresentOrElse(
              listener -> listener.aborted(code),
              () -> onClosedWithoutListener(code, "the stream was aborted"));
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    stream.listener().ifPresent(StreamListener::dataRead);
    context.fireChannelReadComplete();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof Http2ResetFrame reset) {
      readRemainingFrames(() -> onReset(reset.errorCode()));
    } else if (event instanceof Http2GoAwayFrame) {
      onGoAway();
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
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.log(System.Logger.Level.DEBUG, () -> "exception on stream " + context.channel(), cause);
    var _ = context.close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    window.close();
    stream.writePending();
    connection.streamClosed(this);
    stream
        .listener()
        .ifPresentOrElse(
            StreamListener::closed, () -> onClosedWithoutListener(0, "the connection is closed"));
    context.fireChannelInactive();
  }
}
