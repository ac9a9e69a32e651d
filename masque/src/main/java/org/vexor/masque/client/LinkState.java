package org.vexor.masque.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHead;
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

  final ProxyLink link;

  /// Whether a request has recently failed because the proxy allows no more streams on this
  /// connection.
  boolean isAtStreamLimit;

  /// Whether the proxy has stopped responding on this connection, which is therefore being
  /// replaced. The connection's streams stay open meanwhile.
  boolean isSuspect;

  /// The UDP and IP tunnels on this connection. Each probe removes those that have closed.
  private final List<TrackedRequest> tunnels = new ArrayList<>();

  private boolean hasEnded;
  private long lastProbeNs;
  private long ageInProbes;
  private int consecutiveMissedProbes;

  LinkState(ProxyLink link, long nowNs) {
    this.link = link;
    this.lastProbeNs = nowNs;
  }

  /// Sends the request of a tunnel that can move to another connection.
  void requestTunnel(RequestHead head, MovableRequest tunnel) {
    var request = new TrackedRequest(tunnel);
    tunnels.add(request);
    link.request(head, request);
  }

  /// Asks the established tunnels to move to another connection. If this connection is suspect, the
  /// requests that await a response fail, so that they are sent again.
  void moveTunnels(String reason) {
    for (TrackedRequest request : tunnels) {
      if (isSuspect) {
        request.failed(new RequestFailure(RequestFailure.Kind.CONNECTION, 0, reason));
      }
      request.move(reason);
    }
  }

  boolean carriesTunnels() {
    return tunnels.stream().anyMatch(TrackedRequest::isOpen);
  }

  /// Whether this connection has carried a UDP or IP tunnel since the last probe.
  boolean wasRecentlyUsed() {
    return !tunnels.isEmpty();
  }

  /// Sends a liveness probe, and counts the previous probe as missed if nothing was received after
  /// it. Counting probes instead of elapsed time prevents a false timeout after this process was
  /// suspended.
  void probe(long nowNs) {
    long idleNs = link.probe(nowNs);
    consecutiveMissedProbes = idleNs < nowNs - lastProbeNs ? 0 : consecutiveMissedProbes + 1;
    lastProbeNs = nowNs;
    ageInProbes++;
    tunnels.removeIf(request -> !request.isOpen());
  }

  boolean respondedToLastProbe() {
    return consecutiveMissedProbes == 0;
  }

  /// Returns whether the probes since the handshake or [#resetAge], sent once per `interval`, span
  /// more than `age`.
  boolean isOlderThan(Duration interval, Duration age) {
    return ageInProbes > age.dividedBy(interval);
  }

  void resetAge() {
    ageInProbes = 0;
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
  void end() {
    hasEnded = true;
  }

  boolean hasEnded() {
    return hasEnded;
  }

  /// Closes the connection if it carries no tunnels and no other streams. A suspect connection is
  /// kept until it has a replacement, because it may recover first.
  ///
  /// @return whether it no longer needs probes: it was closed, or it has ended and the proxy closes
  ///   it after its TCP tunnels
  boolean closeIfUnused(boolean hasReplacement) {
    if (carriesTunnels() || (isSuspect && !hasEnded && !hasReplacement)) {
      return false;
    }
    boolean isUnused = link.openStreams() == 0;
    if (isUnused) {
      link.close("no longer used");
    }
    return isUnused || hasEnded;
  }
}
