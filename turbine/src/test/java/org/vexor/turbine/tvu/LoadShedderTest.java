package org.vexor.turbine.tvu;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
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
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.repair.RepairDesk;
import org.vexor.turbine.repair.RepairDesks;
import org.vexor.turbine.shredder.Shredder;
import org.vexor.turbine.verify.SlotLeaders;

/// Overloads a receiver by giving it full polls, after each of which it verifies 16 queued shreds.
final class LoadShedderTest implements BlockListener {
  private static final Keypair LEADER = Keypair.fromSeed(new byte[32]);
  private static final Endpoint TVU = Endpoint.parse("10.0.0.2:9004");
  private static final long FIRST_SLOT = 100;
  private static final int SLOT_SHREDS = 192;

  /// About 3,000 shreds. Slots are shed from a backlog of 12 slots.
  private static final long BACKLOG_BYTES = 4 << 20;

  private final Random random = new Random(1);
  private final List<BlockSummary> finished = new ArrayList<>();
  private final Map<Long, BlockSummary> abandoned = new TreeMap<>();
  private final RepairDesk repair = new RepairDesk();
  private long nowNs;
  private final MemoryNetwork network = new MemoryNetwork(1, () -> nowNs);
  private final PacketEngine sender = network.engine(EngineOptions.DEFAULT);
  private final PacketPort senderPort =
      sender.open(PortOptions.bind(Endpoint.parse("10.0.0.1:1")), (_, _) -> {});
  private final PacketPort junkPort =
      sender.open(PortOptions.bind(Endpoint.parse("10.0.0.3:1")), (_, _) -> {});

  @Override
  public void finished(BlockSummary block) {
    finished.add(block);
  }

  @Override
  public void abandoned(BlockSummary partial, AbandonReason reason) {
    abandoned.put(partial.slot(), partial);
  }

  @Test
  void queuesNothingWhileVerificationKeepsUp() {
    TvuReceiver receiver = receiver(ThreadingMode.SHARED);
    for (int slot = 0; slot < 5; slot++) {
      send(receiver, shreds(FIRST_SLOT + slot, 1));
      assertEquals(0, receiver.counters().unaccounted());
      assertEquals(0, receiver.doWork() + receiver.doWork());
    }
    assertEquals(5, finished.size());
  }

  @ParameterizedTest
  @EnumSource(ThreadingMode.class)
  void absorbsABurstAndVerifiesItAtShutdown(ThreadingMode threading) {
    TvuReceiver receiver = receiver(threading);
    send(receiver, shreds(FIRST_SLOT, 12));
    assertEquals(12 * SLOT_SHREDS, receiver.counters().datagrams());
    assertTrue(receiver.counters().unaccounted() > 500, "most shreds are still queued");
    assertTrue(receiver.counters().backlogDelayNs() > 500_000_000);
    receiver.onClose();
    assertEquals(0, receiver.counters().backlogDelayNs());
    assertEquals(12, finished.size());
    assertEquals(0, receiver.counters().unaccounted());
  }

  @Test
  void queuesAlthoughEveryOtherPollIsEmpty() {
    TvuReceiver receiver = receiver(ThreadingMode.SHARED);
    for (int slot = 0; slot < 8; slot++) {
      send(receiver, shreds(FIRST_SLOT + slot, 1));
      int _ = receiver.doWork();
    }
    assertTrue(receiver.counters().unaccounted() > 0);
  }

  @Test
  void aShortOverloadDropsNothing() {
    TvuReceiver receiver = receiver(ThreadingMode.SHARED);
    send(receiver, shreds(FIRST_SLOT, 20));
    receiver.onClose();
    assertEquals(Set.of(), receiver.counters().drops().keySet());
    assertEquals(20, finished.size());
    assertEquals(0, receiver.counters().unaccounted());
  }

  @ParameterizedTest
  @EnumSource(ThreadingMode.class)
  void shedsWholeSlotsAndReportsThem(ThreadingMode threading) {
    TvuReceiver receiver = receiver(threading);
    send(receiver, shreds(FIRST_SLOT, 100));
    receiver.onClose();
    assertFalse(abandoned.isEmpty());
    assertEquals(abandoned.size(), receiver.counters().shedSlots());
    for (BlockSummary partial : abandoned.values()) {
      assertTrue(partial.shreds() <= 2, partial::toString);
      assertEquals(1, partial.fecSets().stream().mapToInt(set -> set.data()).sum());
    }
    assertEquals(100, finished.size() + abandoned.size());
    assertTrue(finished.size() >= 50, finished.size() + " blocks at twice the capacity");
    assertEquals(0, receiver.counters().unaccounted());
  }

  /// After a pause, polls are so large that the backlog fills before much of it has been verified.
  @Test
  void shedsAfterAPauseAlthoughAThirdOfTheShredsAreDuplicates() {
    TvuReceiver receiver = receiver(ThreadingMode.SHARED);
    List<byte[]> valid = shreds(FIRST_SLOT, 16);
    for (int first = 0; first < valid.size(); first += 160) {
      List<byte[]> poll = valid.subList(first, Math.min(valid.size(), first + 160));
      for (int i = 0; i < poll.size() * 3 / 2; i++) {
        byte[] shred = poll.get(i * 2 / 3);
        assertTrue(senderPort.send(MemorySegment.ofArray(shred), 0, shred.length, TVU));
      }
      int _ = sender.doWork();
      int _ = receiver.doWork();
    }
    assertTrue(receiver.counters().shedSlots() > 0);
  }

