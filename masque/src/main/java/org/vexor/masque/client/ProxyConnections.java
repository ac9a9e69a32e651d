package org.vexor.masque.client;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.link.Dialer;
import org.vexor.masque.link.PathMtu;
import org.vexor.masque.link.ProxyLink;
import org.vexor.quic.tls.TlsOptions;

/// Maintains the client's connections (links) to the proxy: connects, probes for liveness, fails
/// over, and returns to the preferred HTTP version. Confined to the client's control event loop
/// unless noted.
///
/// An active connection accepts new tunnels. A retired connection accepts none: its UDP and IP
/// tunnels move to an active connection, and it is closed once its TCP tunnels have ended. A
/// connection is retired when one with a more preferred HTTP version becomes active, when the proxy
/// sends GOAWAY, or when it is suspect, which means that the proxy has stopped responding on it.
final class ProxyConnections {
  private static final String CAPSULES_IGNORED =
      "QUIC datagrams were not negotiated and capsules get no response; the proxy may not support them";

  private final EventLoop controlLoop;
  private final StatusPublisher status;
  private final List<Dialer> dialers;
  private final int minPayloadBytes;
  private final Failback failback;
  private final LinkOpener linkOpener;
  private final TunnelOpener tunnels;
  private final RequestDispatcher requests;
  private final List<LinkState> activeLinks = new ArrayList<>();
  private final Set<LinkState> retiredLinks = new LinkedHashSet<>();
  private final FlowCounters flowCounters;
  private volatile ClientOptions options;
  private boolean closed;

  /// Creates an instance that connects once [#start] is called.
  ///
  /// @param dialers the dialers, in order of preference
  /// @param minPayloadBytes the payload size that the path MTU must allow
  ProxyConnections(
      EventLoop controlLoop,
      ClientOptions options,
      List<Dialer> dialers,
      StatusPublisher status,
      int minPayloadBytes,
      FlowCounters flowCounters) {
    this.dialers = dialers;
    this.flowCounters = flowCounters;
    this.minPayloadBytes = minPayloadBytes;
    this.controlLoop = controlLoop;
    this.options = options;
    this.status = status;
    this.failback = new Failback(options.timeouts(), status);
    this.linkOpener = new LinkOpener(this, dialers, status, failback);
    this.tunnels = new TunnelOpener(this, options.timeouts());
    this.requests = new RequestDispatcher(this, status);
  }

  /// Returns an instance that dials like this one, and adds to its counters.
  ProxyConnections secondary(StatusPublisher publisher) {
    return new ProxyConnections(
        controlLoop, options, dialers, publisher, minPayloadBytes, flowCounters);
  }

  EventLoop controlLoop() {
    return controlLoop;
  }

  /// The totals of all tunnels. Thread-safe.
  FlowCounters flowCounters() {
    return flowCounters;
  }

  TunnelOpener tunnels() {
    return tunnels;
  }

  /// The options, with the current credentials. Thread-safe.
  ClientOptions options() {
    return options;
  }

  /// Replaces the credentials, and retries the tunnels that were refused. Thread-safe.
  void updateCredentials(TlsOptions tls, Credentials credentials) {
    options = options.withTls(tls).withCredentials(credentials);
    try {
      controlLoop.execute(tunnels::openAll);
    } catch (RejectedExecutionException _) {
      // The client was closed, so there are no tunnels.
    }
  }

  void start() {
    linkOpener.race();
    schedulePeriodic(options.timeouts().probeInterval(), this::probe);
    schedulePeriodic(options.timeouts().probeInterval(), this::checkLimitations);
    schedulePeriodic(options.timeouts().http3RetryInterval(), this::tryPreferredVersion);
  }

  private void schedulePeriodic(Duration interval, Runnable task) {
    var _ =
        controlLoop.scheduleWithFixedDelay(
            () -> {
              if (!closed) {
                task.run();
              }
            },
            interval.toNanos(),
            interval.toNanos(),
            TimeUnit.NANOSECONDS);
  }

