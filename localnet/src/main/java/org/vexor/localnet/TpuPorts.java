package org.vexor.localnet;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.vexor.localnet.chain.LeaderPools;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.quic.PortLoops;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.Stakes;
import org.vexor.tpu.server.TpuServer;

/// The TPU QUIC servers of all nodes, on one shared event loop.
final class TpuPorts implements AutoCloseable {
  /// The default limits, with higher limits per address because all clients share the loopback
  /// address.
  private static final ServerLimits LIMITS =
      ServerLimits.DEFAULT
          .withConnectionsPerPeer(ServerLimits.DEFAULT.connections().perIdentity(), 256)
          .withNewConnections(1_200, ServerLimits.DEFAULT.handshakes().perSecond());

  private final PortLoops loops;
  private final List<TpuServer> servers = new ArrayList<>();

  /// Opens a loopback port for each node.
  ///
  /// @param leaderPools receives the transactions
  TpuPorts(Cluster cluster, EngineFactory engines, LeaderPools leaderPools) {
    loops = PortLoops.start("localnet-tpu", 1, () -> engines.open(EngineOptions.ETHERNET));
    for (Cluster.Member member : cluster.members()) {
      servers.add(
          TpuServer.start(
              loops,
              Endpoint.loopback(0).toSocketAddress(),
              1,
              member.identity(),
              LIMITS,
              stakes(cluster),
              (transaction, origin) -> {
                byte[] bytes = new byte[transaction.remaining()];
                transaction.get(bytes);
                leaderPools.offer(member.number(), bytes);
              }));
    }
  }

  private static Stakes stakes(Cluster cluster) {
    return Stakes.fixed(
        cluster.members().stream()
            .collect(
                Collectors.toMap(
                    member -> member.identity().publicKey(), Cluster.Member::lamports)));
  }

  /// Returns a node's TPU address.
  Endpoint address(int node) {
    return Endpoint.of(servers.get(node).localAddress());
  }

  /// Returns the servers' event loop, which a client may share.
  PortLoops loops() {
    return loops;
  }

  @Override
  public void close() {
    servers.forEach(TpuServer::close);
    loops.close();
  }
}
