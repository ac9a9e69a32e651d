package org.vexor.node.run;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.KnownContact;
import org.vexor.node.cluster.EpochStakes;
import org.vexor.node.cluster.Membership;
import org.vexor.node.status.ComponentSource;
import org.vexor.node.status.ComponentStatus;
import org.vexor.node.status.ComponentStatus.State;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortOptions;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.turbine.retransmit.RetransmitQueue;
import org.vexor.turbine.retransmit.Retransmitter;
import org.vexor.turbine.retransmit.Topology;
import org.vexor.turbine.tree.TreeNode;
import org.vexor.turbine.tree.TurbineTree;
import org.vexor.turbine.verify.SlotLeaders;

/// Retransmits shreds to this node's children in the turbine tree, on its own thread.
public final class Retransmit implements ComponentSource, AutoCloseable {
  private static final long IDLE_NS = Duration.ofNanos(200_000).toNanos();

  private final Retransmitter retransmitter;
  private final AgentRunner runner;

  /// The cluster according to gossip.
  ///
  /// @param bound the local TVU address
  public record Cluster(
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
      // A cluster on one machine has but one address, and all of its nodes are sent to.
      boolean isOnOneMachine = tvu.isIpv4() && (tvu.low() >> 24 & 0xff) == LOOPBACK;
      return new TurbineTree(nodes, TurbineTree.FANOUT, !isOnOneMachine);
    }
  }

  /// Opens a port and starts.
  ///
  /// @param engine closed with this
  /// @throws org.vexor.packet.PortException when the port cannot be bound
  public Retransmit(
      PacketEngine engine,
      Endpoint bind,
      Cluster cluster,
      RetransmitQueue queue,
      long bytesPerSecond) {
    retransmitter =
        new Retransmitter(
            new Retransmitter.Wiring(
                engine,
                PortOptions.bind(bind),
                new Ed25519Signer(cluster.identity()),
                queue,
                cluster.leaders(),
                cluster,
                bytesPerSecond,
                System::nanoTime,
                new SecureRandom().nextLong()));
    runner = new AgentRunner(new SleepingIdleStrategy(IDLE_NS), error -> {}, null, retransmitter);
    AgentRunner.startOnThread(runner);
  }

  @Override
  public List<ComponentStatus> status() {
    Map<String, Number> figures = new LinkedHashMap<>();
    figures.put("shreds", retransmitter.shreds());
    figures.put("packets", retransmitter.packets());
    figures.put("unsent", retransmitter.unsent());
    figures.put("withheld", retransmitter.withheld());
    Retransmitter.Role role = retransmitter.role();
    boolean lacksStakes = role == Retransmitter.Role.NO_STAKES;
    return List.of(
        new ComponentStatus(
            "retransmit",
            lacksStakes ? State.DEGRADED : State.READY,
            switch (role) {
              case RELAY -> "to this node's children in the turbine tree";
              case LEAF ->
                  "idle: this node has no children in the turbine tree; only staked nodes do";
              case NO_STAKES -> "paused: the validator set of this epoch is unknown";
            },
            "%,d shreds passed on in %,d packets, %,d not sent"
                .formatted(retransmitter.shreds(), retransmitter.packets(), retransmitter.unsent()),
            lacksStakes ? "check the RPC node (--rpc), or give --stakes" : "",
            figures));
  }

  @Override
  public void close() {
    runner.close();
  }
}
