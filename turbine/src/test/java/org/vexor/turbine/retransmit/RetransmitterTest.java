package org.vexor.turbine.retransmit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.Impairment;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.crypto.Keypair;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.fec.DataShredSink;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredKind;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.shredder.Shredder;
import org.vexor.turbine.source.ShredSources;
import org.vexor.turbine.tree.TreeNode;
import org.vexor.turbine.tree.TurbineTree;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.turbine.verify.SlotLeaders;

/// Simulates a cluster in which the leader sends each shred to the root of its tree.
final class RetransmitterTest {
  private static final int NODES = 20;
  private static final int FANOUT = 3;
  private static final int SLOTS = 4;
  private static final int TOTAL_SHREDS = SLOTS * 2 * 64;
  private static final long UNLIMITED = 1 << 30;
  private static final List<Keypair> KEYS =
      IntStream.rangeClosed(0, NODES).mapToObj(RetransmitterTest::deriveKey).toList();

  private final long[] nowNs = {0};
  private final MemoryNetwork network = new MemoryNetwork(5, () -> nowNs[0]);
  private final List<Node> nodes = new ArrayList<>();
  private final Keypair leader = key(0);
  private Topology topology = _ -> Optional.of(tree());

  private final class Node {
    private final TvuReceiver receiver;
    private final Retransmitter retransmitter;
    private int blocks;

    private Node(int number, long bytesPerSecond) {
      RetransmitQueue queue = new RetransmitQueue();
      receiver =
          new TvuReceiver(
              new TvuReceiver.Wiring(
                  network.engine(EngineOptions.DEFAULT.withFrames(4096, 1024)),
                  PortOptions.bind(tvu(number)),
                  7,
                  SlotLeaders.always(leader.publicKey()),
                  new Ed25519Verifier(),
                  AssemblerOptions.live(BlockChecks.NONE),
                  () -> nowNs[0],
                  new BlockListener() {
                    @Override
                    public void finished(BlockSummary block) {
                      blocks++;
                    }

                    @Override
                    public void abandoned(BlockSummary partial, AbandonReason reason) {}
                  },
                  queue,
                  ShredSink.NONE,
                  Optional.empty(),
                  queue,
                  ShredSources.none(),
                  DataShredSink.NONE));
      retransmitter =
          new Retransmitter(
              new Retransmitter.Wiring(
                  network.engine(EngineOptions.DEFAULT.withFrames(64, 1024)),
                  PortOptions.bind(tvu(number).withPort(9010)),
                  new Ed25519Signer(key(number)),
                  queue,
                  SlotLeaders.always(leader.publicKey()),
                  topology,
                  bytesPerSecond,
                  () -> nowNs[0],
                  number));
    }
  }

  private static Keypair key(int number) {
    return KEYS.get(number);
  }

  private static Keypair deriveKey(int number) {
    byte[] seed = new byte[32];
    seed[0] = (byte) number;
    return Keypair.fromSeed(seed);
  }

  private static Endpoint tvu(int number) {
    return Endpoint.parse("10.0.0." + (number + 1) + ":9004");
  }

  private static TurbineTree tree() {
    List<TreeNode> members = new ArrayList<>();
    for (int i = 0; i <= NODES; i++) {
      members.add(new TreeNode(key(i).publicKey(), 100L + i, Optional.of(tvu(i))));
    }
    return new TurbineTree(members, FANOUT, true);
  }

  /// Sends blocks of two FEC sets each, and runs the cluster until it is idle.
  private void run(long bytesPerSecond) {
    for (int i = 1; i <= NODES; i++) {
      nodes.add(new Node(i, bytesPerSecond));
    }
    PacketEngine engine = network.engine(EngineOptions.DEFAULT);
    PacketPort port = engine.open(PortOptions.bind(tvu(0)), (from, datagram) -> {});
    TurbineTree tree = tree();
    ShredView view = new ShredView();
    Shredder shredder = new Shredder(new Ed25519Signer(leader)::sign, 7);
    for (long slot = 100; slot < 100 + SLOTS; slot++) {
      shredder.startSlot(slot, slot - 1, new byte[32]);
      for (boolean isLast : new boolean[] {false, true}) {
        byte[] batch = new byte[56];
        batch[0] = 1;
        shredder.shred(
            batch,
            0,
            batch.length,
            1,
            isLast,
            (bytes, offset, length) -> {
              assertEquals(ShredRefusal.NONE, view.parse(bytes, offset, length));
              Endpoint root =
                  tree.root(leader.publicKey(), view.slot(), view.index(), view.kind())
                      .flatMap(TreeNode::tvu)
                      .orElseThrow();
              byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
              assertTrue(port.send(MemorySegment.ofArray(copy), 0, length, root));
              engine.doWork();
            });
      }
    }
    for (int i = 0; i < 200; i++) {
      nowNs[0] += 1_000_000;
      engine.doWork();
      for (Node node : nodes) {
        node.receiver.doWork();
        node.retransmitter.doWork();
      }
    }
    for (Node node : nodes) {
      node.receiver.onClose();
      node.retransmitter.onClose();
    }
    engine.close();
  }

