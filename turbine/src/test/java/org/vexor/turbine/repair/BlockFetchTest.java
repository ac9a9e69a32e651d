package org.vexor.turbine.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.Impairment;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.crypto.Keypair;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.fec.DataShredSink;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.source.ShredSources;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.turbine.verify.SlotLeaders;

final class BlockFetchTest {
  private static final Keypair LEADER = RepairNode.key(7);

  private final long[] nowNs = {0};
  private final MemoryNetwork network = new MemoryNetwork(3, () -> nowNs[0]);
  private final List<BlockRef> finished = new ArrayList<>();
  private final List<BlockRef> replacedBy = new ArrayList<>();
  private final RepairQueues repairQueues = new RepairQueues();

  private static BlockRef blockRef(long slot, List<byte[]> shreds) {
    StoredBlock block = new StoredBlock(slot);
    shreds.forEach(block::add);
    return block.identity().orElseThrow().block();
  }

  private TvuReceiver receiver() {
    return new TvuReceiver(
        new TvuReceiver.Wiring(
            network.engine(EngineOptions.DEFAULT),
            PortOptions.bind(Endpoint.parse("10.0.0.2:9004")),
            7,
            SlotLeaders.always(LEADER.publicKey()),
            new Ed25519Verifier(),
            AssemblerOptions.live(BlockChecks.NONE),
            () -> nowNs[0],
            new BlockListener() {
              @Override
              public void finished(BlockSummary block) {
                finished.add(new BlockRef(block.slot(), block.blockId().orElseThrow()));
              }

              @Override
              public void abandoned(BlockSummary partial, AbandonReason reason) {}

              @Override
              public void replaced(BlockRef by) {
                replacedBy.add(by);
              }
            },
            ShredSink.NONE,
            ShredSink.NONE,
            Optional.of(repairQueues),
            ShredSink.NONE,
            ShredSources.none(),
            DataShredSink.NONE));
  }

  /// The leader produced two blocks for one slot: Turbine delivered one, and the cluster certified
  /// the other. Repair runs with 20% packet loss.
  @Test
  void fetchesTheCertifiedBlockToReplaceAnother(@TempDir Path directory) throws IOException {
    Map<Long, List<byte[]>> certifiedChain = RepairNode.blocks(LEADER, 100, 3);
    List<byte[]> conflictingShreds =
        RepairNode.blocks(LEADER, 101, 1).values().stream().findFirst().orElseThrow();
    BlockRef certifiedBlock = blockRef(101, certifiedChain.getOrDefault(101L, List.of()));
    RepairNode server = new RepairNode(network, 1, directory, () -> nowNs[0]);
    for (List<byte[]> shreds : certifiedChain.values()) {
      server.store(shreds);
    }
    RepairClient client =
        new RepairClient(
            new RepairClient.Wiring(
                network.engine(EngineOptions.DEFAULT),
                PortOptions.bind(Endpoint.parse("10.0.0.2:9010")),
                new Ed25519Signer(RepairNode.key(9)),
                new Ed25519Verifier(),
                repairQueues,
                () -> List.of(server.asPeer(1)),
                () -> nowNs[0],
                () -> RepairNode.START_MS + nowNs[0] / 1_000_000,
                new Random(1),
                () -> finished.contains(certifiedBlock) ? List.of() : List.of(certifiedBlock)));
    TvuReceiver receiver = receiver();
    PacketEngine engine = network.engine(EngineOptions.DEFAULT);
    PacketPort turbine = engine.open(PortOptions.bind(Endpoint.parse("10.0.0.1:1")), (_, _) -> {});
    for (byte[] shred : conflictingShreds) {
      turbine.send(MemorySegment.ofArray(shred), 0, shred.length, receiver.port().localEndpoint());
      engine.doWork();
    }
    network.impair(Impairment.NONE.withLoss(0.2).withDelay(1_000_000, 30_000_000));
    for (int i = 0; i < 20_000 && !finished.contains(certifiedBlock); i++) {
      nowNs[0] += 1_000_000;
      receiver.doWork();
      client.doWork();
      server.server.doWork();
    }
    assertEquals(List.of(blockRef(101, conflictingShreds), certifiedBlock), finished);
    assertEquals(List.of(certifiedBlock), replacedBy);
    assertEquals(0, server.server.refused());
    receiver.onClose();
    client.onClose();
    server.close();
    engine.close();
  }

  @Property(tries = 500)
  void rejectsResponsesWithoutAValidProof(@ForAll byte[] response) {
    BlockRef block = new BlockRef(5, Hash.ZERO);
    BlockFetch fetch = new BlockFetch(block, 0);
    BlockFetch.Part parent = fetch.next(500_000_000).orElseThrow();
    assertEquals(RepairRequest.Kind.PARENT, parent.kind());
    assertFalse(fetch.accept(parent, response, 500_000_000));
    assertEquals(Optional.empty(), fetch.completeShreds());
  }
}
