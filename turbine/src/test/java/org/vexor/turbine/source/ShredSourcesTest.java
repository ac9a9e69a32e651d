package org.vexor.turbine.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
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
import org.vexor.turbine.fec.DataShredSink;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shredder.Shredder;
import org.vexor.turbine.tvu.ThreadingMode;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.turbine.verify.SlotLeaders;

@ParameterizedClass
@EnumSource(ThreadingMode.class)
final class ShredSourcesTest {
  private static final int VERSION = 7;
  private static final Keypair LEADER = Keypair.fromSeed(new byte[32]);
  private static final long MS = 1_000_000;

  private final long[] nowNs = {5 * MS};
  private final MemoryNetwork network = new MemoryNetwork(11, () -> nowNs[0]);
  private final PacketEngine senderEngine = network.engine(EngineOptions.DEFAULT);
  private final PacketPort sender =
      senderEngine.open(PortOptions.bind(Endpoint.parse("10.0.0.1:1")), (_, _) -> {});
  private final ShredSource publicSource = new ShredSource("open", false);
  private final ShredSource privateSource = new ShredSource("secret", true);
  private final List<BlockSummary> finished = new ArrayList<>();
  private final List<String> kept = new ArrayList<>();
  private final List<String> forwarded = new ArrayList<>();
  private final Set<String> retransmitted = new HashSet<>();
  private final TvuReceiver receiver;

  ShredSourcesTest(ThreadingMode threading) {
    ShredSink retransmit =
        (bytes, offset, length) -> retransmitted.add(name(bytes, offset, length));
    var sources =
        new ShredSources(
            List.of(publicSource, privateSource),
            (bytes, offset, length) -> forwarded.add(name(bytes, offset, length)),
            retransmit);
    ShredSink keep = (bytes, offset, length) -> kept.add(name(bytes, offset, length));
    receiver =
        new TvuReceiver(
            new TvuReceiver.Wiring(
                network.engine(TvuReceiver.engineOptions(threading)),
                PortOptions.bind(Endpoint.parse("10.0.0.2:9004")),
                VERSION,
                SlotLeaders.always(LEADER.publicKey()),
                new Ed25519Verifier(),
                AssemblerOptions.live(BlockChecks.NONE),
                () -> nowNs[0],
                new BlockListener() {
                  @Override
                  public void finished(BlockSummary block) {
                    finished.add(block);
                  }

                  @Override
                  public void abandoned(BlockSummary partial, AbandonReason reason) {}
                },
                keep.and(sources.recoveredShredSink()),
                keep,
                Optional.empty(),
                retransmit,
                sources,
                DataShredSink.NONE),
            threading);
  }

  @AfterEach
  void close() {
    receiver.onClose();
    senderEngine.close();
  }

  @Test
  void creditsSourceOfFirstCopy() {
    List<byte[]> shreds = shreds(100);
    deliver(publicSource, shreds, 5 * MS);
    sendOverTurbine(shreds.subList(0, 100)); // arrives a millisecond later
    deliver(privateSource, shreds.subList(0, 50), 9 * MS);
    deliver(publicSource, shreds.subList(0, 10), 9 * MS); // duplicates from the same source
    for (int tick = 0; tick < 2 * FirstArrivals.SETTLE_TICKS; tick++) {
      nowNs[0] += 50 * MS;
      drain();
    }
    assertEquals(1, finished.size());
    assertEquals(shreds.size(), statistics("open").shreds());
    assertEquals(shreds.size(), statistics("open").first());
    assertEquals(0, statistics("open").delayBoundNs(1));
    assertEquals(100, statistics("turbine").shreds());
    assertEquals(0, statistics("turbine").first());
    assertEquals(MS, statistics("turbine").delayBoundNs(0.5));
    assertEquals(50, statistics("secret").shreds());
    assertEquals(0, receiver.counters().unaccounted());
    assertEquals(Map.of(), receiver.counters().drops());
    assertEquals(names(shreds), Set.copyOf(forwarded));
    assertEquals(shreds.size(), forwarded.size());
    assertEquals(names(shreds), retransmitted);
  }

