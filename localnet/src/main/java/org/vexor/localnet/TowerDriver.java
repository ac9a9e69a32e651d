package org.vexor.localnet;

import java.util.Map;
import java.util.Optional;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.localnet.bank.Banks;
import org.vexor.packet.Endpoint;
import org.vexor.solana.certificate.RankMap;
import org.vexor.turbine.block.BlockSummary;

/// Drives Tower BFT: blocks are produced by the clock, and votes are transactions sent over UDP and
/// gossip.
final class TowerDriver implements ConsensusDriver {
  private final LocalnetContext context;
  private final VotePorts ports;

  TowerDriver(LocalnetContext context) {
    this.context = context;
    ports = new VotePorts(context.options().nodes(), context.engines(), context.leaderPools());
  }

  @Override
  public Map<SocketKey, Endpoint> sockets(int node) {
    return Map.of(SocketKey.TPU_VOTE, ports.address(node));
  }

  @Override
  public Parts start(Validators validators, ShredRoutes routes, Optional<Banks> banks) {
    VoterAgent voters =
        new VoterAgent(
            context.cluster(),
            context.options(),
            ports,
            validators,
            context.clockNs(),
            context.clockMs());
    context.feed().add(voters::seen);
    BlockProducer producer =
        new BlockProducer(
            context.cluster(), context.options(), context.leaderPools(), banks, context.chain());
    return new Parts(
        new LeaderAgent(
            routes,
            producer,
            context.cluster(),
            context.options(),
            context.clockNs(),
            context.events()),
        Optional.of(voters));
  }

  @Override
  public void close() {
    ports.close();
  }

  @Override
  public void onBlockComplete(int node, BlockSummary block) {
    // Voters get their blocks from the BlockFeed instead.
  }

  @Override
  public void updateConnections() {
    // Voters look up their destinations in gossip for each vote.
  }

  @Override
  public Optional<RankMap> ranks() {
    return Optional.empty();
  }

  @Override
  public Optional<Standstill> standstill() {
    return Optional.empty();
  }
}
