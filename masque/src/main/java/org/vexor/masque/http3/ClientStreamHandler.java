package org.vexor.masque.http3;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http3.DefaultHttp3Headers;
import io.netty.handler.codec.http3.DefaultHttp3HeadersFrame;
import io.netty.handler.codec.http3.Http3HeadersFrame;
import org.vexor.masque.http.HeaderSections;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseExpectation;
import org.vexor.masque.http.ResponseHandler;

/// The client side of an HTTP/3 request stream: sends the request and awaits the response.
final class ClientStreamHandler extends StreamHandler {
  private final RequestHead head;
  private final ResponseExpectation expectation;

  ClientStreamHandler(
      Http3Connection connection,
      Http3Stream stream,
      RequestHead head,
      ResponseHandler responseHandler) {
    super(connection, stream);
    this.head = head;
    this.expectation = new ResponseExpectation(responseHandler);
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    var _ =
        context.writeAndFlush(
            new DefaultHttp3HeadersFrame(HeaderSections.put(head, new DefaultHttp3Headers())),
            context.channel().voidPromise());
    expectation.begin(stream());
    context.fireChannelActive();
  }

  @Override
  void headers(Http3HeadersFrame frame) {
    // Once the stream has a listener, a header section is a trailer and is ignored.
    if (stream().listener().isEmpty()) {
      expectation
          .received(stream(), HeaderSections.response(frame.headers()))
          .ifPresent(stream()::listener);
    }
  }

  /// Fails the request, because the proxy's GOAWAY indicates that the proxy will not process it.
  /// The request may be retried on another connection (RFC 9114 §5.2).
  void onGoAway() {
    expectation.ended(
        stream(), RequestFailure.Kind.CONNECTION, 0, "the proxy accepts no new requests (GOAWAY)");
  }

  @Override
  void onClosedWithoutListener(long code, String reason) {
    expectation.ended(stream(), RequestFailure.Kind.STREAM, code, reason);
  }
}
