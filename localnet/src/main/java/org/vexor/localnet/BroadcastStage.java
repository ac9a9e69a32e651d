package org.vexor.localnet;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.tree.TreeNode;
import org.vexor.turbine.tree.TurbineTree;

/// Sends each shred to the root of its turbine tree and to the next leader, as Agave's broadcast
/// stage does; without the tree, to every node. Not thread-safe.
final class BroadcastStage implements ShredRoutes {
  /// One FEC set per duty cycle.
  private static final int BATCH = 64;

  private final Cluster cluster;
  private final Validators validators;
  private final boolean usesTree;
  private final LongSupplier clockNs;
  private final PacketEngine engine;
  private final List<PacketPort> ports;
  private final ArrayDeque<Packet> packets = new ArrayDeque<>();
  private final ArrayDeque<Shred> shreds = new ArrayDeque<>();
  private final ShredView view = new ShredView();
  private Peers peers = new Peers(-1, new TurbineTree(List.of()), List.of());

  private record Shred(int leader, MemorySegment bytes) {}

  private record Packet(PacketPort from, MemorySegment payload, Endpoint to) {}

  /// A leader's view of the cluster for one slot, from its gossip.
  ///
  /// @param direct the nodes that receive every shred directly
  private record Peers(long slot, TurbineTree tree, List<Endpoint> direct) {}

  BroadcastStage(LocalnetContext context, Validators validators) {
    this.validators = validators;
    cluster = context.cluster();
    usesTree = context.options().rules().byTree();
    clockNs = context.clockNs();
    ports = new ArrayList<>();
    engine =
        context
            .network()
            .engine(ports::size, FaultyNetwork.Traffic.TURBINE, ValidatorEnvironment.ENGINE);
    while (ports.size() < cluster.members().size()) {
      ports.add(engine.open(PortOptions.bind(Endpoint.loopback(0)), (_, _) -> {}));
    }
  }

  @Override
  public void add(int leader, byte[] shred) {
    shreds.add(new Shred(leader, MemorySegment.ofArray(shred)));
  }

  @Override
  public int doWork() {
    int work = 0;
    if (packets.isEmpty() && !shreds.isEmpty()) {
      Validator leader = validators.get(shreds.element().leader());
      for (; work < BATCH && !shreds.isEmpty() && route(shreds.element()); work++) {
        shreds.remove();
      }
      leader.receiver().wakeup();
    }
    for (Packet next = packets.peek();
        next != null
            && next.from().send(next.payload(), 0, (int) next.payload().byteSize(), next.to());
        next = packets.peek()) {
      packets.remove();
      work++;
    }
    return work + engine.doWork();
  }

  /// Queues a shred's packets. Returns false while the leader's own node cannot accept it.
  private boolean route(Shred shred) {
    int leader = shred.leader();
    MemorySegment payload = shred.bytes();
    int length = (int) payload.byteSize();
    ShredRefusal refusal = view.parse(payload, 0, length);
    if (refusal != ShredRefusal.NONE) {
      throw new IllegalStateException("a leader produced an invalid shred: " + refusal);
    }

    if (view.isData()
        && !validators.get(leader).ownShreds().offer(payload, 0, length, clockNs.getAsLong())) {
      return false;
    }
    if (peers.slot() != view.slot()) {
      peers = peers(leader, view.slot());
    }
    Consumer<Endpoint> send = to -> packets.add(new Packet(ports.get(leader), payload, to));
    peers.direct().forEach(send);
    if (usesTree) {
      peers
          .tree()
          .root(
              cluster.members().get(leader).identity().publicKey(),
              view.slot(),
              view.index(),
              view.kind())
          .flatMap(TreeNode::tvu)
          .filter(root -> !peers.direct().contains(root))
          .ifPresent(send);
    }
    return true;
  }

  private Peers peers(int leader, long slot) {
    Validator self = validators.get(leader);
    Optional<Pubkey> nextLeader = cluster.schedule().leader(slot + Epochs.LEADER_WINDOW_SLOTS);
    List<TreeNode> staked = new ArrayList<>(); // an unstaked node is never a root
    List<Endpoint> direct = new ArrayList<>();
    for (Cluster.Member member : cluster.members()) {
      Pubkey identity = member.identity().publicKey();
      Optional<Endpoint> tvu = self.socket(member.number(), SocketKey.TVU);
      staked.add(new TreeNode(identity, member.lamports(), tvu));
      if (member.number() != leader && (!usesTree || nextLeader.equals(Optional.of(identity)))) {
        tvu.ifPresent(direct::add);
      }
    }
    if (!usesTree) {
      direct.addAll(self.externalSockets(SocketKey.TVU).values());
    }
    return new Peers(slot, new TurbineTree(staked, TurbineTree.FANOUT, false), direct);
  }

  @Override
  public boolean isDone() {
    return shreds.isEmpty() && packets.isEmpty();
  }

  @Override
  public void close() {
    engine.close();
  }
}
