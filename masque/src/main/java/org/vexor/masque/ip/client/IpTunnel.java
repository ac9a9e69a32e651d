package org.vexor.masque.ip.client;

import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.Listeners;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.client.MovableRequest;
import org.vexor.masque.client.Reopenable;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.TunnelId;
import org.vexor.masque.ip.IpScope;
import org.vexor.masque.ip.port.IpPort;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.packet.EngineThread;

/// A CONNECT-IP tunnel between a local [IpPort] and a proxy. The tunnel reconnects automatically.
/// Thread-safe.
public final class IpTunnel implements AutoCloseable {
  private final MasqueClient client;
  private final String path;
  private final TunnelId id = TunnelId.random();
  private final IpPort port;
  private final IpTunnelListener listener;
  private final Reopenable requests = new Requests();
  final LongAdder packetsOut = new LongAdder();
  final LongAdder packetsIn = new LongAdder();
  final LongAdder dropped = new LongAdder();
  private volatile Optional<IpLink> link = Optional.empty();
  private volatile boolean closed;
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
    client.keepOpen(tunnel.requests);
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

  /// Called when the proxy has configured the tunnel. Stores the addresses so that they can be
  /// requested again after a reconnection.
  void onConfigured(List<Network> addresses) {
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

  void onEnded() {
    link = Optional.empty();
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
    client.forget(requests);
    link.ifPresent(IpLink::close);
  }

  private final class Requests implements Reopenable {
    @Override
    public RequestHead request(ClientOptions options) {
      return RequestHead.connectIp(
          options.template().authority(), path, id.addTo(options.credentials().fields(true)));
    }

    @Override
    public MovableRequest newAttempt(Outcome outcome) {
      return new IpLink(IpTunnel.this, port, listener, outcome);
    }

    /// A proxy assigns an address to only one stream.
    @Override
    public boolean canOverlap() {
      return false;
    }

    @Override
    public void onRefused(ResponseHead head) {
      String details =
          head.proxyStatus().stream()
              .flatMap(member -> member.details().or(member::error).stream())
              .findFirst()
              .map(reason -> ": " + reason)
              .orElse("");
      onLost(
          head.isSuccess()
              ? head.capsuleProtocolError().orElseThrow()
              : "the proxy answered " + head.status() + details);
    }

    @Override
    public void onLost(String reason) {
      if (!closed) {
        Listeners.call(() -> listener.lost(reason));
      }
    }
  }
}