  @Test
  void verifiesABacklogAsFastAsThatOfTurbine() {
    byte[] shred = shreds(100).getFirst();
    for (int i = 0; i < 1_000; i++) {
      assertTrue(publicSource.offer(MemorySegment.ofArray(shred), 0, shred.length, 0));
    }
    int _ = receiver.doWork();
    assertEquals(256, receiver.counters().sourcedDatagrams());
  }

  @Test
  void withholdsPrivateShredsAndThoseRecoveredFromThem() {
    List<byte[]> shreds = shreds(100);
    List<byte[]> subset = new ArrayList<>();
    for (int i = 0; i < shreds.size(); i++) {
      if (i % 64 >= 20 && i % 64 < 60) { // 12 of the 32 data shreds and 28 of the coding shreds
        subset.add(shreds.get(i));
      }
    }
    sendOverTurbine(subset.subList(0, 1));
    deliver(privateSource, subset, 7 * MS);
    assertEquals(1, finished.size());
    assertTrue(finished.getFirst().recovered() > 0);
    assertTrue(kept.size() > subset.size(), "rebuilt shreds are kept, too");
    assertEquals(names(subset.subList(0, 1)), Set.copyOf(forwarded));
    assertEquals(names(subset.subList(0, 1)), retransmitted);
    sendOverTurbine(shreds);
    assertEquals(names(shreds), retransmitted);
    assertEquals(names(shreds), Set.copyOf(forwarded), "each when somebody else brought it");
    assertEquals(forwarded.size(), Set.copyOf(forwarded).size(), "and once");
  }

  @Test
  void countsBadDatagramsAndRejectsOffersWhenFull() {
    deliver(publicSource, List.of(new byte[3], new byte[4000]), 5 * MS);
    assertEquals(2, receiver.counters().sourcedDatagrams());
    assertEquals(0, receiver.counters().unaccounted());
    byte[] shred = shreds(100).getFirst();
    int accepted = 0;
    while (privateSource.offer(MemorySegment.ofArray(shred), 0, shred.length, 0)) {
      accepted++;
    }
    assertTrue(accepted > 1000);
    drain();
    assertTrue(privateSource.offer(MemorySegment.ofArray(shred), 0, shred.length, 0));
    assertFalse(privateSource.name().isEmpty());
  }

  private SourceCounts statistics(String name) {
    return receiver.sourceStatistics().stream()
        .filter(element -> element.name().equals(name))
        .findFirst()
        .orElseThrow()
        .total();
  }

  private void deliver(ShredSource source, List<byte[]> datagrams, long receivedNs) {
    for (byte[] bytes : datagrams) {
      assertTrue(source.offer(MemorySegment.ofArray(bytes), 0, bytes.length, receivedNs));
    }
    drain();
  }

  private void sendOverTurbine(List<byte[]> datagrams) {
    for (byte[] bytes : datagrams) {
      assertTrue(
          sender.send(
              MemorySegment.ofArray(bytes), 0, bytes.length, receiver.port().localEndpoint()));
      senderEngine.doWork();
    }
    nowNs[0] += MS; // advances the clock, so that the network delivers the datagrams
    drain();
  }

  private void drain() {
    int idle = 0;
    while (idle < 2) {
      idle = receiver.doWork() == 0 ? idle + 1 : 0;
    }
  }

  /// Returns a string that identifies a shred by its size, variant, slot and index.
  private static String name(byte[] bytes, int offset, int length) {
    return length + " " + Arrays.toString(Arrays.copyOfRange(bytes, offset + 64, offset + 77));
  }

  private static Set<String> names(Collection<byte[]> shreds) {
    return shreds.stream()
        .map(element -> name(element, 0, element.length))
        .collect(Collectors.toSet());
  }

  static List<byte[]> shreds(long slot) {
    var shreds = new ArrayList<byte[]>();
    var shredder = new Shredder(new Ed25519Signer(LEADER)::sign, VERSION);
    shredder.startSlot(slot, slot - 1, new byte[32]);
    byte[] batch = new byte[80_000];
    shredder.shred(
        batch,
        0,
        batch.length,
        1,
        true,
        (bytes, offset, length) -> shreds.add(Arrays.copyOfRange(bytes, offset, offset + length)));
    return shreds;
  }
}
