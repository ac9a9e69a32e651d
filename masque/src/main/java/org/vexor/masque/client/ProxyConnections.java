package org.vexor.masque.client;

import io.netty.channel.EventLoop;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.link.DialException;
import org.vexor.masque.link.Dialer;
import org.vexor.masque.link.LinkRace;
import org.vexor.masque.link.ProxyLink;
import org.vexor.quic.cache.Backoff;

/// Maintains the client's connections (links) to the proxy: connects, probes for liveness, fails
/// over, and returns to the preferred HTTP version. Confined to the client's control event loop
/// unless noted.
///
/// An active connection accepts new tunnels. A retired connection accepts none, and is closed once
/// it is unused. A connection is retired when one with a more preferred HTTP version exists, or
/// when it is suspect, which means that the proxy has stopped responding on it.
final class ProxyConnections {
  private static final Duration REDIAL_INTERVAL = Duration.ofMillis(400);

  /// The number of extra connection attempts that [#redial] makes in the first seconds of an
  /// outage. In a longer outage, only the regular retries with backoff continue.
  private static final int MAX_REDIALS = 8;

  private final EventLoop controlLoop;
  private final ClientOptions options;
  private final List<Dialer> dialers;
  private final StatusPublisher status;
  private final Backoff backoff;
  private final TunnelOpener tunnels;
  private final RequestDispatcher requests;
  private final List<LinkState> activeLinks = new ArrayList<>();
  private final Set<LinkState> retiredLinks = new LinkedHashSet<>();
  private Optional<LinkRace> race = Optional.empty();
  private boolean isDialing;
  private int consecutiveFailures;
  private boolean closed;

  /// Creates an instance that connects once [#start] is called.
  ///
  /// @param dialers the dialers, in order of preference
  ProxyConnections(
      EventLoop controlLoop, ClientOptions options, List<Dialer> dialers, StatusPublisher status) {
    this.controlLoop = controlLoop;
    this.options = options;
    this.dialers = dialers;
    this.status = status;
    this.backoff =
        new Backoff(
            options.timeouts().initialBackoff(),
            options.timeouts().maxBackoff(),
            new SecureRandom());
    this.tunnels = new TunnelOpener(this, options);
    this.requests = new RequestDispatcher(this, status);
  }

  EventLoop controlLoop() {
    return controlLoop;
  }

  TunnelOpener tunnels() {
    return tunnels;
  }

  void start() {
    race();
    schedulePeriodic(options.timeouts().probeInterval(), this::probe);
    schedulePeriodic(options.timeouts().probeInterval(), this::checkCapsules);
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

  /// Races the dialers against each other, unless a connection exists or is being opened. Retries
  /// with backoff if all of them fail.
  private void race() {
    if (closed || isDialing || !activeLinks.isEmpty()) {
      return;
    }
    isDialing = true;
    var newRace =
        new LinkRace(
            controlLoop,
            dialers,
            options.timeouts().tcpFallbackDelay(),
            new LinkRace.Outcome() {
              @Override
              public void won(ProxyLink link) {
                isDialing = false;
                consecutiveFailures = 0;
                onConnected(link);
              }

              @Override
              public void better(ProxyLink link) {
                onConnected(link);
              }

              @Override
              public void failed(Dialer dialer, String reason) {
                status.dialFailed(dialer.name(), reason);
              }

              @Override
              public void lost(String reason) {
                isDialing = false;
                if (!activeLinks.isEmpty()) {
                  return; // an earlier dial has succeeded meanwhile
                }
                consecutiveFailures++;
                status.unreachable(reason);
                var _ =
                    controlLoop.schedule(
                        ProxyConnections.this::race,
                        backoff.pause(consecutiveFailures).toNanos(),
                        TimeUnit.NANOSECONDS);
              }
            });
    race = Optional.of(newRace);
    newRace.start();
  }

  private void onConnected(ProxyLink link) {
    if (closed) {
      link.close("the client was closed");
      return;
    }
    var linkState = new LinkState(link, System.nanoTime());
    var _ = link.closed().thenAcceptAsync(reason -> onClosed(linkState, reason), controlLoop);
    activate(linkState);
  }

  private void activate(LinkState linkState) {
    activeLinks.add(linkState);
    activeLinks.sort(Comparator.comparing(each -> each.link.version()));
    retireLessPreferred();
    status.connected(activeLinks.getFirst().link.version());
    tunnels.onConnected();
    requests.retryQueued();
  }

  /// Retires the connections whose HTTP version is less preferred than that of the best connection.
  private void retireLessPreferred() {
    ProxyLink preferred = activeLinks.getFirst().link;
    activeLinks.removeIf(
        linkState -> {
          boolean isLessPreferred = linkState.link.version().compareTo(preferred.version()) > 0;
          if (isLessPreferred) {
            retiredLinks.add(linkState);
          }
          return isLessPreferred;
        });
    closeUnused();
  }

  /// Closes the retired connections that are no longer needed.
  void closeUnused() {
    retiredLinks.removeIf(linkState -> linkState.closeIfUnused(!activeLinks.isEmpty()));
  }

  /// Called when a connection closes or receives GOAWAY. Open tunnels continue after GOAWAY, so a
  /// connection with movable requests is still probed.
  private void onClosed(LinkState linkState, String reason) {
    boolean wasActive = activeLinks.remove(linkState);
    boolean _ = linkState.end() ? retiredLinks.add(linkState) : retiredLinks.remove(linkState);
    if (wasActive) {
      reconnect(reason);
    }
  }

  private void reconnect(String reason) {
    if (!closed && activeLinks.isEmpty()) {
      status.unreachable(reason);
      cancelRace();
      race();
      redial(MAX_REDIALS);
    }
  }

  private void cancelRace() {
    race.ifPresent(LinkRace::cancel);
    isDialing = false;
    consecutiveFailures = 0;
  }

  /// Retires an unresponsive connection as suspect, and opens a replacement if no active connection
  /// remains. UDP tunnels and [MovableRequest]s migrate to the replacement. TCP tunnels cannot
  /// migrate, and wait for the old connection to recover.
  private void suspect(LinkState linkState) {
    linkState.isSuspect = true;
    boolean _ = retiredLinks.add(linkState);
    tunnels.suspect(linkState, unresponsiveReason());
    if (activeLinks.remove(linkState)) {
      reconnect(unresponsiveReason());
    }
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
      cancelRace();
      boolean _ = retiredLinks.remove(linkState);
      activate(linkState);
    }
  }

