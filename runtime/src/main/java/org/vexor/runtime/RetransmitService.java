package org.vexor.runtime;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.vexor.base.Metrics;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.KnownContact;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.runtime.cluster.EpochStakes;
import org.vexor.runtime.cluster.Membership;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.Row;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.turbine.retransmit.RetransmitQueue;
import org.vexor.turbine.retransmit.Retransmitter;
import org.vexor.turbine.retransmit.Topology;
import org.vexor.turbine.tree.TreeNode;
import org.vexor.turbine.tree.TurbineTree;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.turbine.verify.SlotLeaders;

/// Retransmits shreds to this node's children in the turbine tree.
final class RetransmitService extends ReportingService {
  /// The cluster according to gossip.
  ///
  /// @param bound the local TVU address
  record Cluster(
      Keypair identity,
      Endpoint bound,
      Membership membership,
      EpochStakes stakes,
      SlotLeaders leaders)
      implements Topology {
    private static final int LOOPBACK = 127;

    @Override
    public long epoch(long slot) {
      return stakes.epoch(slot);
    }

    @Override
    public boolean mayContact(Endpoint address) {
      return membership.mayContact(address);
    }

    @Override
    public Optional<TurbineTree> tree(long epoch) {
      return stakes.of(epoch).map(this::weightedBy);
    }

    private TurbineTree weightedBy(Map<Pubkey, Long> staked) {
      Endpoint tvu = membership.sockets().getOrDefault(SocketKey.TVU, bound);
      Pubkey self = identity.publicKey();
      Set<Pubkey> seen = new HashSet<>(Set.of(self));
      List<TreeNode> nodes = new ArrayList<>();
      nodes.add(new TreeNode(self, staked.getOrDefault(self, 0L), Optional.of(tvu)));
      for (KnownContact contact : membership.node().contacts()) {
        Pubkey owner = contact.info().owner();
        if (seen.add(owner)) {
          Optional<Endpoint> to = contact.info().socket(SocketKey.TVU);
          nodes.add(new TreeNode(owner, staked.getOrDefault(owner, 0L), to));
        }
      }
      staked.forEach(
          (owner, stake) -> {
            if (seen.add(owner)) {
              nodes.add(new TreeNode(owner, stake, Optional.empty()));
            }
          });
      // The nodes of a local cluster share one IP address, so the tree must not deduplicate by it.
      boolean isOnOneMachine = tvu.isIpv4() && (tvu.low() >> 24 & 0xff) == LOOPBACK;
      return new TurbineTree(nodes, TurbineTree.FANOUT, !isOnOneMachine);
    }
  }

  RetransmitService(
      NodeContext node,
      RetransmitQueue queue,
      ShredSenders senders,
      TvuReceiver receiver,
      Membership gossip)
      throws ConfigException {
    NodeEnvironment host = node.environment();
    Endpoint tvu = receiver.port().localEndpoint();
    var cluster =
        new Cluster(node.identity(), tvu, gossip, node.stakes(), node.leaders().orElseThrow());
    PacketEngine engine = senders.engine(node, receiver, "retransmit");
    try {
      var retransmitter =
          node.openDynamicPort(
              "retransmit",
              port ->
                  new Retransmitter(
                      new Retransmitter.Wiring(
                          engine,
                          PortOptions.bind(tvu.withPort(port)).withSenders(node.config.tvuSenders),
                          new Ed25519Signer(node.identity()),
                          queue,
                          cluster.leaders(),
                          cluster,
                          node.config.retransmit.orElseThrow(),
                          host::nanoTime,
                          host.random().nextLong())));
      senders.schedule(node, receiver, retransmitter, engine, queue, /* isLight= */ false);
      var unsent = new RecentDrops(retransmitter::unsent, retransmitter::packets);
      node.supervisor().everySecond(unsent::sample);
      rows.add(
          () ->
              row(retransmitter)
                  .problem("; ", unsent.problem("raise --retransmit-limit if the link allows it"))
                  .toList());
    } catch (PortException e) {
      engine.close();
      throw new ConfigException("cannot open the retransmit port: " + e.getMessage(), e);
    }
  }

  private static Row row(Retransmitter retransmitter) {
    var metrics = new Metrics();
    metrics.counter("shreds", "Shreds retransmitted", retransmitter.shreds());
    metrics.counter("packets", "Packets sent to turbine children", retransmitter.packets());
    metrics.counter("unsent", "Packets that could not be sent", retransmitter.unsent());
    metrics.counter(
        "withheld",
        "Packets for excluded addresses, and shreds of epochs with unknown stakes",
        retransmitter.withheld());
    Row row =
        Row.named("retransmit")
            .measured(
                "%,d shreds retransmitted in %,d packets, %,d not sent"
                    .formatted(
                        retransmitter.shreds(), retransmitter.packets(), retransmitter.unsent()),
                metrics);

    return switch (retransmitter.role()) {
      case RELAY -> row.reason("to this node's children in the turbine tree");
      case LEAF ->
          row.reason("idle: this node has no children in the turbine tree; only staked nodes do");
      case NO_STAKES ->
          row.problem(
              Optional.of(
                  new Problem(
                      Problem.Kind.RPC_FAILURE,
                      "paused: the validator set of this epoch is unknown",
                      "check the RPC node (--rpc), or set --stakes")));
    };
  }
}