  @Test
  void repairCompletesAShedSlotDuringTheOverload() {
    TvuReceiver receiver = receiver(ThreadingMode.SHARED);
    send(receiver, shreds(FIRST_SLOT, 100));
    nowNs += 1_000_000_000;
    send(receiver, shreds(FIRST_SLOT + 100, 1));
    long slot = RepairDesks.takePlan(repair).backlog().getFirst().slot();
    assertFalse(isFinished(slot));
    RepairDesks.deliver(repair, shreds(slot, 1));
    send(receiver, shreds(FIRST_SLOT + 101, 2));
    assertTrue(isFinished(slot));
    assertTrue(receiver.counters().unaccounted() > 500, "the backlog is still long");
  }

  /// Forged copies precede each slot and keep the backlog full.
  ///
  /// @param damagedOffset in the signature, or in the payload under the genuine signature
  @ParameterizedTest
  @ValueSource(ints = {0, 500})
  void junkShedsNoValidShred(int damagedOffset) {
    TvuReceiver receiver = receiver(ThreadingMode.SHARED);
    for (int slot = 0; slot < 40; slot++) {
      List<byte[]> valid = shreds(FIRST_SLOT + slot, 1);
      List<byte[]> junk = new ArrayList<>();
      for (int i = 0; i < 2 * SLOT_SHREDS; i++) {
        junk.add(valid.get(i % SLOT_SHREDS).clone());
        ByteBuffer.wrap(junk.getLast()).putLong(damagedOffset, random.nextLong());
      }
      send(receiver, junkPort, junk);
      send(receiver, valid);
    }
    receiver.onClose();
    assertEquals(0, receiver.counters().shedSlots());
    assertEquals(40, finished.size());
    assertEquals(0, receiver.counters().unaccounted());
  }

  /// The backlog holds four slots with their junk, and an eighth of it less than one.
  @Test
  void aSustainedFloodNeitherReordersBlocksNorKeepsThemQueued() {
    TvuReceiver receiver = receiver(ThreadingMode.SHARED);
    for (int slot = 0; slot < 30; slot++) {
      int sent = 0;
      for (byte[] shred : shreds(FIRST_SLOT + slot, 1)) {
        for (int copy = 0; copy < 4; copy++) {
          byte[] datagram = shred.clone();
          datagram[500] ^= (byte) copy;
          assertTrue(
              (copy == 0 ? senderPort : junkPort)
                  .send(MemorySegment.ofArray(datagram), 0, datagram.length, TVU));
          if (++sent % 128 == 0) {
            nowNs += 50_000_000;
            int _ = sender.doWork() + receiver.doWork();
          }
        }
      }
    }
    assertEquals(
        LongStream.range(FIRST_SLOT, FIRST_SLOT + 29).boxed().toList(),
        finished.stream().map(BlockSummary::slot).limit(29).toList());
  }

  @Test
  void duplicatesMayFillTheWholeBacklog() {
    TvuReceiver receiver = receiver(ThreadingMode.SHARED);
    List<byte[]> tripled = new ArrayList<>();
    shreds(FIRST_SLOT, 30).forEach(shred -> tripled.addAll(Collections.nCopies(3, shred)));
    send(receiver, tripled);
    assertTrue(receiver.counters().unaccounted() > 2_500);
    receiver.onClose();
    assertEquals(30, finished.size());
  }

  @Test
  void queuedForgeriesDoNotDisplaceTheGenuineShreds() {
    TvuReceiver receiver = receiver(ThreadingMode.SHARED);
    send(receiver, shreds(FIRST_SLOT, 12));
    List<byte[]> valid = shreds(FIRST_SLOT + 12, 1);
    List<byte[]> forged = valid.stream().map(byte[]::clone).toList();
    forged.forEach(shred -> shred[500] ^= 1);
    send(receiver, junkPort, forged);
    send(receiver, valid);
    receiver.onClose();
    assertEquals(13, finished.size());
  }

  private boolean isFinished(long slot) {
    return finished.stream().anyMatch(block -> block.slot() == slot);
  }

  private void send(TvuReceiver receiver, List<byte[]> shreds) {
    send(receiver, senderPort, shreds);
  }

  private void send(TvuReceiver receiver, PacketPort from, List<byte[]> shreds) {
    for (int i = 0; i < shreds.size(); i++) {
      byte[] shred = shreds.get(i);
      assertTrue(from.send(MemorySegment.ofArray(shred), 0, shred.length, TVU));
      if (i % 64 == 63) {
        int _ = sender.doWork();
        nowNs += 50_000_000;
        int _ = receiver.doWork();
      }
    }
  }

  private TvuReceiver receiver(ThreadingMode threading) {
    return new TvuReceiver(
        new TvuReceiver.Wiring(
            network.engine(EngineOptions.DEFAULT),
            PortOptions.bind(TVU),
            1,
            SlotLeaders.always(LEADER.publicKey()),
            new Ed25519Verifier(),
            AssemblerOptions.live(BlockChecks.NONE),
            () -> nowNs,
            this,
            ShredSink.NONE,
            ShredSink.NONE,
            Optional.of(repair)),
        threading,
        Parallelism.NONE,
        BACKLOG_BYTES);
  }

  /// Returns slots of three FEC sets, each set in random order.
  private List<byte[]> shreds(long firstSlot, int slots) {
    List<byte[]> shreds = new ArrayList<>();
    var shredder = new Shredder(new Ed25519Signer(LEADER)::sign, 1);
    for (long slot = firstSlot; slot < firstSlot + slots; slot++) {
      shredder.startSlot(slot, slot - 1, new byte[32]);
      shredder.shred(
          new byte[80_000],
          0,
          80_000,
          1,
          true,
          (bytes, at, length) -> shreds.add(Arrays.copyOfRange(bytes, at, at + length)));
    }
    for (int set = 0; set < shreds.size(); set += 64) {
      Collections.shuffle(shreds.subList(set, set + 64), random);
    }
    return shreds;
  }
}
