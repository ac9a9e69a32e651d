package org.vexor.masque.http1;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.Optional;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.RequestHandler;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamListener;

/// The server side of an HTTP/1.1 connection. It handles one request, which opens a tunnel, is
/// forwarded to an origin server, or is refused.
final class ServerHandler extends TunnelHandler {

  private final ResponseStream stream;
  private final RequestHandler requestHandler;
  private Optional<HttpRequest> request = Optional.empty();

  /// The version-independent form of the request. It is empty until the request arrives, and stays
  /// empty if the request is malformed.
  private Optional<RequestHead> head = Optional.empty();

  private boolean isRequestComplete;

  ServerHandler(HttpServerCodec codec, Channel channel, RequestHandler requestHandler) {
    var stream = new ResponseStream(channel, codec);
    super(stream);
    this.stream = stream;
    this.requestHandler = requestHandler;
  }

  @Override
  void message(Object message) {
    try {
      if (stream.forwardedExchange.isPresent()) {
        stream.forwardedExchange.get().onRequestContent(message);
      } else if (isRequestComplete) {
        // A client must not send anything between a tunnel request and its response.
        var _ = stream.channel().close();
      } else if (message instanceof HttpRequest httpRequest) {
        request = Optional.of(httpRequest);
        head = Heads.request(httpRequest);
        head.filter(RequestHead::isForwardRequest)
            .ifPresent(requestHead -> startForwarding(httpRequest, requestHead));
      }
      // A malformed request head also ends the request, because the decoder emits nothing after it.
      boolean last =
          message instanceof LastHttpContent
              || (message instanceof HttpRequest httpRequest
                  && httpRequest.decoderResult().isFailure());
      if (last && stream.forwardedExchange.isEmpty() && request.isPresent() && !isRequestComplete) {
        isRequestComplete = true;
        dispatch(request.get());
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private void startForwarding(HttpRequest httpRequest, RequestHead requestHead) {
    var exchange = new ForwardedExchange(stream, httpRequest.protocolVersion());
    stream.forwardedExchange = Optional.of(exchange);
    stream.listener(requestHandler.request(stream, requestHead));
  }

  /// Handles the end of the client's input. A forwarded request that is still incomplete is
  /// aborted.
  @Override
  void finished(StreamListener listener) {
    stream.forwardedExchange.ifPresentOrElse(ForwardedExchange::onInputClosed, listener::finished);
  }

  /// Passes a completely received request to the request handler, or rejects it if it is malformed
  /// or is a tunnel request with a body.
  private void dispatch(HttpRequest httpRequest) {
    HttpHeaders headers = httpRequest.headers();
    boolean hasBody =
        headers.contains("transfer-encoding")
            || headers.getAll("content-length").stream().anyMatch(length -> !length.equals("0"));
    boolean isTunnelRequest =
        head.filter(requestHead -> requestHead.method().equals(RequestHead.CONNECT)).isPresent();
    if (head.isEmpty() || (isTunnelRequest && hasBody)) {
      stream.respond(
          new ResponseHead(Http1Connection.rejection(httpRequest).code(), FieldLines.EMPTY), true);
      return;
    }
    stream.protocol = head.get().protocol();
    // Pause reading until the response is sent, so that bytes that the client sends too early
    // cannot be mistaken for tunnel data.
    stream.setReading(false);
    stream.listener(requestHandler.request(stream, head.get()));
    stream.resumeReadingIfReady();
  }

  /// Closes the connection, because sending data before the response is a protocol violation.
  @Override
  void onEarlyData(ByteBuf bytes) {
    bytes.release();
    var _ = stream.channel().close();
  }

  @Override
  void onClosedWithoutListener() {
    // No request was dispatched, so there is no listener to notify.
  }

  /// The server's side of the request stream, which sends the response and then carries the tunnel.
  private static final class ResponseStream extends Http1Stream implements ServerStream {
    private final HttpServerCodec codec;

    /// The protocol of an Upgrade request; empty for other requests.
    private Optional<String> protocol = Optional.empty();

    /// Present if the request is forwarded to an origin server.
    private Optional<ForwardedExchange> forwardedExchange = Optional.empty();

    private boolean responded;
    private boolean isTunnelAccepted;

    private ResponseStream(Channel channel, HttpServerCodec codec) {
      super(channel);
      this.codec = codec;
    }

    @Override
    public void respond(ResponseHead head, boolean last) {
      if (responded) {
        throw new IllegalStateException("the response was already sent");
      }
      responded = true;
      if (forwardedExchange.isPresent() && !last) {
        forwardedExchange.get().respond(head);
        return;
      }
      HttpResponse response = Heads.of(head, protocol);
      isTunnelAccepted = head.isSuccess() && !last;
      if (!isTunnelAccepted) {
        response.headers().set("connection", "close");
        response.headers().set("content-length", "0");
      }
      var _ = channel().write(response);
      var writeFuture = channel().writeAndFlush(new DefaultLastHttpContent());
      if (isTunnelAccepted) {
        // Remove the codec at once, because the next bytes to be written belong to the tunnel.
        channel().pipeline().remove(codec);
        if (protocol.isEmpty()) {
          becomeTcpTunnel();
        }
        resumeReadingIfReady();
      } else {
        forwardedExchange.ifPresentOrElse(
            exchange -> exchange.closeAfter(writeFuture),
            () -> writeFuture.addListener(ChannelFutureListener.CLOSE));
      }
    }

    @Override
    public void interim(ResponseHead head) {
      forwardedExchange.ifPresent(exchange -> exchange.interim(head));
    }

    @Override
    void closeWhenSent() {
      forwardedExchange.ifPresentOrElse(ForwardedExchange::close, super::closeWhenSent);
    }

    /// Resumes reading if the tunnel request has been accepted and the stream has a listener.
    private void resumeReadingIfReady() {
      if (isTunnelAccepted && listener().isPresent()) {
        setReading(true);
      }
    }
  }
}