  /// Activates a new connection, or starts its hold-down time if it would replace a fallback.
  void onConnected(ProxyLink link) {
    if (closed) {
      link.close("the client was closed");
      return;
    }
    var linkState = new LinkState(link, System.nanoTime());
    var _ = link.closed().thenAcceptAsync(reason -> onClosed(linkState, reason), controlLoop);
    if (isImprovement(link)) {
      failback.offer(linkState);
    } else {
      activate(linkState);
    }
  }

  /// Whether there are active connections, and `link` has a more preferred HTTP version.
  boolean isImprovement(ProxyLink link) {
    return !activeLinks.isEmpty() && link.version().compareTo(activeVersion()) < 0;
  }

  private HttpVersion activeVersion() {
    return activeLinks.getFirst().link.version();
  }

  private boolean isPreferred(HttpVersion version) {
    return version == options.versions().getFirst();
  }

  private void activate(LinkState linkState) {
    activeLinks.add(linkState);
    activeLinks.sort(Comparator.comparing(each -> each.link.version()));
    while (activeLinks.getLast().link.version() != activeVersion()) {
      retiredLinks.add(activeLinks.removeLast());
    }
    status.connected(versionInUse());
    tunnels.openAll();
    drainRetired();
    requests.retryQueued();
  }

  /// The least preferred HTTP version that accepts new tunnels, or carries a tunnel that has failed
  /// to move within the liveness timeout.
  private HttpVersion versionInUse() {
    ClientTimeouts timeouts = options.timeouts();
    if (!activeLinks.getFirst().isOlderThan(timeouts.probeInterval(), timeouts.livenessTimeout())) {
      return activeVersion();
    }
    return retiredLinks.stream()
        .filter(each -> !each.isSuspect && !each.hasEnded() && each.carriesTunnels())
        .map(each -> each.link.version())
        .reduce(activeVersion(), BinaryOperator.maxBy(Comparator.naturalOrder()));
  }

  /// Moves the tunnels of retired connections to an active one, and closes the unused connections.
  private void drainRetired() {
    if (!activeLinks.isEmpty()) {
      for (LinkState linkState : retiredLinks) {
        linkState.moveTunnels(
            linkState.isSuspect
                ? unresponsiveReason()
                : "moving to a new connection over " + activeVersion().label());
      }
    }
    retiredLinks.removeIf(linkState -> linkState.closeIfUnused(!activeLinks.isEmpty()));
  }

  /// Called when a connection closes or receives GOAWAY. Open tunnels continue after GOAWAY, so a
  /// connection that carries any is still probed.
  private void onClosed(LinkState linkState, String reason) {
    linkState.end();
    // A proxy may close an idle connection, which says nothing about the HTTP version.
    retire(linkState, reason, linkState.wasRecentlyUsed());
  }

  /// Retires a connection if it is active, and reconnects if no active connection remains.
  private void retire(LinkState linkState, String reason, boolean isFailure) {
    if (!activeLinks.remove(linkState)) {
      return;
    }
    retiredLinks.add(linkState);
    if (activeLinks.isEmpty()) {
      status.unreachable(reason);
      failback.cancel();
      if (isFailure && isPreferred(linkState.link.version())) {
        failback.onFailure(linkState);
      }
      linkOpener.reconnect();
    }
  }

  /// Retires an unresponsive connection as suspect. Its TCP tunnels cannot move, and wait for it to
  /// recover.
  private void suspect(LinkState linkState) {
    linkState.isSuspect = true;
    tunnels.suspect(linkState, unresponsiveReason());
    retire(linkState, unresponsiveReason(), true);
  }

  private String unresponsiveReason() {
    return "no response from the proxy for "
        + options.timeouts().livenessTimeout().toMillis()
        + " ms";
  }

  /// Called when a suspect connection responds again.
  private void recover(LinkState linkState) {
    linkState.isSuspect = false;
    tunnels.recover(linkState);
    if (activeLinks.isEmpty() && !linkState.hasEnded()) {
      linkOpener.cancelRace();
      boolean _ = retiredLinks.remove(linkState);
      activate(linkState);
    }
  }

