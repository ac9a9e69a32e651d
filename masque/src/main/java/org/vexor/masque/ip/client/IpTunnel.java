package org.vexor.masque.ip.client;

import io.netty.buffer.ByteBuf;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.Listeners;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.TunnelId;
import org.vexor.masque.ip.IpScope;
import org.vexor.masque.ip.port.IpPort;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.packet.EngineThread;
import org.vexor.quic.cache.Backoff;

/// A CONNECT-IP tunnel between a local [IpPort] and a proxy. The tunnel reconnects automatically.
/// Thread-safe.
public final class IpTunnel implements AutoCloseable {
  private static final Duration INITIAL_BACKOFF = Duration.ofMillis(200);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);

  private final MasqueClient client;
  private final String path;
  private final TunnelId id = TunnelId.random();
  private final IpPort port;
  private final IpTunnelListener listener;
  private final Backoff backoff = new Backoff(INITIAL_BACKOFF, MAX_BACKOFF, new SecureRandom());
  final LongAdder packetsOut = new LongAdder();
  final LongAdder packetsIn = new LongAdder();
  final LongAdder dropped = new LongAdder();
  private volatile Optional<IpLink> link = Optional.empty();
  private volatile boolean closed;
  private volatile int consecutiveFailures;
  private volatile List<Network> previousAddresses = List.of();

  private IpTunnel(MasqueClient client, String path, IpPort port, IpTunnelListener listener) {
    this.client = client;
    this.path = path;
    this.port = port;
    this.listener = listener;
  }

  /// Starts opening a tunnel. The port reads packets on a thread of its own.
  ///
  /// @param template the proxy's CONNECT-IP template; its host is ignored
  /// @param port the local packet source and sink, which the caller must close after closing this
  ///   tunnel
  public static IpTunnel open(
      MasqueClient client,
      UriTemplate template,
      IpScope scope,
      IpPort port,
      IpTunnelListener listener) {
    return open(client, Optional.empty(), template, scope, port, listener);
  }

  /// Starts opening a tunnel. If possible, packets are read from `port` on the HTTP/3 event loop of
  /// `proxy`, which avoids a thread handoff.
  ///
  /// @param template the proxy's CONNECT-IP template; its host is ignored
  /// @param port the local packet source and sink, which the caller must close after closing this
  ///   tunnel and before closing `proxy`
  public static IpTunnel open(
      ProxyClient proxy,
      UriTemplate template,
      IpScope scope,
      IpPort port,
      IpTunnelListener listener) {
    return open(proxy.client(), Optional.of(proxy.packetThread()), template, scope, port, listener);
  }

  private static IpTunnel open(
      MasqueClient client,
      Optional<EngineThread> engineThread,
      UriTemplate template,
      IpScope scope,
      IpPort port,
      IpTunnelListener listener) {
    var tunnel = new IpTunnel(client, template.expand(scope.values()), port, listener);
    port.start(tunnel::onHostPacket, engineThread);
    tunnel.connect();
    return tunnel;
  }

  /// The totals of the client.
  FlowCounters flowCounters() {
    return client.flowCounters();
  }

  private void onHostPacket(ByteBuf packet) {
    Optional<IpLink> currentLink = link;
    if (currentLink.isPresent()) {
      currentLink.get().onHostPacket(packet);
    } else {
      dropped.increment();
    }
  }

  private void connect() {
    if (closed) {
      return;
    }
    // If the client has no connection to the proxy, check again later. The listener is not
    // notified, because MasqueClient reports connection failures itself.
    if (client.status().version().isEmpty()) {
      schedule(INITIAL_BACKOFF, this::connect);
    } else {
      ClientOptions options = client.options();
      RequestHead request =
          RequestHead.connectIp(
              options.template().authority(), path, id.addTo(options.credentials().fields(true)));
      client.request(request, new IpLink(this, port, listener));
    }
  }

  private static void schedule(Duration delay, Runnable task) {
    CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS).execute(task);
  }

  /// Called when the proxy has configured the tunnel. Resets the backoff, and stores the addresses
  /// so that they can be requested again after a reconnection.
  void onConfigured(List<Network> addresses) {
    consecutiveFailures = 0;
    previousAddresses = addresses;
  }

  /// Returns the addresses that the tunnel had before it was lost, and clears them. Clearing
  /// ensures that they are requested only once. The connect-ip-go 0.1.0 proxy closes the tunnel
  /// when it receives such a request, so repeating it would never succeed.
  List<Network> takePreviousAddresses() {
    List<Network> addresses = previousAddresses;
    previousAddresses = List.of();
    return addresses;
  }

  /// Called when the proxy has accepted a CONNECT-IP request.
  void onOpen(IpLink newLink) {
    link = Optional.of(newLink);
    if (closed) {
      newLink.close();
    }
  }

  /// Called when the stream was aborted in order to move; sends the request again at once.
  void onMoving(String reason) {
    link = Optional.empty();
    if (!closed) {
      Listeners.call(() -> listener.lost(reason));
      connect();
    }
  }

  /// Called when a request fails or its tunnel ends; schedules a retry.
  void onLost(String reason) {
    link = Optional.empty();
    if (closed) {
      return;
    }
    int failureCount = consecutiveFailures + 1;
    consecutiveFailures = failureCount;
    Listeners.call(() -> listener.lost(reason));
    schedule(backoff.pause(failureCount), this::connect);
  }

  /// Returns the number of packets that were sent to the proxy.
  public long packetsOut() {
    return packetsOut.sum();
  }

  /// Returns the number of packets that were received from the proxy and passed to the local port.
  public long packetsIn() {
    return packetsIn.sum();
  }

  /// Returns the number of packets that were dropped in either direction. These were malformed,
  /// outside the assigned addresses and routes, too large, or sent while the tunnel was down or
  /// congested.
  public long packetsDropped() {
    return dropped.sum();
  }

  /// Closes the tunnel, and stops reconnecting. Packets that the port delivers afterwards are
  /// dropped.
  @Override
  public void close() {
    closed = true;
    link.ifPresent(IpLink::close);
  }
}
