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

/// Maintains the connections to the proxy: connects, probes, fails over, and returns to the
/// preferred HTTP version. Confined to the control loop unless noted.
final class ProxyConnections {
  private static final Duration REDIAL_INTERVAL = Duration.ofMillis(400);

  /// Covers the first seconds of an outage; after that the regular retries are as fast.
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
  private boolean dialling;
  private int failures;
  private boolean closed;

  /// @param dialers in order of preference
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
    every(options.times().probeInterval(), this::probe);
    every(options.times().probeInterval(), this::checkCapsules);
    every(options.times().returnInterval(), this::tryPreferredVersion);
  }

  private void every(Duration interval, Runnable task) {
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

  private void race() {
    if (closed || dialling || !links.isEmpty()) {
      return;
    }
    dialling = true;
    var next =
        new LinkRace(
            control,
            dialers,
            options.times().headStart(),
            new LinkRace.Outcome() {
              @Override
              public void won(ProxyLink link) {
                dialling = false;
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
                dialling = false;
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
    var held = new LinkState(link, System.nanoTime());
    var _ = link.closed().thenAcceptAsync(why -> onClosed(held, why), control);
    use(held);
  }

  private void use(LinkState held) {
    links.add(held);
    links.sort(Comparator.comparing(each -> each.link.version()));
    retireWorse();
    status.connected(held.link.version());
    tunnels.linkUp();
    requests.retryQueued();
  }

  /// Retires connections of a worse version than the best. They get no new tunnels, and theirs
  /// move.
  private void retireWorse() {
    ProxyLink best = links.getFirst().link;
    links.removeIf(
        held -> {
          boolean worse = held.link.version().compareTo(best.version()) > 0;
          if (worse) {
            retired.add(held);
          }
          return worse;
        });
    closeUnused();
  }

  /// Closes retired connections that are unused. A suspect one is kept while there is no other,
  /// since it may recover first.
  void closeUnused() {
    retired.removeIf(
        held -> {
          boolean unused = held.isUnused() && !(held.isSuspect && links.isEmpty());
          if (unused) {
            held.link.close("no longer used");
          }
          return unused;
        });
  }

  /// Called when a connection closes or receives GOAWAY. After GOAWAY its tunnels continue.
  private void onClosed(LinkState held, String why) {
    boolean had = links.remove(held);
    retired.remove(held);
    if (had) {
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
    dialling = false;
    failures = 0;
  }

  /// Marks a silent connection as suspect, and starts replacing it. Tunnels that can will move; TCP
  /// tunnels wait.
  private void suspect(LinkState held) {
    held.isSuspect = true;
    boolean _ = links.remove(held);
    boolean _ = retired.add(held);
    tunnels.suspect(held, silence());
    reconnect(silence());
  }

  private String silence() {
    return "no response from the proxy for " + options.times().deadAfter().toMillis() + " ms";
  }

  /// Called when a suspect connection responds again.
  private void recover(LinkState held) {
    held.isSuspect = false;
    tunnels.recover(held);
    if (links.isEmpty()) {
      cancelRace();
      boolean _ = retired.remove(held);
      use(held);
    }
  }

  /// Starts further attempts at short intervals. A restarting proxy loses the first Initial packet,
  /// which QUIC retransmits only after one and then three seconds.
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
                              redialled(link);
                            }
                          },
                          control);
              redial(times - 1);
            },
            REDIAL_INTERVAL.toNanos(),
            TimeUnit.NANOSECONDS);
  }

  private void redialled(ProxyLink link) {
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
    for (LinkState held : all()) {
      held.probe(nowNs);
      boolean silent = held.isSilent(interval, options.times().deadAfter());
      if (held.isLost(interval)) {
        held.link.close("the connection to the proxy timed out");
      } else if (silent && links.contains(held)) {
        suspect(held);
      } else if (!silent && held.isSuspect) {
        recover(held);
      } else if (held.isSuspect && !links.isEmpty()) {
        held.migrateTo(links.getFirst(), nowNs, silence());
      }
      // The proxy raises its stream limit without notice.
      held.full = false;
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

  private void checkCapsules() {
    if (!links.isEmpty()) {
      status.setCapsulesIgnored(tunnels.areCapsulesIgnored(System.nanoTime()));
    }
  }

  private void tryPreferredVersion() {
    boolean worse =
        !links.isEmpty()
            && links.getFirst().link.version().compareTo(options.versions().getFirst()) > 0;
    if (worse && !dialling) {
      dial(dialers.getFirst());
    }
  }

  private void dial(Dialer dialer) {
    dialling = true;
    var _ =
        dialer
            .dial()
            .whenCompleteAsync(
                (link, failure) -> {
                  dialling = false;
                  if (failure == null) {
                    onConnected(link);
                  } else {
                    status.dialFailed(dialer.name(), DialException.reason(failure));
                    race();
                  }
                },
                control);
  }

  /// A connection with capacity for a stream. If there is none, opens another within the limit, and
  /// returns empty.
  Optional<LinkState> availableLink() {
    Optional<LinkState> found = links.stream().filter(held -> !held.full).findFirst();
    if (found.isEmpty() && !links.isEmpty() && links.size() < options.links() && !dialling) {
      boolean best = links.getFirst().link.version() == options.versions().getFirst();
      dial(best ? dialers.getFirst() : dialers.getLast());
    }
    return found;
  }

  boolean isActive(LinkState held) {
    return links.contains(held);
  }

  /// Sends a request that is not a managed UDP tunnel. Thread-safe.
  void request(RequestHead head, ResponseHandler handler) {
    control.execute(() -> requests.send(head, handler));
  }

  /// Called when the user closes a tunnel. Thread-safe.
  void closed(ManagedTunnel tunnel) {
    control.execute(() -> tunnels.forget(tunnel));
  }

  void close() {
    closed = true;
    race.ifPresent(LinkRace::cancel);
    tunnels.close();
    List<LinkState> all = all();
    links.clear();
    retired.clear();
    all.forEach(held -> held.link.close("the client was closed"));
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
