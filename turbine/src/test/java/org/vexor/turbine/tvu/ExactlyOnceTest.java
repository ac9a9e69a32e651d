package org.vexor.turbine.tvu;

import static java.util.function.Function.identity;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.SignatureVerifier;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.fec.DataShredSink;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.shredder.Shredder;
import org.vexor.turbine.source.ShredSource;
import org.vexor.turbine.source.ShredSources;
import org.vexor.turbine.verify.SlotLeaders;

/// Checks that a receiver stores and forwards each shred once, in every threading mode, with and
/// without an additional shred source.
@ParameterizedClass
@CsvSource({"SHARED,0,false", "SHARED,0,true", "DEDICATED,0,false", "SHARED,2,false"})
final class ExactlyOnceTest {
  private static final int VERSION = 7;
  private static final Keypair LEADER = Keypair.fromSeed(new byte[32]);
  private static final int SHREDS_PER_SET = 64;
  private static final int SETS = 3;

  private final MemoryNetwork network = new MemoryNetwork(11, () -> 0);
  private final PacketEngine senderEngine = network.engine(EngineOptions.DEFAULT);
  private final PacketPort sender =
      senderEngine.open(PortOptions.bind(Endpoint.parse("10.0.0.1:1")), (_, _) -> {});
  private final List<BlockSummary> blocks = new ArrayList<>();
  private final List<String> stored = new ArrayList<>();
  private final List<String> forwarded = new ArrayList<>();
  private final List<String> retransmitted = new ArrayList<>();
  private final TvuReceiver receiver;

  ExactlyOnceTest(ThreadingMode threading, int workers, boolean hasSource) {
    var sources =
        new ShredSources(
            hasSource ? List.of(new ShredSource("private", true)) : List.of(),
            recordIn(forwarded),
            recordIn(retransmitted));
    BlockListener listener =
        new BlockListener() {
          @Override
          public void finished(BlockSummary block) {
            blocks.add(block);
          }

          @Override
          public void abandoned(BlockSummary partial, AbandonReason reason) {}
        };
    receiver =
        new TvuReceiver(
            new TvuReceiver.Wiring(
                network.engine(TvuReceiver.engineOptions(threading)),
                PortOptions.bind(Endpoint.parse("10.0.0.2:9004")),
                VERSION,
                SlotLeaders.always(LEADER.publicKey()),
                verifier(),
                AssemblerOptions.live(BlockChecks.NONE),
                () -> 0,
                listener,
                recordIn(stored).and(sources.recoveredShredSink()),
                recordIn(stored),
                Optional.empty(),
                recordIn(retransmitted),
                sources,
                DataShredSink.NONE),
            threading,
            new Parallelism(
                List.of(), Stream.generate(ExactlyOnceTest::verifier).limit(workers).toList()));
  }

  @AfterEach
  void close() {
    receiver.onClose();
    senderEngine.close();
  }

  @Test
  void deliversShuffledShredsOnce() {
    List<byte[]> shreds = shreds();
    Collections.shuffle(shreds, new Random(1));
    send(shreds);
    assertDeliveredOnce();
    assertEquals(0, receiver.counters().duplicates());
  }

  @Test
  void forwardsCodingShredsThatArriveAfterTheBlockIsComplete() {
    send(shreds());
    assertDeliveredOnce();
    assertEquals(SHREDS_PER_SET / 2, receiver.counters().surplus());
  }

  @Test
  void deliversOnceDespiteLossAndDuplicates() {
    var random = new Random(2);
    List<byte[]> shreds = shreds();
    shreds.removeIf(_ -> random.nextInt(4) == 0);
    shreds.addAll(List.copyOf(shreds));
    Collections.shuffle(shreds, random);
    send(shreds);
    assertDeliveredOnce();
  }

  @Test
  void countsLateShredsAsReceivedInTheBlockSummary() {
    List<byte[]> shreds = shreds();
    Collections.reverse(shreds.subList(0, SHREDS_PER_SET));
    send(shreds);
    assertEquals(0, blocks.getFirst().recovered());
    assertEquals(SHREDS_PER_SET / 2, blocks.getFirst().fecSets().getFirst().data());
  }

  @Test
  void combinesShredsWithTwoValidSignaturesOfOneRoot() {
    List<byte[]> shreds = shreds();
    for (int i = 0; i < shreds.size(); i += 2) {
      shreds.get(i)[0] ^= 1;
    }
    Collections.shuffle(shreds, new Random(3));
    send(shreds);
    assertDeliveredOnce();
  }

  @Test
  void verifiesALateShredWithAnotherSignature() {
    List<byte[]> shreds = shreds();
    send(shreds.subList(SHREDS_PER_SET / 2, SHREDS_PER_SET));
    byte[] forged = shreds.getFirst();
    forged[1] ^= 1;
    send(List.of(forged));
    assertEquals(Map.of("bad_signature", 1L), receiver.counters().drops());
  }

  private void assertDeliveredOnce() {
    assertEquals(1, blocks.size());
    assertEquals(Map.of(), receiver.counters().drops());
    assertEquals(0, receiver.counters().unaccounted());
    Map<String, Long> expectedCounts = count(shreds().stream().map(each -> name(each, 0)).toList());
    assertEquals(expectedCounts, count(forwarded));
    // The sink for retransmission may get duplicates, because the retransmitter filters them.
    assertEquals(expectedCounts.keySet(), count(retransmitted).keySet());
    assertTrue(count(stored).values().stream().allMatch(count -> count == 1), stored::toString);
    assertEquals(
        SETS * SHREDS_PER_SET / 2, stored.stream().filter(name -> name.startsWith("DATA")).count());
  }

  private static Map<String, Long> count(List<String> names) {
    return names.stream().collect(groupingBy(identity(), counting()));
  }

  /// Returns a verifier that also accepts a valid signature with one bit of its first byte flipped.
  /// This simulates a leader that signs one Merkle root twice.
  private static SignatureVerifier verifier() {
    var strict = new Ed25519Verifier();
    return (message, offset, length, signature, signatureOffset, key, keyOffset) -> {
      byte[] flipped =
          Arrays.copyOfRange(
              signature, signatureOffset, signatureOffset + ShredLayout.SIGNATURE_BYTES);
      flipped[0] ^= 1;
      return strict.verify(message, offset, length, signature, signatureOffset, key, keyOffset)
          || strict.verify(message, offset, length, flipped, 0, key, keyOffset);
    };
  }

  private void send(List<byte[]> shreds) {
    for (byte[] shred : shreds) {
      assertTrue(
          sender.send(
              MemorySegment.ofArray(shred), 0, shred.length, receiver.port().localEndpoint()));
      int _ = senderEngine.doWork();
      while (receiver.doWork() > 0) {
        // Drains the queues between the stages.
      }
    }
  }

  private static ShredSink recordIn(List<String> names) {
    return (bytes, offset, _) -> names.add(name(bytes, offset));
  }

  private static String name(byte[] bytes, int offset) {
    var shred = new ShredView();
    assertEquals(ShredRefusal.NONE, shred.parse(bytes, offset, bytes.length - offset));
    return shred.kind() + " " + shred.index();
  }

  private static List<byte[]> shreds() {
    var shreds = new ArrayList<byte[]>();
    var shredder = new Shredder(new Ed25519Signer(LEADER)::sign, VERSION);
    shredder.startSlot(100, 99, new byte[32]);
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
