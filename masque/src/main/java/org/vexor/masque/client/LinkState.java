package org.vexor.masque.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.link.ProxyLink;

/// The state that [ProxyConnections] holds for one connection to the proxy. Confined to the
/// client's control event loop.
final class LinkState {
  /// How long an HTTP/3 connection may be unresponsive before it is closed. This is a usual QUIC
  /// idle timeout (RFC 9000 §10.1), and long enough to survive a short network outage.
  private static final Duration QUIC_TIMEOUT = Duration.ofSeconds(30);

  /// How long an HTTP/2 or HTTP/1.1 connection may be unresponsive before it is closed. This is the
  /// minimum time for which TCP should keep retransmitting (RFC 1122 §4.2.3.5).
  private static final Duration TCP_TIMEOUT = Duration.ofSeconds(100);

  /// How long a replacement connection must exist before requests migrate to it. After a short
  /// outage, the old connection often recovers just after the replacement is established.
  private static final long MIGRATION_DELAY_NS = Duration.ofSeconds(3).toNanos();

  final ProxyLink link;

  int tunnelCount;

  /// Whether a request has recently failed because the proxy allows no more streams on this
  /// connection.
  boolean isAtStreamLimit;

  /// Whether the proxy has stopped responding on this connection, which is therefore being
  /// replaced. The connection's streams stay open meanwhile.
  boolean isSuspect;

  private final long createdNs;
  private final List<MovableRequest> movableRequests = new ArrayList<>();
  private boolean hasEnded;
  private long lastProbeNs;
  private int consecutiveMissedProbes;

  LinkState(ProxyLink link, long nowNs) {
    this.link = link;
    this.createdNs = nowNs;
    this.lastProbeNs = nowNs;
  }

  /// Registers a request that the proxy has responded to, and that can migrate to another
  /// connection. Also removes the registered requests whose streams have closed.
  void addMovable(MovableRequest request) {
    movableRequests.removeIf(movableRequest -> !movableRequest.isOpen());
    movableRequests.add(request);
  }

  /// Makes the movable requests abandon this connection, so that they are sent again. Does nothing
  /// until `replacement` is older than [#MIGRATION_DELAY_NS].
  void migrateTo(LinkState replacement, long nowNs, String reason) {
    if (nowNs - replacement.createdNs > MIGRATION_DELAY_NS) {
      movableRequests.stream()
          .filter(MovableRequest::isOpen)
          .forEach(movableRequest -> movableRequest.move(reason));
      movableRequests.clear();
    }
  }

  /// Sends a liveness probe, and counts the previous probe as missed if nothing was received after
  /// it. Counting probes instead of elapsed time prevents a false timeout after this process was
  /// suspended.
  void probe(long nowNs) {
    long idleNs = link.probe(nowNs);
    consecutiveMissedProbes = idleNs < nowNs - lastProbeNs ? 0 : consecutiveMissedProbes + 1;
    lastProbeNs = nowNs;
  }

  /// Returns whether the consecutive missed probes, sent once per `interval`, span more than
  /// `timeout`.
  boolean isUnresponsive(Duration interval, Duration timeout) {
    return consecutiveMissedProbes > timeout.dividedBy(interval);
  }

  /// Returns whether the connection has been unresponsive for longer than its transport's timeout.
  ///
  /// @param interval the interval between probes
  boolean hasTimedOut(Duration interval) {
    return isUnresponsive(
        interval, link.version() == HttpVersion.HTTP_3 ? QUIC_TIMEOUT : TCP_TIMEOUT);
  }

  /// Records that the connection accepts no more requests.
  ///
  /// @return whether it still carries movable requests
  boolean end() {
    hasEnded = true;
    return hasMovable();
  }

  boolean hasEnded() {
    return hasEnded;
  }

  private boolean hasMovable() {
    return movableRequests.stream().anyMatch(MovableRequest::isOpen);
  }

  /// Closes the connection if it carries no tunnels and no other streams. A suspect connection is
  /// kept until it has a replacement, because it may recover first.
  ///
  /// @return whether it was closed
  boolean closeIfUnused(boolean hasReplacement) {
    boolean isUnused =
        tunnelCount == 0
            && link.openStreams() == 0
            && !(hasEnded ? hasMovable() : isSuspect && !hasReplacement);
    if (isUnused) {
      link.close("no longer used");
    }
    return isUnused;
  }
}
