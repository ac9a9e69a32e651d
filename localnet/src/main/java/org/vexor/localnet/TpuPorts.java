package org.vexor.localnet;

import java.util.ArrayList;
import java.util.List;
import org.vexor.localnet.chain.LeaderPools;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.quic.PortLoops;
import org.vexor.solana.Pubkey;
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
    loops = PortLoops.start("localnet-tpu", 1, () -> engines.open(EngineOptions.DEFAULT));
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
    long total = cluster.members().stream().mapToLong(Cluster.Member::lamports).sum();
    return new Stakes() {
      @Override
      public long of(Pubkey identity) {
        return cluster.numberOf(identity).map(n -> cluster.members().get(n).lamports()).orElse(0L);
      }

      @Override
      public long total() {
        return total;
      }
    };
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
