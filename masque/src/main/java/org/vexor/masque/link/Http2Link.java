package org.vexor.masque.link;

import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http2.Http2Connection;

/// A [ProxyLink] over one HTTP/2 connection.
final class Http2Link extends MultiplexedLink {
  private final Http2Connection connection;

  /// The size of the connection's send queue at the last probe.
  private volatile long lastQueuedBytes;

  /// The time of the last probe that found the size of the send queue changed.
  private volatile long lastProgressNs = System.nanoTime();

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
    // On a slow link, a PING can be queued behind an upload for a long time. A change in the size
    // of the send queue therefore also counts as a sign of liveness.
    long queuedBytes = connection.waitingBytes();
    if (queuedBytes != lastQueuedBytes) {
      lastQueuedBytes = queuedBytes;
      lastProgressNs = nowNs;
    }
    return Math.max(0, nowNs - Math.max(connection.lastResponsiveNs(), lastProgressNs));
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
