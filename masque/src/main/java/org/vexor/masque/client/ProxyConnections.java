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

/// Maintains the client's connections to the proxy: connects, probes for liveness, fails over, and
/// returns to the preferred HTTP version. Confined to the client's control event loop unless noted.
///
/// An active connection accepts new tunnels. A retired connection accepts none, and is closed once
/// it is unused. A connection is retired when one with a better HTTP version exists, or when it is
/// suspect, which means that the proxy has stopped responding on it.
final class ProxyConnections {
  private static final Duration REDIAL_INTERVAL = Duration.ofMillis(400);

  /// The number of extra connection attempts that [#redial] makes in the first seconds of an
  /// outage. In a longer outage, only the regular retries with backoff continue.
  private static final int REDIALS = 8;

  private final EventLoop control;
  private final ClientOptions options;
  private final List<Dialer> dialers;
  private final StatusPublisher status;
  private final Backoff backoff;
  private final TunnelOpener tunnels;
  private final RequestDispatcher requests;
  private final List<LinkState> links = new ArrayList<>();
  private final Set<LinkState> retired = new LinkedHashSet<>();
  private Optional<LinkRace> race = Optional.empty();
  private boolean isDialing;
  private int failures;
  private boolean closed;

  /// Creates an instance that connects once [#start] is called.
  ///
  /// @param dialers the dialers, in order of preference
  ProxyConnections(
      EventLoop control, ClientOptions options, List<Dialer> dialers, StatusPublisher status) {
    this.control = control;
    this.options = options;
    this.dialers = dialers;
    this.status = status;
    this.backoff =
        new Backoff(
            options.times().firstPause(), options.times().longestPause(), new SecureRandom());
    this.tunnels = new TunnelOpener(this, options);
    this.requests = new RequestDispatcher(this, status);
  }

  EventLoop control() {
    return control;
  }

  TunnelOpener tunnels() {
    return tunnels;
  }

  void start() {
    race();
    schedulePeriodic(options.times().probeInterval(), this::probe);
    schedulePeriodic(options.times().probeInterval(), this::checkCapsules);
    schedulePeriodic(options.times().returnInterval(), this::tryPreferredVersion);
  }