  /// Starts up to `remainingAttempts` extra connection attempts at short intervals, until a
  /// connection exists. This speeds up reconnecting to a proxy that is restarting: the first QUIC
  /// Initial packet is lost, and QUIC retransmits it only after one second and again after three.
  private void redial(int remainingAttempts) {
    var _ =
        controlLoop.schedule(
            () -> {
              if (closed || !activeLinks.isEmpty() || remainingAttempts == 0) {
                return;
              }
              var _ =
                  dialers
                      .getFirst()
                      .dial()
                      .whenCompleteAsync(
                          (link, failure) -> {
                            if (failure == null) {
                              onRedialed(link);
                            }
                          },
                          controlLoop);
              redial(remainingAttempts - 1);
            },
            REDIAL_INTERVAL.toNanos(),
            TimeUnit.NANOSECONDS);
  }

  private void onRedialed(ProxyLink link) {
    // The new link is redundant if an active link has the same or a preferred HTTP version.
    if (!activeLinks.isEmpty()
        && activeLinks.getFirst().link.version().compareTo(link.version()) <= 0) {
      link.close("another connection was established first");
      return;
    }
    cancelRace();
    onConnected(link);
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
      } else if (linkState.isSuspect && !activeLinks.isEmpty()) {
        linkState.migrateTo(activeLinks.getFirst(), nowNs, unresponsiveReason());
      }
      // No event reports a raised stream limit, so clear the flag and let requests try again.
      linkState.isAtStreamLimit = false;
    }
    closeUnused();
    tunnels.openNextQueued();
    requests.retryQueued();
  }

  private List<LinkState> allLinks() {
    var allLinks = new ArrayList<>(activeLinks);
    allLinks.addAll(retiredLinks);
    return allLinks;
  }

  /// Updates the client's status with whether the proxy appears to ignore DATAGRAM capsules.
  private void checkCapsules() {
    if (!activeLinks.isEmpty()) {
      status.setCapsulesIgnored(tunnels.areCapsulesIgnored(System.nanoTime()));
    }
  }

  /// Tries to connect over the preferred HTTP version, if a fallback version is in use.
  private void tryPreferredVersion() {
    boolean isLessPreferred =
        !activeLinks.isEmpty()
            && activeLinks.getFirst().link.version().compareTo(options.versions().getFirst()) > 0;
    if (isLessPreferred && !isDialing) {
      dial(dialers.getFirst());
    }
  }

  private void dial(Dialer dialer) {
    isDialing = true;
    var _ =
        dialer
            .dial()
            .whenCompleteAsync(
                (link, failure) -> {
                  isDialing = false;
                  if (failure == null) {
                    onConnected(link);
                  } else {
                    status.dialFailed(dialer.name(), DialException.reason(failure));
                    race();
                  }
                },
                controlLoop);
  }

  /// Returns an active connection that has not reached its stream limit. If all have reached it,
  /// returns empty and starts opening another connection, up to the configured maximum.
  Optional<LinkState> availableLink() {
    Optional<LinkState> available =
        activeLinks.stream().filter(linkState -> !linkState.isAtStreamLimit).findFirst();
    if (available.isEmpty()
        && !activeLinks.isEmpty()
        && activeLinks.size() < options.maxConnections()
        && !isDialing) {
      // Use the first dialer if the preferred HTTP version is in use, and else the fallback.
      boolean preferred = activeLinks.getFirst().link.version() == options.versions().getFirst();
      dial(preferred ? dialers.getFirst() : dialers.getLast());
    }
    return available;
  }

  boolean isActive(LinkState linkState) {
    return activeLinks.contains(linkState);
  }

  /// Sends a request that does not belong to a [ManagedTunnel], such as CONNECT. Thread-safe.
  void request(RequestHead head, ResponseHandler handler) {
    controlLoop.execute(() -> requests.send(head, handler));
  }

  /// Unregisters a tunnel that has been closed. Thread-safe.
  void closed(ManagedTunnel tunnel) {
    controlLoop.execute(() -> tunnels.remove(tunnel));
  }

  void close() {
    closed = true;
    race.ifPresent(LinkRace::cancel);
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
