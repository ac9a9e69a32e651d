package org.vexor.masque.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.link.ProxyLink;

/// The state that [ProxyConnections] holds for one connection. Confined to the control loop.
final class LinkState {
  /// The timeouts of QUIC (RFC 9000 §10.1) and TCP (RFC 1122 §4.2.3.5), so that a connection
  /// survives a network outage.
  private static final Duration QUIC_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration TCP_TIMEOUT = Duration.ofSeconds(100);

  /// After a short outage the old connection often recovers just after a new one is established.
  private static final long MIGRATION_DELAY_NS = Duration.ofSeconds(3).toNanos();

  final ProxyLink link;
  int tunnels;
  boolean isAtStreamLimit;

  /// Whether the proxy has stopped responding, so that a replacement is being opened. Its streams
  /// stay open meanwhile.
  boolean isSuspect;

  private final long sinceNs;
  private final List<MovableRequest> movable = new ArrayList<>();
  private long probedNs;
  private int missedProbes;

  LinkState(ProxyLink link, long nowNs) {
    this.link = link;
    this.sinceNs = nowNs;
    this.probedNs = nowNs;
  }

  /// Registers a granted request that can move to another connection.
  void addMovable(MovableRequest request) {
    movable.removeIf(each -> !each.isOpen());
    movable.add(request);
  }

  /// Moves the movable requests, once the other connection has existed for a while.
  void migrateTo(LinkState other, long nowNs, String why) {
    if (nowNs - other.sinceNs > MIGRATION_DELAY_NS) {
      movable.stream().filter(MovableRequest::isOpen).forEach(each -> each.move(why));
      movable.clear();
    }
  }

  /// Sends a liveness probe. Missed probes are counted rather than elapsed time, so that a
  /// suspended process does not misjudge the proxy.
  void probe(long nowNs) {
    long quietNs = link.probe(nowNs);
    missedProbes = quietNs < nowNs - probedNs ? 0 : missedProbes + 1;
    probedNs = nowNs;
  }

  /// Whether the consecutive missed probes span more than `timeout`.
  boolean isSilent(Duration interval, Duration timeout) {
    return missedProbes > timeout.dividedBy(interval);
  }

  boolean isLost(Duration interval) {
    return isSilent(interval, link.version() == HttpVersion.HTTP_3 ? QUIC_TIMEOUT : TCP_TIMEOUT);
  }

  /// Whether it has no tunnels or streams.
  boolean isUnused() {
    return tunnels == 0 && link.openStreams() == 0;
  }
}