  private void schedulePeriodic(Duration interval, Runnable task) {
    var _ =
        control.scheduleWithFixedDelay(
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
    if (closed || isDialing || !links.isEmpty()) {
      return;
    }
    isDialing = true;
    var next =
        new LinkRace(
            control,
            dialers,
            options.times().headStart(),
            new LinkRace.Outcome() {
              @Override
              public void won(ProxyLink link) {
                isDialing = false;
                failures = 0;
                onConnected(link);
              }

              @Override
              public void better(ProxyLink link) {
                onConnected(link);
              }

              @Override
              public void failed(Dialer dialer, String why) {
                status.dialFailed(dialer.name(), why);
              }

              @Override
              public void lost(String why) {
                isDialing = false;
                failures++;
                status.unreachable(why);
                var _ =
                    control.schedule(
                        ProxyConnections.this::race,
                        backoff.pause(failures).toNanos(),
                        TimeUnit.NANOSECONDS);
              }
            });
    race = Optional.of(next);
    next.start();
  }

  private void onConnected(ProxyLink link) {
    if (closed) {
      link.close("the client was closed");
      return;
    }
    var linkState = new LinkState(link, System.nanoTime());
    var _ = link.closed().thenAcceptAsync(why -> onClosed(linkState, why), control);
    use(linkState);
  }

  private void use(LinkState linkState) {
    links.add(linkState);
    links.sort(Comparator.comparing(each -> each.link.version()));
    retireWorse();
    status.connected(linkState.link.version());
    tunnels.onConnected();
    requests.retryQueued();
  }

  /// Retires the connections whose HTTP version is less preferred than that of the best connection.
  private void retireWorse() {
    ProxyLink best = links.getFirst().link;
    links.removeIf(
        linkState -> {
          boolean worse = linkState.link.version().compareTo(best.version()) > 0;
          if (worse) {
            retired.add(linkState);
          }
          return worse;
        });
    closeUnused();
  }

  /// Closes retired connections that are unused. A suspect connection is kept while there is no
  /// active one, because it may recover before a replacement is established.
  void closeUnused() {
    retired.removeIf(
        linkState -> {
          boolean unused = linkState.isUnused() && !(linkState.isSuspect && links.isEmpty());
          if (unused) {
            linkState.link.close("no longer used");
          }
          return unused;
        });
  }

  /// Called when a connection closes or receives GOAWAY. After GOAWAY, the tunnels that are already
  /// open on the connection keep working.
  private void onClosed(LinkState linkState, String why) {
    boolean wasActive = links.remove(linkState);
    retired.remove(linkState);
    if (wasActive) {
      reconnect(why);
    }
  }

  private void reconnect(String why) {
    if (!closed && links.isEmpty()) {
      status.unreachable(why);
      cancelRace();
      race();
      redial(REDIALS);
    }
  }

  private void cancelRace() {
    race.ifPresent(LinkRace::cancel);
    isDialing = false;
    failures = 0;
  }

  /// Retires an unresponsive connection as suspect, and opens a replacement if no active connection
  /// remains. UDP tunnels and [MovableRequest]s migrate to the replacement. TCP tunnels cannot
  /// migrate, and wait for the old connection to recover.
  private void suspect(LinkState linkState) {
    linkState.isSuspect = true;
    boolean _ = links.remove(linkState);
    boolean _ = retired.add(linkState);
    tunnels.suspect(linkState, silenceReason());
    reconnect(silenceReason());
  }

  private String silenceReason() {
    return "no response from the proxy for " + options.times().deadAfter().toMillis() + " ms";
  }

  /// Called when a suspect connection responds again.
  private void recover(LinkState linkState) {
    linkState.isSuspect = false;
    tunnels.recover(linkState);
    if (links.isEmpty()) {
      cancelRace();
      boolean _ = retired.remove(linkState);
      use(linkState);
    }
  }

  /// Starts up to `remainingAttempts` extra connection attempts at short intervals, until a
  /// connection exists. This speeds up reconnecting to a proxy that is restarting: the first QUIC
  /// Initial packet is lost, and QUIC retransmits it only after one second and again after three.
  private void redial(int times) {
    var _ =
        control.schedule(
            () -> {
              if (closed || !links.isEmpty() || times == 0) {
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
                          control);
              redial(times - 1);
            },
            REDIAL_INTERVAL.toNanos(),
            TimeUnit.NANOSECONDS);
  }

  private void onRedialed(ProxyLink link) {
    boolean worse =
        !links.isEmpty() && links.getFirst().link.version().compareTo(link.version()) <= 0;
    if (worse) {
      link.close("another connection was established first");
      return;
    }
    cancelRace();
    onConnected(link);
  }

  private void probe() {
    long nowNs = System.nanoTime();
    Duration interval = options.times().probeInterval();
    for (LinkState linkState : all()) {
      linkState.probe(nowNs);
      boolean silent = linkState.isSilent(interval, options.times().deadAfter());
      if (linkState.isLost(interval)) {
        linkState.link.close("the connection to the proxy timed out");
      } else if (silent && links.contains(linkState)) {
        suspect(linkState);
      } else if (!silent && linkState.isSuspect) {
        recover(linkState);
      } else if (linkState.isSuspect && !links.isEmpty()) {
        linkState.migrateTo(links.getFirst(), nowNs, silenceReason());
      }
      // Try the connection again, because no event reports a raised stream limit.
      linkState.isAtStreamLimit = false;
    }
    closeUnused();
    tunnels.openNextQueued();
    requests.retryQueued();
  }

  private List<LinkState> all() {
    var all = new ArrayList<>(links);
    all.addAll(retired);
    return all;
  }

  /// Updates the client's status with whether the proxy appears to ignore DATAGRAM capsules.
  private void checkCapsules() {
    if (!links.isEmpty()) {
      status.setCapsulesIgnored(tunnels.areCapsulesIgnored(System.nanoTime()));
    }
  }

  private void tryPreferredVersion() {
    boolean worse =
        !links.isEmpty()
            && links.getFirst().link.version().compareTo(options.versions().getFirst()) > 0;
    if (worse && !isDialing) {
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
                control);
  }

  /// Returns an active connection that has not reached its stream limit. If all have reached it,
  /// returns empty and starts opening another connection, up to the configured maximum.
  Optional<LinkState> availableLink() {
    Optional<LinkState> found =
        links.stream().filter(linkState -> !linkState.isAtStreamLimit).findFirst();
    if (found.isEmpty() && !links.isEmpty() && links.size() < options.links() && !isDialing) {
      boolean best = links.getFirst().link.version() == options.versions().getFirst();
      dial(best ? dialers.getFirst() : dialers.getLast());
    }
    return found;
  }

  boolean isActive(LinkState linkState) {
    return links.contains(linkState);
  }

  /// Sends a request other than that of a [ManagedTunnel]. Thread-safe.
  void request(RequestHead head, ResponseHandler handler) {
    control.execute(() -> requests.send(head, handler));
  }

  /// Called when the user closes a tunnel. Thread-safe.
  void closed(ManagedTunnel tunnel) {
    control.execute(() -> tunnels.remove(tunnel));
  }

  void close() {
    closed = true;
    race.ifPresent(LinkRace::cancel);
    tunnels.close();
    List<LinkState> all = all();
    links.clear();
    retired.clear();
    all.forEach(linkState -> linkState.link.close("the client was closed"));
    status.closed();
    requests.retryQueued();
  }

  boolean isClosed() {
    return closed;
  }

  /// The maximum UDP payload of a new tunnel; 0 without a connection.
  int maxPayloadBytes() {
    return links.isEmpty() ? 0 : links.getFirst().link.maxPayloadBytes();
  }

  /// The number of active connections.
  int linkCount() {
    return links.size();
  }
}
