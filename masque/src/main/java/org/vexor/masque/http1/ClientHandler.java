package org.vexor.masque.http1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.Optional;
import org.vexor.masque.channel.TlsErrorHandler;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseExpectation;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamListener;

/// The client side of an HTTP/1.1 connection: sends one request and awaits its response.
final class ClientHandler extends TunnelHandler {
  private static final int FIRST_FINAL_STATUS = 200;
  private static final int SWITCHING_PROTOCOLS = 101;

  private final HttpClientCodec codec;
  private final Http1Stream stream;
  private final RequestHead head;
  private final ResponseExpectation expectation;

  /// The final response; empty until its head has arrived.
  private Optional<HttpResponse> response = Optional.empty();

  /// Tunnel data that arrived together with the response, before the stream had a listener.
  private ByteBuf earlyBytes = Unpooled.EMPTY_BUFFER;

  ClientHandler(
      HttpClientCodec codec,
      Http1Stream stream,
      RequestHead head,
      ResponseHandler responseHandler) {
    super(stream);
    this.codec = codec;
    this.stream = stream;
    this.head = head;
    this.expectation = new ResponseExpectation(responseHandler);
  }

  /// Sends the request and starts the response timeout.
  void send() {
    var _ = stream.channel().write(Heads.of(head));
    var _ = stream.channel().writeAndFlush(new DefaultLastHttpContent());
    expectation.begin(stream);
  }

  @Override
  void message(Object message) {
    try {
      if (message instanceof HttpResponse httpResponse) {
        int status = httpResponse.status().code();
        boolean interim = status < FIRST_FINAL_STATUS && status != SWITCHING_PROTOCOLS;
        response = interim ? Optional.empty() : Optional.of(httpResponse);
        if (response.isPresent() && !httpResponse.decoderResult().isSuccess()) {
          failAsMalformed("malformed HTTP response");
        } else if (response.isPresent() && !establishesTunnel(httpResponse)) {
          // A response that does not establish a tunnel is reported at once, without waiting for
          // its body.
          finalResponse(Heads.response(httpResponse, head));
        }
      } else if (message instanceof LastHttpContent && response.isPresent()) {
        finalResponse(Heads.response(response.get(), head));
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private boolean establishesTunnel(HttpResponse httpResponse) {
    int status = httpResponse.status().code();
    return head.protocol().isPresent()
        ? status == SWITCHING_PROTOCOLS
        : status >= FIRST_FINAL_STATUS && status < 300;
  }

  /// Passes the final response to the request's [ResponseHandler]. After a 2xx response the
  /// connection switches to tunnel mode, and after any other it is closed.
  ///
  /// @param finalResponse the converted response; empty if the response to an Upgrade request was
  ///   invalid
  private void finalResponse(Optional<ResponseHead> finalResponse) {
    if (finalResponse.isEmpty()) {
      failAsMalformed("the response to the Upgrade request does not switch protocols");
      return;
    }
    boolean isTunnelEstablished = finalResponse.get().isSuccess();
    if (isTunnelEstablished) {
      // Remove the codec before the listener can write tunnel data. On removal, the codec passes on
      // any bytes that followed the response, and they arrive in onEarlyData.
      stream.channel().pipeline().remove(codec);
      if (head.protocol().isEmpty()) {
        stream.becomeTcpTunnel();
      }
    }
    Optional<StreamListener> listener = expectation.received(stream, finalResponse);
    listener.ifPresent(stream::listener);
    try {
      listener.ifPresent(streamListener -> streamListener.data(earlyBytes));
    } finally {
      earlyBytes.release();
      earlyBytes = Unpooled.EMPTY_BUFFER;
    }
    if (!isTunnelEstablished) {
      var _ = stream.channel().close();
    }
  }

  @Override
  void onEarlyData(ByteBuf bytes) {
    earlyBytes = earlyBytes.isReadable() ? Unpooled.wrappedBuffer(earlyBytes, bytes) : bytes;
  }

  private void failAsMalformed(String reason) {
    expectation.ended(stream, RequestFailure.Kind.MALFORMED, 0, reason);
  }

  @Override
  void onClosedWithoutListener() {
    // A proxy that abandons a handshake closes the connection without a response. This is reported
    // as a connection failure, so that the request may be retried.
    expectation.ended(
        stream,
        RequestFailure.Kind.CONNECTION,
        0,
        TlsErrorHandler.describeClose(
            stream.channel(), "the connection closed without a response"));
  }
}