  private long packets() {
    return nodes.stream().mapToLong(node -> node.retransmitter.packets()).sum();
  }

  @Test
  void everyNodeHasEveryBlock() {
    run(UNLIMITED);
    nodes.forEach(node -> assertEquals(SLOTS, node.blocks));
    assertEquals((NODES - 1L) * TOTAL_SHREDS, packets(), "to each node but the first, once");
  }

  @Test
  void sendsEachShredOnceDespiteReorderingAndDuplicates() {
    network.impair(Impairment.NONE.withDuplication(0.2).withDelay(1_000_000, 5_000_000));
    run(UNLIMITED);
    assertEquals((NODES - 1L) * TOTAL_SHREDS, packets());
  }

  /// With 10% loss on each of four hops, the deepest nodes miss a third of the shreds and must
  /// recover them.
  @Test
  void recoveryCompensatesForLossOnEveryHop() {
    network.impair(Impairment.NONE.withLoss(0.1).withDelay(1_000_000, 3_000_000));
    run(UNLIMITED);
    nodes.forEach(node -> assertEquals(SLOTS, node.blocks));
  }

  @Test
  void respectsRateLimit() {
    run(20 * 1228);
    for (Node node : nodes) {
      assertTrue(node.retransmitter.packets() <= 20);
    }
    assertTrue(nodes.stream().anyMatch(node -> node.retransmitter.unsent() > 0));
  }

  @Test
  void retransmitsAtMostTwoDistinctShredsPerIndex() {
    RetransmitDeduper deduper = new RetransmitDeduper(1);
    List<byte[]> shreds = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      Shredder shredder = new Shredder(new Ed25519Signer(key(i))::sign, 7);
      shredder.startSlot(100, 99, new byte[32]);
      shredder.shred(
          new byte[56],
          0,
          56,
          1,
          false,
          (bytes, offset, length) ->
              shreds.add(Arrays.copyOfRange(bytes, offset, offset + length)));
    }
    ShredView view = new ShredView();
    for (int index = 0; index < 64; index++) {
      List<Boolean> decisions = new ArrayList<>();
      for (int copy : new int[] {0, 0, 1, 0, 1, 2}) {
        byte[] shred = shreds.get(64 * copy + index);
        assertEquals(ShredRefusal.NONE, view.parse(shred, 0, shred.length));
        decisions.add(deduper.add(view));
      }
      assertEquals(List.of(true, false, true, false, false, false), decisions);
    }
  }

  @Test
  void usesTheTreeOfTheShredsEpoch() {
    topology =
        new Topology() {
          @Override
          public long epoch(long slot) {
            return slot / 102;
          }

          @Override
          public Optional<TurbineTree> tree(long epoch) {
            return epoch == 0 ? Optional.of(RetransmitterTest.tree()) : Optional.empty();
          }
        };
    run(UNLIMITED);
    assertEquals((NODES - 1L) * TOTAL_SHREDS / 2, packets());
    assertEquals(
        TOTAL_SHREDS / 2, nodes.stream().mapToLong(node -> node.retransmitter.withheld()).sum());
  }

  @Test
  void sendsNothingToExcludedAddresses() {
    topology =
        new Topology() {
          @Override
          public Optional<TurbineTree> tree(long epoch) {
            return Optional.of(RetransmitterTest.tree());
          }

          @Override
          public boolean mayContact(Endpoint address) {
            return false;
          }
        };
    run(UNLIMITED);
    assertEquals(0, packets());
  }

  @Test
  void anUnstakedNodeIsALeafExactlyIfNoShredGivesItChildren() {
    Pubkey self = key(NODES).publicKey();
    for (int staked = 1; staked < NODES; staked++) {
      List<TreeNode> members = new ArrayList<>();
      for (int i = 0; i <= NODES; i++) {
        members.add(new TreeNode(key(i).publicKey(), i < staked ? 100 : 0, Optional.of(tvu(i))));
      }
      var tree = new TurbineTree(members, FANOUT, true);
      assertEquals(
          IntStream.range(0, 500)
              .anyMatch(
                  index -> tree.findChildren(self, leader.publicKey(), 1, index, ShredKind.DATA)),
          tree.canHaveChildren(self),
          staked + " staked");
    }
  }
}
