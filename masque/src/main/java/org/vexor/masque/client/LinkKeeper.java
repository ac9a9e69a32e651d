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
final class LinkKeeper {
  private static final Duration REDIAL_PAUSE = Duration.ofMillis(400);

  /// Covers the first seconds of an outage; after that the regular retries are as fast.
  private static final int REDIALS = 8;

  private final EventLoop control;
  private final ClientOptions options;
  private final List<Dialer> dialers;
  private final StatusBoard board;
  private final Backoff backoff;
  private final TunnelOpener tunnels;
  private final RequestDesk requests;
  private final List<HeldLink> links = new ArrayList<>();
  private final Set<HeldLink> retired = new LinkedHashSet<>();
  private Optional<LinkRace> race = Optional.empty();
  private boolean dialling;
  private int failures;
  private boolean closed;

  /// @param dialers in order of preference
  LinkKeeper(EventLoop control, ClientOptions options, List<Dialer> dialers, StatusBoard board) {
    this.control = control;
    this.options = options;
    this.dialers = dialers;
    this.board = board;
    this.backoff =
        new Backoff(
            options.times().firstPause(), options.times().longestPause(), new SecureRandom());
    this.tunnels = new TunnelOpener(this, options);
    this.requests = new RequestDesk(this, board);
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
    every(options.times().probeInterval(), this::lookForSilence);
    every(options.times().returnInterval(), this::lookForBetter);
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
                up(link);
              }

              @Override
              public void better(ProxyLink link) {
                up(link);
              }

              @Override
              public void failed(Dialer dialer, String why) {
                board.dialFailed(dialer.name(), why);
              }

              @Override
              public void lost(String why) {
                dialling = false;
                failures++;
                board.unreachable(why);
                var _ =
                    control.schedule(
                        LinkKeeper.this::race,
                        backoff.pause(failures).toNanos(),
                        TimeUnit.NANOSECONDS);
              }
            });
    race = Optional.of(next);
    next.start();
  }

  private void up(ProxyLink link) {
    if (closed) {
      link.close("the client was closed");
      return;
    }
    var held = new HeldLink(link, System.nanoTime());
    var _ = link.closed().thenAcceptAsync(why -> down(held, why), control);
    use(held);
  }

  private void use(HeldLink held) {
    links.add(held);
    links.sort(Comparator.comparing(each -> each.link.version()));
    retireWorse();
    board.connected(held.link.version());
    tunnels.linkUp();
    requests.look();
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
          boolean unused = held.isUnused() && !(held.doubted && links.isEmpty());
          if (unused) {
            held.link.close("no longer used");
          }
          return unused;
        });
  }

  /// Called when a connection closes or receives GOAWAY. After GOAWAY its tunnels continue.
  private void down(HeldLink held, String why) {
    boolean had = links.remove(held);
    retired.remove(held);
    if (had) {
      lookForAnother(why);
    }
  }

  private void lookForAnother(String why) {
    if (!closed && links.isEmpty()) {
      board.unreachable(why);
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
  private void doubt(HeldLink held) {
    held.doubted = true;
    boolean _ = links.remove(held);
    boolean _ = retired.add(held);
    tunnels.doubt(held, silence());
    lookForAnother(silence());
  }

  private String silence() {
    return "no response from the proxy for " + options.times().deadAfter().toMillis() + " ms";
  }

  /// Called when a suspect connection responds again.
  private void trust(HeldLink held) {
    held.doubted = false;
    tunnels.trust(held);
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
            REDIAL_PAUSE.toNanos(),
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
    up(link);
  }

  private void probe() {
    long nowNs = System.nanoTime();
    Duration interval = options.times().probeInterval();
    for (HeldLink held : all()) {
      held.look(nowNs);
      boolean silent = held.isSilent(interval, options.times().deadAfter());
      if (held.isLost(interval)) {
        held.link.close("the connection to the proxy timed out");
      } else if (silent && links.contains(held)) {
        doubt(held);
      } else if (!silent && held.doubted) {
        trust(held);
      } else if (held.doubted && !links.isEmpty()) {
        held.leaveFor(links.getFirst(), nowNs, silence());
      }
      // The proxy raises its stream limit without notice.
      held.full = false;
    }
    closeUnused();
    tunnels.look();
    requests.look();
  }

  private List<HeldLink> all() {
    var all = new ArrayList<>(links);
    all.addAll(retired);
    return all;
  }

  private void lookForSilence() {
    if (!links.isEmpty()) {
      board.capsulesInVain(tunnels.capsulesInVain(System.nanoTime()));
    }
  }

  private void lookForBetter() {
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
                    up(link);
                  } else {
                    board.dialFailed(dialer.name(), DialException.reason(failure));
                    race();
                  }
                },
                control);
  }

  /// A connection with capacity for a stream. If there is none, opens another within the limit, and
  /// returns empty.
  Optional<HeldLink> room() {
    Optional<HeldLink> found = links.stream().filter(held -> !held.full).findFirst();
    if (found.isEmpty() && !links.isEmpty() && links.size() < options.links() && !dialling) {
      boolean best = links.getFirst().link.version() == options.versions().getFirst();
      dial(best ? dialers.getFirst() : dialers.getLast());
    }
    return found;
  }

  boolean isHeld(HeldLink held) {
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
    List<HeldLink> all = all();
    links.clear();
    retired.clear();
    all.forEach(held -> held.link.close("the client was closed"));
    board.closed();
    requests.look();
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