  /// Probes each connection, updates its state from the result, and retries queued requests.
  private void probe() {
    long nowNs = System.nanoTime();
    Duration interval = options.timeouts().probeInterval();
    for (LinkState linkState : allLinks()) {
      linkState.probe(nowNs);
      boolean isUnresponsive =
          linkState.isUnresponsive(interval, options.timeouts().livenessTimeout());
      if (linkState.hasTimedOut(interval) && !linkState.hasEnded()) {
        linkState.link.close("the connection to the proxy timed out");
      } else if (isUnresponsive && !linkState.isSuspect) {
        suspect(linkState);
      } else if (!isUnresponsive && linkState.isSuspect) {
        recover(linkState);
      }
      // No event reports a raised stream limit, so clear the flag and let requests try again.
      linkState.isAtStreamLimit = false;
    }
    reportVersion();
    failback.probe(nowNs).ifPresent(this::activate);
    drainRetired();
    tunnels.openNextQueued();
    requests.retryQueued();
  }

  /// Keeps the client's status at [#versionInUse].
  private void reportVersion() {
    if (activeLinks.isEmpty()) {
      return;
    }
    HttpVersion inUse = versionInUse();
    if (inUse != activeVersion()) {
      status.dialFailed(activeVersion().label(), "connected, but some tunnels have not moved yet");
    }
    if (!status.status().version().equals(Optional.of(inUse))) {
      status.connected(inUse);
    }
  }

  private List<LinkState> allLinks() {
    var allLinks = new ArrayList<>(activeLinks);
    allLinks.addAll(retiredLinks);
    return allLinks;
  }

  /// Reports a connection that does not carry all payloads.
  private void checkLimitations() {
    if (activeLinks.isEmpty()) {
      return;
    }
    boolean areCapsulesIgnored = tunnels.areCapsulesIgnored(System.nanoTime());
    int maxBytes = maxPayloadBytes();
    if (maxBytes < minPayloadBytes
        && activeLinks
            .getFirst()
            .isOlderThan(options.timeouts().probeInterval(), PathMtu.DISCOVERY_TIME)) {
      status.setLimitation(PathMtu.tooSmall(maxBytes, minPayloadBytes) + "; allow HTTP/2");
    } else {
      status.setLimitation(areCapsulesIgnored ? CAPSULES_IGNORED : "");
    }
  }

  /// Tries to connect over the preferred HTTP version, if a fallback version is in use.
  private void tryPreferredVersion() {
    if (!activeLinks.isEmpty() && !isPreferred(activeVersion()) && !failback.hasCandidate()) {
      linkOpener.dialPreferred();
    }
  }

  /// Returns an active connection that has not reached its stream limit. If all have reached it,
  /// returns empty and starts opening another connection, up to the configured maximum.
  Optional<LinkState> availableLink() {
    Optional<LinkState> available =
        activeLinks.stream().filter(linkState -> !linkState.isAtStreamLimit).findFirst();
    if (available.isEmpty()
        && !activeLinks.isEmpty()
        && activeLinks.size() < options.maxConnections()) {
      linkOpener.dialAdditional(isPreferred(activeVersion()));
    }
    return available;
  }

  boolean isActive(LinkState linkState) {
    return activeLinks.contains(linkState);
  }

  /// Sends a request that is not [Reopenable], such as CONNECT. Thread-safe.
  void request(RequestHead head, ResponseHandler handler) {
    controlLoop.execute(() -> requests.send(head, handler));
  }

  /// Unregisters a tunnel that has been closed. Thread-safe.
  void closed(Reopenable tunnel) {
    try {
      controlLoop.execute(() -> tunnels.remove(tunnel));
    } catch (RejectedExecutionException _) {
      // The client was closed, so there are no tunnels.
    }
  }

  void close() {
    closed = true;
    linkOpener.cancelRace();
    failback.cancel();
    tunnels.close();
    List<LinkState> allLinks = allLinks();
    activeLinks.clear();
    retiredLinks.clear();
    allLinks.forEach(linkState -> linkState.link.close("the client was closed"));
    status.closed();
    requests.retryQueued();
  }

  boolean isClosed() {
    return closed;
  }

  /// The maximum UDP payload of a new tunnel; 0 without a connection.
  int maxPayloadBytes() {
    return activeLinks.isEmpty() ? 0 : activeLinks.getFirst().link.maxPayloadBytes();
  }

  /// The number of active connections.
  int linkCount() {
    return activeLinks.size();
  }
}
