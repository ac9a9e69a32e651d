package org.vexor.masque.client;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.bind.BoundRequest;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHead;
import org.vexor.quic.cache.Backoff;

/// Opens tunnels, reopens them with backoff, and moves them between connections. Confined to the
/// control loop.
final class TunnelOpener {
  /// This many capsules without any response, for this long, suggest that the proxy ignores them.
  private static final int ENOUGH_CAPSULES = 3;

  private static final long SILENCE_NS = 5_000_000_000L;

  private final LinkKeeper keeper;
  private final ClientOptions options;
  private final Backoff lossPause;
  private final Backoff refusalPause;
  private final Map<ManagedTunnel, Place> places = new LinkedHashMap<>();
  private final Set<Place> waiting = new LinkedHashSet<>();

  TunnelOpener(LinkKeeper keeper, ClientOptions options) {
    this.keeper = keeper;
    this.options = options;
    ClientTimes times = options.times();
    var random = new SecureRandom();
    lossPause = new Backoff(times.firstPause(), times.longestPause(), random);
    refusalPause = new Backoff(times.longestPause(), times.longestRefusalPause(), random);
  }

  void add(ManagedTunnel tunnel) {
    var place = new Place(tunnel);
    places.put(tunnel, place);
    open(place);
  }

  private boolean isWanted(Place place) {
    return places.containsKey(place.tunnel);
  }

  /// Opens a tunnel on an available connection, or queues it.
  private void open(Place place) {
    if (!isWanted(place) || place.opening) {
      return;
    }
    Optional<HeldLink> room = keeper.room();
    if (room.isPresent()) {
      openOn(place, room.get());
    } else {
      waiting.add(place);
    }
  }

  private void openOn(Place place, HeldLink held) {
    waiting.remove(place);
    place.moveTo(held);
    place.opening = true;
    FieldLines credentials = options.credentials().fields(true);
    RequestHead head =
        place.tunnel.isBound()
            ? BoundRequest.head(options.template(), credentials)
            : RequestHead.connectUdp(
                options.template().authority(),
                options.template().path(place.tunnel.target()),
                credentials);
    held.link.request(head, new TunnelAttempt(place.tunnel, new Told(place, held)));
  }

  /// Called for a new connection: opens the queued tunnels, and moves those on retired connections.
  void linkUp() {
    List<Place> all = new ArrayList<>(waiting);
    waiting.clear();
    all.forEach(this::open);
    for (Place place : List.copyOf(places.values())) {
      boolean elsewhere = place.link.filter(keeper::isHeld).isEmpty();
      if (elsewhere && !place.opening && !waiting.contains(place)) {
        open(place);
      }
    }
  }

  /// Tries the first queued tunnel. Its success triggers the next.
  void look() {
    waiting.stream().findFirst().ifPresent(this::open);
  }

  private void later(Place place, Backoff pause) {
    place.failures++;
    var _ =
        keeper
            .control()
            .schedule(
                () -> open(place), pause.pause(place.failures).toNanos(), TimeUnit.NANOSECONDS);
  }

  /// Detaches a tunnel from its connection, which may free a stream for a queued one.
  private void left(Place place) {
    place.leave();
    keeper.closeUnused();
    look();
  }

  /// Reports the tunnels of a silent connection as lost.
  void doubt(HeldLink held, String why) {
    on(held).forEach(place -> place.tunnel.doubt(why));
  }

  void trust(HeldLink held) {
    on(held).forEach(place -> place.tunnel.trust());
  }

  private List<Place> on(HeldLink held) {
    return places.values().stream()
        .filter(place -> place.link.filter(held::equals).isPresent())
        .toList();
  }

  void forget(ManagedTunnel tunnel) {
    Place place = places.remove(tunnel);
    if (place != null) {
      waiting.remove(place);
      left(place);
    }
  }

  /// Passes an attempt's result to the control loop.
  private final class Told implements TunnelAttempt.Outcome {
    private final Place place;
    private final HeldLink held;

    private Told(Place place, HeldLink held) {
      this.place = place;
      this.held = held;
    }

    private void onControl(Runnable task) {
      keeper.control().execute(task);
    }

    @Override
    public void opened() {
      onControl(
          () -> {
            place.opening = false;
            place.openedNs = System.nanoTime();
            keeper.closeUnused();
            // A better connection may have been established meanwhile.
            if (!keeper.isHeld(held)) {
              open(place);
            }
            look();
          });
    }

    @Override
    public void refused(ResponseHead head) {
      onControl(
          () -> {
            place.opening = false;
            left(place);
            if (place.tunnel.active().isEmpty()) {
              place.tunnel.state(new TunnelState.Refused(head.status(), head.proxyStatus()));
            }
            later(place, refusalPause);
          });
    }

    @Override
    public void failed(RequestFailure failure) {
      onControl(
          () -> {
            place.opening = false;
            if (failure.kind() == RequestFailure.Kind.NO_STREAM) {
              place.leave();
              held.full = true;
              open(place);
              return;
            }
            left(place);
            again(failure.toString(), failure.kind() == RequestFailure.Kind.CONNECTION);
          });
    }

    @Override
    public void lost(FlowEnd end) {
      onControl(
          () -> {
            long openNs = System.nanoTime() - place.openedNs;
            if (openNs > options.times().longestPause().toNanos()) {
              place.failures = 0;
            }
            place.opening = false;
            left(place);
            again(ManagedTunnel.reason(end), end.kind() == FlowEnd.Kind.CONNECTION_LOST);
          });
    }

    /// @param connection whether the connection failed; then there is no backoff, since
    ///   reconnecting has its own
    private void again(String why, boolean connection) {
      if (!isWanted(place)) {
        return;
      }
      if (place.tunnel.active().isEmpty()) {
        place.tunnel.state(new TunnelState.Lost(why));
      }
      if (connection && !keeper.isHeld(held)) {
        open(place);
      } else {
        later(place, lossPause);
      }
    }
  }

  /// Whether the proxy appears to ignore DATAGRAM capsules over HTTP/3. One target may be silent,
  /// but such a proxy is silent on all tunnels.
  boolean capsulesInVain(long nowNs) {
    boolean some = false;
    for (Place place : places.values()) {
      ManagedTunnel tunnel = place.tunnel;
      boolean capsules =
          tunnel.state() instanceof TunnelState.Open open
              && open.version() == HttpVersion.HTTP_3
              && !open.datagrams();
      if (capsules && tunnel.answered()) {
        return false;
      }
      some |=
          capsules && tunnel.capsules() >= ENOUGH_CAPSULES && nowNs - place.openedNs >= SILENCE_NS;
    }
    return some;
  }

  /// The number of tunnels that are not closed.
  int size() {
    return places.size();
  }

  List<ManagedTunnel> all() {
    return List.copyOf(places.keySet());
  }

  void close() {
    List<ManagedTunnel> open = all();
    places.clear();
    waiting.clear();
    open.forEach(ManagedTunnel::close);
  }
}
