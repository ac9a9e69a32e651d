package org.vexor.masque.link;

import java.time.Duration;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http3.Http3Connection;
import org.vexor.quic.CloseReason;
import org.vexor.quic.liveness.SilenceTimes;

/// A [ProxyLink] over one HTTP/3 connection.
final class Http3Link extends MultiplexedLink {
  /// The timing of the QUIC connection's own liveness monitoring, which declares the connection
  /// lost after 30 seconds of silence. It detects a killed proxy much sooner if the UDP transport
  /// reports ICMP port unreachable errors. For a proxy that is merely unresponsive, callers of
  /// [#probe] notice the silence first.
  private static final SilenceTimes LIVENESS_TIMES = SilenceTimes.lostAfter(Duration.ofSeconds(30));

  /// The size of a datagram's header on a new connection: a one-byte quarter stream ID and a
  /// one-byte context ID.
  private static final int DATAGRAM_HEADER_BYTES = 2;

  private final Http3Connection connection;

  /// The smoothed round-trip time as of the last probe. Only an acknowledgement changes it, whereas
  /// other packets arrive even if the proxy no longer hears this client.
  private volatile long rttNs;

  /// The time at which a probe last found a new acknowledgement.
  private volatile long lastAcknowledgedNs = System.nanoTime();

  Http3Link(Http3Connection connection) {
    super(connection.goAway(), connection::close);
    this.connection = connection;
  }

  /// Starts liveness monitoring, arranges for [#closed] to complete when the connection closes, and
  /// returns this link.
  Http3Link startMonitoring() {
    var _ = connection.quic().execute(() -> connection.watchSilence(LIVENESS_TIMES));
    var _ = connection.quic().closed().thenAccept(reason -> onClosed(describe(reason)));
    return this;
  }

  private static String describe(CloseReason reason) {
    return reason.kind() == CloseReason.Kind.PEER_APPLICATION
            && reason.code() == Http3Connection.NO_ERROR
        ? "the proxy closed the connection"
        : reason.toString();
  }

  @Override
  public HttpVersion version() {
    return HttpVersion.HTTP_3;
  }

  @Override
  public void request(RequestHead head, ResponseHandler handler) {
    connection.request(head, handler);
  }

  @Override
  public long probe(long nowNs) {
    var _ =
        connection
            .quic()
            .statistics()
            .thenAccept(
                statistics -> {
                  if (statistics.rttNs() != rttNs) {
                    rttNs = statistics.rttNs();
                    lastAcknowledgedNs = System.nanoTime();
                  }
                });
    connection.ping();
    return Math.max(0, nowNs - lastAcknowledgedNs);
  }

  @Override
  public int openStreams() {
    return connection.openStreams();
  }

  @Override
  public int maxPayloadBytes() {
    return connection.hasDatagrams()
        ? Math.max(0, connection.quic().maxDatagramBytes() - DATAGRAM_HEADER_BYTES)
        : super.maxPayloadBytes();
  }

  @Override
  public String toString() {
    return "HTTP/3 to " + connection.quic().remoteAddress();
  }
}
