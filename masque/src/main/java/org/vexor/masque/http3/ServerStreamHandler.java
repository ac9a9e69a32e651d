package org.vexor.masque.http3;

import io.netty.handler.codec.http3.Http3HeadersFrame;
import org.vexor.masque.http.HeaderSections;
import org.vexor.masque.http.RequestHandler;

/// The server side of an HTTP/3 request stream: passes the request to a [RequestHandler].
final class ServerStreamHandler extends StreamHandler {
  private final RequestHandler requestHandler;

  ServerStreamHandler(
      Http3Connection connection, Http3Stream stream, RequestHandler requestHandler) {
    super(connection, stream);
    this.requestHandler = requestHandler;
  }

  @Override
  void headers(Http3HeadersFrame frame) {
    // Once the stream has a listener, a header section is a trailer and is ignored.
    if (stream().listener().isEmpty()) {
      stream().listener(requestHandler.request(stream(), HeaderSections.request(frame.headers())));
    }
  }

  @Override
  void onClosedWithoutListener(long code, String reason) {
    // No request was received, so there is no listener to notify.
  }
}
