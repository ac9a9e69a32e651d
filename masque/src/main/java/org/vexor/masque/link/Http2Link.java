package org.vexor.masque.link;

import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http2.Http2Connection;

/// A link over HTTP/2.
final class Http2Link extends MultiplexedLink {
  private final Http2Connection connection;

  private volatile long waitingBytes;
  private volatile long progressNs = System.nanoTime();

  Http2Link(Http2Connection connection) {
    super(connection.goAway(), connection::close);
    this.connection = connection;
  }

  /// Starts watching for the end of the connection.
  Http2Link watch() {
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
    // A PING can wait long behind an upload on a slow link, so progress of the send queue also
    // counts as liveness.
    long waiting = connection.waitingBytes();
    if (waiting != waitingBytes) {
      waitingBytes = waiting;
      progressNs = nowNs;
    }
    return Math.max(0, nowNs - Math.max(connection.lastReceivedNs(), progressNs));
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
