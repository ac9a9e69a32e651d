package org.vexor.masque.local;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import org.vexor.masque.http1.Http1Connection;

/// Serves an HTTP CONNECT request (RFC 9110 §9.3.6) that a local client sent to the port of a
/// [SocksServer], by opening a TCP tunnel through the MASQUE proxy.
final class HttpConnectHandler extends HandshakeHandler {
  private boolean requestReceived;

  private HttpConnectHandler(SocksServices services) {
    super(services);
  }

  /// Installs the HTTP decoder and this handler on a new connection.
  static void install(ChannelPipeline pipeline, SocksServices services) {
    pipeline
        .addLast(DECODER, new HttpRequestDecoder(Http1Connection.decoderConfig()))
        .addLast(new HttpConnectHandler(services));
  }

  @Override
  void message(ChannelHandlerContext context, Object message) {
    if (!requestReceived && message instanceof HttpRequest request) {
      requestReceived = true;
      request(context, request);
    } else {
      ReferenceCountUtil.release(message);
    }
  }

  private void request(ChannelHandlerContext context, HttpRequest request) {
    onRequestComplete(context);
    // Bytes after the request head are tunnel data, and must not be parsed as HTTP.
    context.pipeline().remove(DECODER);
    String target = request.uri();
    if (request.decoderResult().isFailure() || !HttpRequests.isHostAndPort(target)) {
      services.counters().malformed.increment();
      refuse(context, Http1Connection.rejection(request));
      return;
    }
    if (!HttpRequests.authenticate(services, request.headers().get("proxy-authorization", ""))) {
      refuse(context, HttpResponseStatus.PROXY_AUTHENTICATION_REQUIRED);
      return;
    }
    connect(
        context,
        target,
        () -> text("HTTP/1.1 200 granted\r\n\r\n"),
        status -> refuse(context, HttpRequests.toHttpStatus(status)));
  }

  private static void refuse(ChannelHandlerContext context, HttpResponseStatus status) {
    String challenge =
        status.equals(HttpResponseStatus.PROXY_AUTHENTICATION_REQUIRED)
            ? "Proxy-Authenticate: " + HttpRequests.CHALLENGE + "\r\n"
            : "";
    respondAndClose(
        context,
        text(
            "HTTP/1.1 "
                + status
                + "\r\n"
                + challenge
                + "Content-Length: 0\r\nConnection: close\r\n\r\n"));
  }

  /// Encodes the text of an HTTP response head.
  private static ByteBuf text(String text) {
    return Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1);
  }
}
