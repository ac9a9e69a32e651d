package org.vexor.runtime.route;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Supplier;
import org.vexor.packet.EngineOptions;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.PortLoops;
import org.vexor.quic.QuicClient;
import org.vexor.quic.path.Route;
import org.vexor.quic.path.RoutePolicy;
import org.vexor.solana.crypto.Keypair;
import org.vexor.tpu.send.LeaderPaths;

/// QUIC connections to leaders over the paths of an [Egress], with the same identity on each. TLS
/// is end to end: a proxy sees only QUIC packets.
final class LeaderRoutes {
  private LeaderRoutes() {}

  static LeaderPaths open(
      Egress egress, PortLoops loops, InetSocketAddress local, int ports, Keypair identity) {
    if (egress.proxy().isEmpty()) {
      return LeaderPaths.direct(loops, local, ports, identity);
    }
    ProxyPath proxy = egress.proxy().get();
    RoutePolicy policy = proxy.policy();
    Tunnel tunnel = new Tunnel(proxy, local.getAddress(), identity);
    try {
      LeaderPaths paths =
          LeaderPaths.routed(
              loops, local, ports, identity, tunnel, _ -> policy, egress.routeListener()::decided);
      return paths.onClose(tunnel::close);
    } catch (IllegalStateException e) {
      tunnel.close();
      throw e;
    }
  }

  /// A QUIC endpoint whose packets go through the proxy, with one tunnel per leader.
  ///
  /// Path MTU discovery works as usual, since the tunnel drops oversized packets. The endpoint
  /// limits leaders to minimum-size packets: they send little besides acknowledgements, and
  /// masque-go's proxy closes a tunnel at the first packet that does not fit, such as a leader's
  /// MTU probe.
  private static final class Tunnel implements Supplier<Optional<Route>>, AutoCloseable {
    private final ProxyPath proxy;
    private final PortLoops loops;
    private final QuicClient client;

    private Tunnel(ProxyPath proxy, InetAddress family, Keypair identity) {
      this.proxy = proxy;
      loops = PortLoops.start("masque-leaders", 1, () -> proxy.engine(EngineOptions.ETHERNET));
      client =
          QuicClient.bind(
              loops.transport(),
              new InetSocketAddress(family, 0),
              1,
              LeaderPaths.tls(identity),
              EndpointOptions.SOLANA_CLIENT.withMaxReceived(EndpointOptions.MIN_MTU_BYTES));
    }

    @Override
    public Optional<Route> get() {
      return proxy.route(client);
    }

    @Override
    public void close() {
      client.close();
      loops.close();
    }
  }
}
