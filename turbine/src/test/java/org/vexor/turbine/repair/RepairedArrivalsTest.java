package org.vexor.turbine.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.crypto.Keypair;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.block.DecodeQueue;
import org.vexor.turbine.block.ShredArrivals;
import org.vexor.turbine.fec.DataShredSink;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shredder.Shredder;
import org.vexor.turbine.source.ShredSource;
import org.vexor.turbine.source.ShredSources;
import org.vexor.turbine.source.SourceCounts;
import org.vexor.turbine.tvu.ThreadingMode;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.turbine.verify.SlotLeaders;

/// Tests the [ShredArrivals] and [SourceCounts] of shreds that come from turbine and from repair.
@ParameterizedClass
@EnumSource(ThreadingMode.class)
final class RepairedArrivalsTest implements BlockListener {
  private static final int VERSION = 7;
  private static final long NS_PER_MS = 1_000_000;
  private static final Keypair LEADER = Keypair.fromSeed(new byte[32]);

  private long nowNs;
  private final MemoryNetwork network = new MemoryNetwork(11, () -> nowNs);
  private final PacketEngine senderEngine = network.engine(EngineOptions.DEFAULT);
  private final PacketPort sender =
      senderEngine.open(PortOptions.bind(Endpoint.parse("10.0.0.1:1")), (_, _) -> {});
  private final RepairQueues repair = new RepairQueues();
  private final List<ShredArrivals> arrivals = new ArrayList<>();
  private final Map<Long, ShredArrivals> bySlot = new LinkedHashMap<>();
  private final TvuReceiver receiver;

  RepairedArrivalsTest(ThreadingMode threading) {
    var decodeQueue = new DecodeQueue(BlockChecks.NONE, this, this, 1);
    receiver =
        new TvuReceiver(
            new TvuReceiver.Wiring(
                network.engine(TvuReceiver.engineOptions(threading)),
                PortOptions.bind(Endpoint.parse("10.0.0.2:9004")),
                VERSION,
                SlotLeaders.always(LEADER.publicKey()),
                new Ed25519Verifier(),
                AssemblerOptions.live(BlockChecks.NONE),
                () -> nowNs,
                decodeQueue,
                ShredSink.NONE,
                ShredSink.NONE,
                Optional.of(repair),
                ShredSink.NONE,
                new ShredSources(
                    List.of(new ShredSource("feed", false)), ShredSink.NONE, ShredSink.NONE),
                DataShredSink.NONE),
            threading);
  }

  @AfterEach
  void close() {
    senderEngine.close();
  }

  @Override
  public void arrived(ShredArrivals value) {
    arrivals.add(value);
  }

  @Override
  public void finished(BlockSummary block) {
    bySlot.put(block.slot(), arrivals.getLast());
  }

  @Override
  public void abandoned(BlockSummary partial, AbandonReason reason) {
    finished(partial);
  }

  @Test
  void eachBlockHasTheTimesAndRepairsOfItsNewShreds() {
    List<byte[]> repaired = shreds(100);
    List<byte[]> incomplete = shreds(102);
    receive(10, repaired.subList(0, 20), List.of());
    receive(20, shreds(101), List.of());
    receive(30, incomplete.subList(0, 5), List.of());
    // Five repaired shreds are duplicates, twelve complete the FEC set, and the rest come too late.
    receive(250, List.of(), repaired.subList(15, 40));
    receive(300, incomplete.subList(0, 5), List.of());
    receiver.onClose();
    assertEquals(
        Map.of(
            100L, new ShredArrivals(10 * NS_PER_MS, 250 * NS_PER_MS, 12),
            101L, new ShredArrivals(20 * NS_PER_MS, 20 * NS_PER_MS, 0),
            102L, new ShredArrivals(30 * NS_PER_MS, 30 * NS_PER_MS, 0)),
        bySlot);
  }

  @Test
  void theComparisonOfSourcesExcludesBackfill() {
    receive(10, shreds(100).subList(0, 10), List.of());
    receive(20, List.of(), shreds(99).subList(0, 1)); // before the first head
    receive(30, shreds(130).subList(0, 10), List.of());
    receive(40, shreds(160).subList(0, 10), List.of());
    receive(50, List.of(), shreds(110).subList(0, 2)); // far behind the head
    receive(60, List.of(), shreds(159).subList(0, 4));
    receiver.onClose();
    SourceCounts turbine = receiver.sourceStatistics().getFirst().total();
    assertEquals(30, turbine.shreds());
    assertEquals(34, turbine.allShreds());
    assertEquals(4, receiver.sourceStatistics().get(1).total().shreds());
  }

  private void receive(long atMs, List<byte[]> fromTurbine, List<byte[]> fromRepair) {
    nowNs = atMs * NS_PER_MS;
    for (byte[] shred : fromTurbine) {
      Endpoint tvu = receiver.port().localEndpoint();
      assertTrue(sender.send(MemorySegment.ofArray(shred), 0, shred.length, tvu));
    }
    fromRepair.forEach(shred -> assertTrue(repair.deliver(shred)));
    senderEngine.doWork();
    for (int idle = 0; idle < 2; ) {
      idle = receiver.doWork() == 0 ? idle + 1 : 0;
    }
  }

  /// Returns the 64 shreds of a slot with one FEC set.
  private static List<byte[]> shreds(long slot) {
    var shreds = new ArrayList<byte[]>();
    var shredder = new Shredder(new Ed25519Signer(LEADER)::sign, VERSION);
    shredder.startSlot(slot, slot - 1, new byte[32]);
    byte[] batch = new byte[1_000];
    shredder.shred(
        batch,
        0,
        batch.length,
        1,
        true,
        (bytes, offset, length) -> shreds.add(Arrays.copyOfRange(bytes, offset, offset + length)));
    assertEquals(64, shreds.size());
    return shreds;
  }
}
