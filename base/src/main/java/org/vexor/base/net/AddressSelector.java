package org.vexor.base.net;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Routes the requests of one JDK HTTP client, which by itself connects only to the first address
/// of a name. The first hop of a request is its proxy, or else its server. If that has several
/// addresses, they are probed before the first request and after each failure to connect. Requests
/// go through an [AddressRelay] if the first address is unreachable. Thread-safe.
final class AddressSelector extends ProxySelector implements AutoCloseable {
  /// The JDK's message if a proxy refuses CONNECT. It names neither the proxy nor the target.
  private static final Pattern REFUSED_CONNECT = Pattern.compile("Tunnel failed, got: (\\d{3})");

  private final Connector connector;
  private final Duration timeout;

  /// The probed first hops, of which a client has one per configured URL. Empty if the first
  /// address is reachable.
  private final Map<Hop, Optional<AddressRelay>> relays = new ConcurrentHashMap<>();

  private volatile boolean isClosed;

  private record Hop(String host, int port, boolean isProxy) {}

  /// A blocking HTTP request or WebSocket handshake.
  interface Exchange<T> {
    T run() throws IOException, InterruptedException;
  }

  AddressSelector(Connector connector, Duration timeout) {
    this.connector = connector;
    this.timeout = timeout;
  }

  /// Runs an exchange with `url`, and repeats it at most once, if it could not connect.
  <T> T run(URI url, Exchange<T> exchange) throws IOException, InterruptedException {
    try {
      return runWithFailover(url, exchange);
    } catch (IOException e) {
      Matcher refusal = REFUSED_CONNECT.matcher(String.valueOf(e.getMessage()));
      if (!refusal.matches()) {
        throw e;
      }
      Target target = Target.of(url);
      throw connector
          .route(target)
          .map(proxy -> proxy.refusal(target, Integer.parseInt(refusal.group(1))))
          .orElse(e);
    }
  }

  private <T> T runWithFailover(URI url, Exchange<T> exchange)
      throws IOException, InterruptedException {
    Hop hop = firstHop(url);
    List<InetAddress> addresses = resolve(hop);
    if (addresses.size() < 2 && !relays.containsKey(hop)) {
      return exchange.run();
    }
    Optional<AddressRelay> relay = relay(hop, addresses);
    try {
      return exchange.run();
    } catch (IOException e) {
      boolean isUnsent = e instanceof ConnectException || e instanceof HttpConnectTimeoutException;
      if (!isUnsent && relay.filter(AddressRelay::hasFailed).isEmpty()) {
        throw e;
      }
      if (relays.remove(hop, relay)) {
        relay.ifPresent(AddressRelay::close);
      }
      // If all addresses are down, this throws the reason, which a relay cannot pass on.
      var _ = relay(hop, addresses);
      if (!isUnsent) {
        throw e;
      }
      return exchange.run();
    }
  }

  private Hop firstHop(URI url) {
    Target target = Target.of(url);
    return connector
        .router()
        .route(target)
        .map(proxy -> new Hop(proxy.host(), proxy.port(), true))
        .orElse(new Hop(target.host(), target.port(), false));
  }

  private static List<InetAddress> resolve(Hop hop) {
    try {
      return Connector.resolve(hop.host());
    } catch (UnknownHostException _) {
      return List.of(); // the HTTP client reports it
    }
  }

  /// Returns the relay that a hop needs, after probing its addresses if that is not yet known.
  private Optional<AddressRelay> relay(Hop hop, List<InetAddress> addresses) throws IOException {
    Optional<AddressRelay> known = relays.get(hop);
    if (known != null) {
      return known;
    }
    if (addresses.size() < 2) {
      return Optional.empty();
    }
    InetAddress reachable;
    try (Socket probe = Connector.open(addresses, hop.port(), deadlineNs())) {
      reachable = probe.getInetAddress();
    }
    Optional<AddressRelay> relay =
        reachable.equals(addresses.getFirst())
            ? Optional.empty()
            : Optional.of(
                AddressRelay.start(() -> connect(hop, reachable), hop.isProxy(), timeout));
    known = relays.putIfAbsent(hop, relay);
    if (known != null || isClosed) {
      relay.ifPresent(AddressRelay::close);
    }
    return known == null ? relay : known;
  }

  /// Connects to a hop, starting with `preferred` if its name still has that address.
  private Socket connect(Hop hop, InetAddress preferred) throws IOException {
    List<InetAddress> addresses =
        Connector.resolve(hop.host()).stream()
            .sorted(Comparator.comparing(address -> !address.equals(preferred)))
            .toList();
    return Connector.open(addresses, hop.port(), deadlineNs());
  }

  private long deadlineNs() {
    return System.nanoTime() + timeout.toNanos();
  }

  @Override
  public List<Proxy> select(URI url) {
    Hop hop = firstHop(url);
    return List.of(
        relays
            .getOrDefault(hop, Optional.empty())
            .map(relay -> new Proxy(Proxy.Type.HTTP, relay.address()))
            .orElseGet(
                () ->
                    hop.isProxy()
                        ? new Proxy(
                            Proxy.Type.HTTP,
                            InetSocketAddress.createUnresolved(hop.host(), hop.port()))
                        : Proxy.NO_PROXY));
  }

  @Override
  public void connectFailed(@Nullable URI url, @Nullable SocketAddress proxy, IOException e) {
    // The request fails with the same exception.
  }

  @Override
  public void close() {
    isClosed = true;
    relays.values().forEach(relay -> relay.ifPresent(AddressRelay::close));
  }
}
