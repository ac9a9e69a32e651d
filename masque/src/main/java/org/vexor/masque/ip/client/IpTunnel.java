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
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.ip.IpScope;
import org.vexor.masque.ip.port.IpPort;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.packet.EngineThread;
import org.vexor.quic.cache.Backoff;

/// A tunnel of IP packets through a proxy, from a port of this host; it opens by itself, and again
/// whenever it is lost. Any thread.
public final class IpTunnel implements AutoCloseable {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(200);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

  private final MasqueClient client;
  private final RequestHead request;
  private final IpPort port;
  private final IpTunnelListener listener;
  private final Backoff backoff = new Backoff(FIRST_PAUSE, LONGEST_PAUSE, new SecureRandom());
  final LongAdder packetsOut = new LongAdder();
  final LongAdder packetsIn = new LongAdder();
  final LongAdder dropped = new LongAdder();
  private volatile Optional<IpLink> link = Optional.empty();
  private volatile boolean closed;
  private volatile int failures;
  private volatile List<Network> former = List.of();

  private IpTunnel(
      MasqueClient client, RequestHead request, IpPort port, IpTunnelListener listener) {
    this.client = client;
    this.request = request;
    this.port = port;
    this.listener = listener;
  }

  /// Begins to open one, with the port on a thread of its own.
  ///
  /// @param template where the proxy offers it; its host means nothing here
  /// @param port stays the caller's to close, after this
  public static IpTunnel open(
      MasqueClient client,
      UriTemplate template,
      IpScope scope,
      IpPort port,
      IpTunnelListener listener) {
    return open(client, Optional.empty(), template, scope, port, listener);
  }

  /// Begins to open one, with the port on the thread that HTTP/3 comes by, where it can be.
  ///
  /// @param template where the proxy offers it; its host means nothing here
  /// @param port stays the caller's to close, after this and before `proxy`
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
      Optional<EngineThread> tunnels,
      UriTemplate template,
      IpScope scope,
      IpPort port,
      IpTunnelListener listener) {
    RequestHead request =
        RequestHead.connectIp(
            client.options().template().authority(),
            template.expand(scope.values()),
            client.options().credentials().fields(true));
    var tunnel = new IpTunnel(client, request, port, listener);
    port.start(tunnel::fromPort, tunnels);
    tunnel.ask();
    return tunnel;
  }

  private void fromPort(ByteBuf packet) {
    Optional<IpLink> current = link;
    if (current.isPresent()) {
      current.get().fromPort(packet);
    } else {
      dropped.increment();
    }
  }

  private void ask() {
    if (closed) {
      return;
    }
    // What is wrong with the connection, the client says.
    if (client.status().version().isEmpty()) {
      later(FIRST_PAUSE, this::ask);
    } else {
      client.request(request, new IpLink(this, port, listener));
    }
  }

  private static void later(Duration pause, Runnable task) {
    CompletableFuture.delayedExecutor(pause.toNanos(), TimeUnit.NANOSECONDS).execute(task);
  }

  /// The proxy said what holds in the tunnel.
  void settled(List<Network> addresses) {
    failures = 0;
    former = addresses;
  }

  /// The addresses that this host had last, once: a proxy that takes it ill to be asked for them
  /// (connect-ip-go 0.1.0) is not asked again.
  List<Network> takeFormer() {
    List<Network> last = former;
    former = List.of();
    return last;
  }

  /// This one is open now.
  void up(IpLink opened) {
    link = Optional.of(opened);
    if (closed) {
      opened.close();
    }
  }

  /// It is over, or never began.
  void down(String why) {
    link = Optional.empty();
    if (closed) {
      return;
    }
    int inARow = failures + 1;
    failures = inARow;
    listener.lost(why);
    later(backoff.pause(inARow), this::ask);
  }

  /// Packets that were handed to the proxy's connection.
  public long packetsOut() {
    return packetsOut.sum();
  }

  /// Packets that came out of the tunnel.
  public long packetsIn() {
    return packetsIn.sum();
  }

  /// Packets dropped in either direction: malformed, outside the assigned addresses and routes, too
  /// large, or sent while the tunnel was down or congested.
  public long packetsDropped() {
    return dropped.sum();
  }

  /// Ends it; packets go nowhere from now on.
  @Override
  public void close() {
    closed = true;
    link.ifPresent(IpLink::close);
  }
}
