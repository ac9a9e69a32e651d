package org.vexor.turbine.repair;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.Impairment;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.EntryBatches;
import org.vexor.solana.entry.EntryChain;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.fec.DataShredSink;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shredder.Shredder;
import org.vexor.turbine.source.ShredSources;
import org.vexor.turbine.tvu.ChainProgress;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.turbine.verify.SlotLeaders;

final class RepairClientTest {
  private static final Keypair LEADER = Keypair.fromSeed(new byte[32]);
  private static final long FIRST_SLOT = 100;
  private static final int SLOTS = 12;

  private final long[] nowNs = {0};
  private final MemoryNetwork network = new MemoryNetwork(3, () -> nowNs[0]);
  private final List<Long> finished = new ArrayList<>();
  private final RepairQueues repairQueues = new RepairQueues();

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
                finished.add(block.slot());
              }

              @Override
              public void abandoned(BlockSummary partial, AbandonReason reason) {}
            },
            ShredSink.NONE,
            ShredSink.NONE,
            Optional.of(repairQueues),
            ShredSink.NONE,
            ShredSources.none(),
            DataShredSink.NONE));
  }

  private RepairClient client(List<RepairPeer> peers) {
    return new RepairClient(
        new RepairClient.Wiring(
            network.engine(EngineOptions.DEFAULT),
            PortOptions.bind(Endpoint.parse("10.0.0.2:9010")),
            new Ed25519Signer(RepairNode.key(9)),
            new Ed25519Verifier(),
            repairQueues,
            () -> peers,
            () -> nowNs[0],
            () -> RepairNode.START_MS + nowNs[0] / 1_000_000,
            new Random(1),
            List::of));
  }

  /// After an outage of 300 slots, the peers have purged the first 100 blocks. With `keepsLast`,
  /// they do so only after answering the probe, so that those slots are open and cannot complete.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void purgedSlotsDoNotStarveTheBackfill(boolean keepsLast, @TempDir Path directory)
      throws IOException {
    Map<Long, List<byte[]>> blocks = RepairNode.blocks(LEADER, FIRST_SLOT, 300);
    List<RepairNode> servers = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      servers.add(new RepairNode(network, i, directory.resolve("" + i), () -> nowNs[0]));
      List<byte[]> stored = new ArrayList<>();
      blocks.forEach(
          (slot, shreds) -> {
            List<byte[]> data =
                shreds.stream()
                    .filter(each -> each.length == ShredLayout.DATA_SHRED_BYTES)
                    .toList();
            if (slot >= 200 || keepsLast) {
              stored.addAll(slot >= 200 ? data : List.of(data.getLast()));
            }
          });
      servers.getLast().store(stored);
    }
    RepairClient client = client(servers.stream().map(server -> server.asPeer(1)).toList());
    TvuReceiver receiver = receiver();
    var hole = new ChainProgress.Hole(FIRST_SLOT, new BlockRef(399, Hash.ZERO));
    receiver.follow(new ChainProgress(FIRST_SLOT, FIRST_SLOT, 420, List.of(hole), List.of()));
    network.impair(Impairment.NONE.withDelay(10_000_000, 20_000_000));
    Runnable step =
        () -> {
          nowNs[0] += 2_000_000;
          servers.forEach(server -> server.server.doWork());
          receiver.doWork();
          client.doWork();
        };
    // The three peers' rate limits allow the 200 blocks of 96 shreds in 7.1 s.
    while (finished.size() < 200 && nowNs[0] < 12_000_000_000L) {
      step.run();
      assertEquals(Optional.empty(), client.stallReason());
    }
    assertEquals(200, finished.size(), "asked " + client.requestsSent());
    assertTrue(client.requestsSent() < 200 * 96 * 3 / 2, "asked " + client.requestsSent());
    assertEquals(3, client.responsivePeers());

    receiver.follow(
        new ChainProgress(
            FIRST_SLOT,
            FIRST_SLOT,
            420,
            List.of(new ChainProgress.Hole(FIRST_SLOT, new BlockRef(199, Hash.ZERO))),
            List.of()));
    for (long endNs = nowNs[0] + 8_000_000_000L; nowNs[0] < endNs; ) {
      step.run();
    }
    String stall = client.stallReason().orElseThrow();
    assertTrue(stall.matches("no progress on slots 1\\d\\d to 199 for \\d s"), stall);
    receiver.follow(new ChainProgress(FIRST_SLOT, 421, 420, List.of(), List.of()));
    for (long endNs = nowNs[0] + 1_100_000_000L; nowNs[0] < endNs; ) {
      step.run();
    }
    assertEquals(Optional.empty(), client.stallReason());
    receiver.onClose();
    client.onClose();
    for (RepairNode server : servers) {
      server.close();
    }
  }

  /// There is no finalized chain, and no peer serves slot 105, of which `received` shreds arrive.
  @ParameterizedTest
  @CsvSource({"20, false", "20, true", "0, true"})
  void anIncompleteSlotIsAStallOnlyIfItHasACompleteChild(int received, boolean hasChild) {
    Map<Long, List<byte[]>> blocks = RepairNode.blocks(LEADER, FIRST_SLOT, 30);
    blocks.computeIfPresent(105L, (_, shreds) -> shreds.subList(0, received));
    if (!hasChild) {
      byte[] batch = EntryBatches.serialize(List.of(new EntryChain(Hash.ZERO).tick(1)));
      for (long slot = 106; slot < 130; slot++) {
        List<byte[]> shreds = new ArrayList<>();
        var shredder = new Shredder(new Ed25519Signer(LEADER)::sign, 7);
        shredder.startSlot(slot, slot == 106 ? 104 : slot - 1, new byte[32]);
        shredder.shred(
            batch,
            0,
            batch.length,
            1,
            true,
            (bytes, offset, length) ->
                shreds.add(Arrays.copyOfRange(bytes, offset, offset + length)));
        blocks.put(slot, shreds);
      }
    }
    RepairClient client = client(List.of());
    TvuReceiver receiver = receiver();
    try (PacketEngine engine = network.engine(EngineOptions.DEFAULT)) {
      PacketPort turbine =
          engine.open(PortOptions.bind(Endpoint.parse("10.0.0.1:1")), (_, _) -> {});
      for (byte[] shred : blocks.values().stream().flatMap(List::stream).toList()) {
        turbine.send(
            MemorySegment.ofArray(shred), 0, shred.length, receiver.port().localEndpoint());
        engine.doWork();
        receiver.doWork();
      }
      for (; nowNs[0] < 8_000_000_000L; nowNs[0] += 20_000_000) {
        receiver.doWork();
        client.doWork();
      }
    }
    assertEquals(29, finished.size());
    assertEquals(
        Optional.of("no progress on slots 105 to 105").filter(_ -> hasChild),
        client.stallReason().map(reason -> reason.replaceFirst(" for .*", "")));
    receiver.onClose();
    client.onClose();
  }

  /// Turbine loses two thirds of the shreds and some whole blocks, and the network drops 20% of the
  /// packets.
  @Test
  void repairsEveryBlockThatTurbineLost(@TempDir Path directory) throws IOException {
    Map<Long, List<byte[]>> blocks = RepairNode.blocks(LEADER, FIRST_SLOT, SLOTS);
    PacketEngine turbineEngine = network.engine(EngineOptions.DEFAULT);
    List<RepairNode> servers = new ArrayList<>();
    List<RepairPeer> peers = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      RepairNode server = new RepairNode(network, i, directory.resolve("" + i), () -> nowNs[0]);
      if (i < 3) {
        for (List<byte[]> shreds : blocks.values()) {
          server.store(shreds);
        }
      }
      servers.add(server);
      peers.add(server.asPeer(i * 1_000_000_000_000L));
    }
    RepairClient client = client(peers);
    TvuReceiver receiver = receiver();
    PacketPort turbine =
        turbineEngine.open(PortOptions.bind(Endpoint.parse("10.0.0.1:1")), (_, _) -> {});
    network.impair(Impairment.NONE.withLoss(0.2).withDelay(1_000_000, 30_000_000));
    Random random = new Random(2);
    blocks.forEach(
        (slot, shreds) -> {
          boolean isLost = slot % 4 == 2;
          for (byte[] shred : shreds) {
            if (!isLost && random.nextInt(3) == 0) {
              turbine.send(
                  MemorySegment.ofArray(shred), 0, shred.length, receiver.port().localEndpoint());
              turbineEngine.doWork();
            }
          }
        });
    for (int i = 0; i < 8_000 && finished.size() < SLOTS; i++) {
      nowNs[0] += 1_000_000;
      servers.forEach(server -> server.server.doWork());
      receiver.doWork();
      client.doWork();
    }
    assertEquals(
        blocks.keySet().stream().toList(),
        finished.stream().sorted().toList(),
        "asked " + client.requestsSent());
    assertTrue(client.shredsReceived() > 100);
    assertTrue(client.requestsSent() < 2_000 * (nowNs[0] / 1_000_000_000 + 1), "budget");
    assertEquals(0, servers.stream().mapToLong(server -> server.server.refused()).sum());
    assertTrue(servers.getFirst().server.responsesSent() > 0);
    assertEquals(0, servers.getLast().server.responsesSent(), "has nothing");
    assertEquals(0, receiver.counters().unaccounted());
    assertEquals(client.shredsReceived(), receiver.counters().repairedShreds());
    receiver.onClose();
    client.onClose();
    turbineEngine.close();
    for (RepairNode server : servers) {
      server.close();
    }
  }

  @Test
  void requestsHaveTheWireLayout() {
    Ed25519Signer signer = new Ed25519Signer(RepairNode.key(1));
    Pubkey recipient = RepairNode.key(2).publicKey();
    byte[] request =
        new RepairPackets(signer)
            .request(new MissingShred(460_000_001, 65, false), recipient, 5, 0x01020304);
    assertEquals(160, request.length);
    assertArrayEquals(new byte[] {8, 0, 0, 0}, Arrays.copyOf(request, 4));
    assertArrayEquals(RepairNode.key(1).publicKey().bytes(), Arrays.copyOfRange(request, 68, 100));
    assertArrayEquals(recipient.bytes(), Arrays.copyOfRange(request, 100, 132));
    assertArrayEquals(new byte[] {4, 3, 2, 1}, Arrays.copyOfRange(request, 140, 144));
    assertArrayEquals(
        new byte[] {1, 0x0b, 0x6b, 0x1b, 0, 0, 0, 0, 65, 0, 0, 0, 0, 0, 0, 0},
        Arrays.copyOfRange(request, 144, 160));
  }
}
