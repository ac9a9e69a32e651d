package org.vexor.masque.link;

import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http2.Http2Connection;

/// A [ProxyLink] over one HTTP/2 connection.
final class Http2Link extends MultiplexedLink {
  private final Http2Connection connection;

  Http2Link(Http2Connection connection) {
    super(connection.goAway(), connection::close);
    this.connection = connection;
  }

  /// Arranges for [#closed] to complete when the connection closes, and returns this link.
  Http2Link startMonitoring() {
    connection.channel().closeFuture().addListener(_ -> onClosed("the connection was closed"));
    return this;
  }

  @Override
  public HttpVersion version() {
    return HttpVersion.HTTP_2;
  }

  @Override
  public void request(RequestHead head, ResponseHandler handler) {
    connection.request(head, handler);
  }

  @Override
  public long probe(long nowNs) {
    connection.ping();
    return Math.max(0, nowNs - connection.lastResponsiveNs());
  }

  @Override
  public int openStreams() {
    return connection.openStreams();
  }

  @Override
  public String toString() {
    return "HTTP/2 to " + connection.channel().remoteAddress();
  }
}
