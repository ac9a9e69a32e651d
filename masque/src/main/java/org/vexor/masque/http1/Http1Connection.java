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
  /// The name of the `Upgrade` header field. An Upgrade request or response also lists this word in
  /// its `Connection` field.
  static final String UPGRADE = "upgrade";

  /// The maximum length of the request line. This and the header limit exceed Netty's defaults, to
  /// allow long URLs and large cookies.
  private static final int MAX_LINE_BYTES = 16 << 10;

  private static final int MAX_HEADER_BYTES = 32 << 10;

  private Http1Connection() {}

  /// Sends a request on a channel whose TLS handshake has completed. Call it on the channel's event
  /// loop. The connection is closed when the tunnel ends, or if the response is not a success.
  public static void request(Channel channel, RequestHead head, ResponseHandler handler) {
    var codec = new HttpClientCodec();
    var clientHandler = new ClientHandler(codec, new Http1Stream(channel), head, handler);
    channel.pipeline().addLast(codec, clientHandler);
    clientHandler.send();
  }

  /// Sets up a channel to serve one request. The channel either does not use TLS, or has completed
  /// its TLS handshake.
  public static void server(Channel channel, RequestHandler requestHandler) {
    var codec = new HttpServerCodec(decoderConfig());
    channel.pipeline().addLast(codec, new ServerHandler(codec, channel, requestHandler));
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

  /// Returns the status with which to reject an invalid request: 414 if its request line is too
  /// long, 431 if its headers are too large, and 400 otherwise.
  public static HttpResponseStatus rejection(HttpRequest request) {
    return switch (request.decoderResult().cause()) {
      case TooLongHttpLineException _ -> HttpResponseStatus.REQUEST_URI_TOO_LONG;
      case TooLongHttpHeaderException _ -> HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
      case null, default -> HttpResponseStatus.BAD_REQUEST;
    };
  }
}
