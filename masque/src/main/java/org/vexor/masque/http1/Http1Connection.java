package org.vexor.masque.http1;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import org.vexor.masque.http.RequestHandler;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHandler;

/// An HTTP/1.1 connection that carries a single request.
public final class Http1Connection {
  /// The name of the `Upgrade` field, which is also the token that announces it in `Connection`.
  static final String UPGRADE = "upgrade";

  /// The maximum length of the request line. This and the header limit exceed Netty's defaults, to
  /// allow long URLs and large cookies.
  private static final int MAX_LINE_BYTES = 16 << 10;

  private static final int MAX_HEADER_BYTES = 32 << 10;

  private Http1Connection() {}

  /// Sends a request after the TLS handshake; call it on the channel's event loop. The connection
  /// closes with the tunnel, or after a refusal.
  public static void request(Channel channel, RequestHead head, ResponseHandler handler) {
    var codec = new HttpClientCodec();
    var client = new ClientHandler(codec, new Http1Stream(channel), head, handler);
    channel.pipeline().addLast(codec, client);
    client.send();
  }

  /// Answers one request on a plain channel, or on one whose TLS handshake is done.
  public static void server(Channel channel, RequestHandler requests) {
    var codec = new HttpServerCodec(decoderConfig());
    channel.pipeline().addLast(codec, new ServerHandler(codec, channel, requests));
  }

  /// Returns the decoder configuration for requests: size limits, and strict parsing to prevent
  /// request smuggling.
  public static HttpDecoderConfig decoderConfig() {
    return new HttpDecoderConfig()
        .setMaxInitialLineLength(MAX_LINE_BYTES)
        .setMaxHeaderSize(MAX_HEADER_BYTES)
        .setStrictLineParsing(true)
        .setUseRfc9112TransferEncoding(true);
  }

  /// The status with which to reject a request head: 414 or 431 if it exceeds a limit, else 400.
  public static HttpResponseStatus rejection(HttpRequest request) {
    return switch (request.decoderResult().cause()) {
      case TooLongHttpLineException _ -> HttpResponseStatus.REQUEST_URI_TOO_LONG;
      case TooLongHttpHeaderException _ -> HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
      case null, default -> HttpResponseStatus.BAD_REQUEST;
    };
  }
}
