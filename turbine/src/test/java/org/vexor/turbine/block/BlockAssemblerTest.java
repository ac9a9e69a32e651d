package org.vexor.turbine.block;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Hash;
import org.vexor.turbine.block.BlockListener.AbandonReason;
import org.vexor.turbine.fec.FecSets.CodeRebuild;
import org.vexor.turbine.fec.SetMaker;
import org.vexor.turbine.fec.ShredFate;
import org.vexor.turbine.fec.ShredSink;

final class BlockAssemblerTest {
  private static final BlockChecks CHECKS = new BlockChecks(true, 1_000, Optional.empty());

  private final Recorder recorder = new Recorder();
  private long nowNs;

  @Property(tries = 25)
  void summaryIsIndependentOfLossOrderAndDuplicates(
      @ForAll long blockSeed, @ForAll long damageSeed, @ForAll boolean offline) {
    SyntheticBlock block = new SyntheticBlock(9, Hash.ZERO, blockSeed);
    BlockSummary complete = assemble(block.shreds, offline);
    List<byte[]> damaged = block.damaged(new Random(damageSeed));
    BlockSummary rebuilt = assemble(damaged, offline);
    assertEquals(complete.content(), rebuilt.content());
    assertEquals(complete.batches(), rebuilt.batches());
    assertEquals(
        complete.fecSets().stream().map(SetSummary::merkleRoot).toList(),
        rebuilt.fecSets().stream().map(SetSummary::merkleRoot).toList());
    assertTrue(rebuilt.chained());
    assertEquals(Optional.of(block.lastHash), rebuilt.content().lastEntryHash());
    assertEquals(rebuilt.content().entries() - 1, rebuilt.content().pohVerifiedEntries());
    if (offline) {
      assertEquals(damaged.size(), rebuilt.shreds() + rebuilt.duplicates());
    }
  }

  private BlockSummary assemble(List<byte[]> shreds, boolean offline) {
    if (offline) {
      return SyntheticBlock.decodeCapture(shreds).getFirst();
    }
    Recorder listener = new Recorder();
    BlockAssembler assembler =
        new BlockAssembler(AssemblerOptions.live(CHECKS), () -> 0, listener, ShredSink.NONE);
    shreds.forEach(shred -> SyntheticBlock.offer(assembler, shred));
    assembler.finish();
    assertAllCounted(assembler, shreds.size());
    assertEquals(0, assembler.heldBytes());
    assertEquals(List.of(), listener.abandoned);
    return listener.finished.getFirst();
  }

  @Test
  void reportsSlotProgress() {
    SyntheticBlock block = new SyntheticBlock(9, Hash.ZERO, 1);
    BlockAssembler assembler = liveAssembler(128, 256 << 20);
    nowNs = 5;
    SyntheticBlock.offer(assembler, block.shreds.get(0));
    SyntheticBlock.offer(assembler, block.shreds.get(2));
    assertEquals(
        List.of(new SlotProgress.Slot(9, 2, 0, 1, SlotProgress.State.FILLING, 0)),
        assembler.progress().slots());
    nowNs = 12;
    // The second data shred is never sent, so it must be recovered.
    for (int i = 0; i < block.shreds.size(); i++) {
      if (i != 1) {
        SyntheticBlock.offer(assembler, block.shreds.get(i));
      }
    }
    SlotProgress.Slot complete = assembler.progress().slots().getFirst();
    assertEquals(SlotProgress.State.COMPLETE, complete.state());
    assertEquals(1, complete.recovered());
    assertEquals(0, complete.missing());
    assertEquals(7, complete.durationNs());
  }

  @Test
  void finishesALiveSlotWithItsLastMissingDataShred() {
    SyntheticBlock block = new SyntheticBlock(9, Hash.ZERO, 1);
    BlockAssembler assembler = liveAssembler(128, 256 << 20);
    for (byte[] shred : block.shreds) {
      SyntheticBlock.offer(assembler, shred);
    }
    assertEquals(1, recorder.finished.size());
    assertEquals(32, assembler.count(ShredFate.SLOT_FINISHED)); // the last set's coding shreds
    assertEquals(1, assembler.finishedBlocks());
    assertEquals(0, assembler.slotsInFlight());
    assertEquals(ShredFate.SLOT_FINISHED, SyntheticBlock.offer(assembler, block.shreds.getFirst()));
    assertEquals(1, recorder.finished.size());
  }

  @Test
  void verifiesPohAgainstParent() {
    SyntheticBlock parent = new SyntheticBlock(9, Hash.ZERO, 1);
    SyntheticBlock child = new SyntheticBlock(10, parent.lastHash, 2);
    SyntheticBlock unrelated = new SyntheticBlock(11, Hash.ZERO, 3);
    BlockAssembler assembler = liveAssembler(128, 256 << 20);
    for (SyntheticBlock block : List.of(parent, child, unrelated)) {
      block.shreds.forEach(shred -> SyntheticBlock.offer(assembler, shred));
    }
    assertEquals(
        List.of(PohResult.UNKNOWN, PohResult.VALID, PohResult.INVALID),
        recorder.finished.stream().map(block -> block.content().poh()).toList());
  }

  @Test
  void evictsLowestSlotAtSlotLimit() {
    BlockAssembler assembler = liveAssembler(2, 256 << 20);
    byte[][] first = new byte[4][];
    for (int slot = 1; slot <= 3; slot++) {
      first[slot] = new SyntheticBlock(slot, Hash.ZERO, 1).shreds.getFirst();
    }
    assertEquals(ShredFate.KEPT, SyntheticBlock.offer(assembler, first[2]));
    assertEquals(ShredFate.KEPT, SyntheticBlock.offer(assembler, first[3]));
    assertEquals(ShredFate.SLOT_TOO_OLD, SyntheticBlock.offer(assembler, first[1]));
    assertEquals(
        ShredFate.KEPT,
        SyntheticBlock.offer(assembler, new SyntheticBlock(4, Hash.ZERO, 1).shreds.getFirst()));
    assertEquals(List.of(AbandonReason.TOO_MANY_SLOTS), recorder.reasons);
    assertEquals(2, recorder.abandoned.getFirst().slot());
    assertEquals(ShredFate.SLOT_ABANDONED, SyntheticBlock.offer(assembler, first[2]));
    assertAllCounted(assembler, 5);
  }

  @Test
  void staysWithinMemoryLimit() {
    BlockAssembler assembler = liveAssembler(128, 1 << 20);
    for (int slot = 1; slot <= 30; slot++) {
      SetMaker maker = new SetMaker(slot, SyntheticBlock.VERSION, 1);
      SyntheticBlock.offer(assembler, maker.set(new byte[9], false, true, false).getFirst());
      assertTrue(assembler.heldBytes() <= 1 << 20);
    }
    // Each open slot holds one shred buffer of 39,296 bytes.
    assertEquals(30 - (1 << 20) / 39_296, recorder.abandoned.size());
    assertEquals(AbandonReason.TOO_MUCH_MEMORY, recorder.reasons.getFirst());
    assertEquals(1, recorder.abandoned.getFirst().slot());
  }

  @Test
  void expiresOldSlots() {
    BlockAssembler assembler = liveAssembler(128, 256 << 20);
    SyntheticBlock.offer(assembler, new SyntheticBlock(1, Hash.ZERO, 1).shreds.getFirst());
    nowNs = 30_000_000_000L;
    SyntheticBlock.offer(assembler, new SyntheticBlock(2, Hash.ZERO, 1).shreds.getFirst());
    assertEquals(0, assembler.expire());
    nowNs = 70_000_000_000L;
    assertEquals(1, assembler.expire());
    assertEquals(List.of(AbandonReason.TOO_OLD), recorder.reasons);
    assertEquals(1, recorder.abandoned.getFirst().slot());
    assertEquals(1, assembler.slotsInFlight());
  }

  @Test
  void reportsEachConflictWithinSlot() {
    BlockAssembler assembler = liveAssembler(128, 256 << 20);
    SetMaker maker = new SetMaker(5, SyntheticBlock.VERSION, 1);
    List<byte[]> first = maker.set(new byte[9], false, true, false);
    List<byte[]> last = maker.set(new byte[9], true, true, true);
    List<byte[]> beyondLast = maker.set(new byte[9], true, true, true);
    List<byte[]> otherVersion = new SetMaker(5, 8, 1).set(new byte[9], false, true, false);
    List<byte[]> otherParent =
        new SetMaker(5, SyntheticBlock.VERSION, 2).set(new byte[8], false, true, false);
    assertEquals(ShredFate.KEPT, SyntheticBlock.offer(assembler, first.getFirst()));
    assertEquals(ShredFate.KEPT, SyntheticBlock.offer(assembler, last.get(31)));
    assertEquals(
        ShredFate.LAST_INDEX_CONFLICT, SyntheticBlock.offer(assembler, beyondLast.getFirst()));
    assertEquals(
        ShredFate.LAST_INDEX_CONFLICT, SyntheticBlock.offer(assembler, beyondLast.get(31)));
    assertEquals(ShredFate.VERSION_CONFLICT, SyntheticBlock.offer(assembler, otherVersion.get(1)));
    assertEquals(ShredFate.PARENT_CONFLICT, SyntheticBlock.offer(assembler, otherParent.get(1)));
    byte[] indexTooHigh = first.get(1).clone();
    // Set the shred index (offset 73) and the FEC set index (offset 79) beyond the maximum.
    ByteBuffer.wrap(indexTooHigh)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(73, 32_768)
        .putInt(79, 32_768);
    assertEquals(ShredFate.SLOT_TOO_LARGE, SyntheticBlock.offer(assembler, indexTooHigh));
    assembler.finish();
    assertEquals(
        Map.of(
            ShredFate.LAST_INDEX_CONFLICT, 2,
            ShredFate.VERSION_CONFLICT, 1,
            ShredFate.PARENT_CONFLICT, 1,
            ShredFate.SLOT_TOO_LARGE, 1),
        recorder.abandoned.getFirst().rejected());
    assertAllCounted(assembler, 7);
  }

  /// The set that is recovered from coding shreds lies after a received shred that ends the slot.
  @Test
  void abandonsSlotWhoseRecoveredShredsContradictReceivedOnes() {
    BlockAssembler assembler = liveAssembler(128, 256 << 20);
    SetMaker maker = new SetMaker(5, SyntheticBlock.VERSION, 1);
    List<byte[]> last = maker.set(new byte[9], true, true, true);
    List<byte[]> beyondLast = maker.set(new byte[9], true, true, true);
    SyntheticBlock.offer(assembler, last.get(31));
    beyondLast.subList(32, 64).forEach(shred -> SyntheticBlock.offer(assembler, shred));
    assertEquals(List.of(AbandonReason.CONTRADICTORY), recorder.reasons);
  }

  @Test
  void decodesTheBatchesAroundAGap() {
    BlockAssembler assembler = liveAssembler(128, 256 << 20);
    SetMaker maker = new SetMaker(5, SyntheticBlock.VERSION, 1);
    byte[] payload = new byte[8 + 48]; // an entry count, and one 48-byte entry of zeros
    payload[0] = 1;
    List<byte[]> shreds = new ArrayList<>();
    for (int set = 0; set < 3; set++) {
      shreds.addAll(maker.set(payload, false, true, false).subList(0, 32));
    }
    shreds.remove(40);
    shreds.forEach(shred -> SyntheticBlock.offer(assembler, shred));
    assembler.finish();
    BlockSummary partial = recorder.abandoned.getFirst();
    assertEquals(List.of(31, 95), partial.batches().stream().map(BatchSummary::lastIndex).toList());
    assertEquals(2, partial.content().entries());
    assertEquals(PohResult.UNKNOWN, partial.content().poh());
    assertFalse(partial.complete());
    assertFalse(partial.lastInSlot());
  }

  /// Corrupted shreds must not throw, leak memory or go uncounted.
  @Property(tries = 40)
  void survivesAnyShred(@ForAll long seed, @ForAll @IntRange(min = 1, max = 300) int count) {
    Random random = new Random(seed);
    List<byte[]> pool = new SyntheticBlock(9, Hash.ZERO, 3).shreds;
    Recorder listener = new Recorder();
    BlockAssembler assembler =
        new BlockAssembler(
            new AssemblerOptions(CodeRebuild.ALWAYS, 3, 2 << 20, 1_000, CHECKS),
            () -> 0,
            listener,
            ShredSink.NONE);
    var capture = new CaptureAssembler(() -> CHECKS, 3, 2 << 20, _ -> {});
    FuzzFeed feed = new FuzzFeed(assembler, capture);
    for (int i = 0; i < count; i++) {
      byte[] shred = pool.get(random.nextInt(pool.size())).clone();
      for (int change = random.nextInt(3); change > 0; change--) {
        shred[64 + random.nextInt(30)] = (byte) random.nextInt();
      }
      feed.offer(shred);
    }
    assembler.finish();
    capture.finish();
    assertEquals(0, capture.heldBytes());
    assertAllCounted(assembler, feed.offered());
    assertEquals(0, assembler.heldBytes());
  }

  private BlockAssembler liveAssembler(int maxSlots, long maxBytes) {
    AssemblerOptions options = AssemblerOptions.live(CHECKS);
    return new BlockAssembler(
        new AssemblerOptions(options.codeRebuild(), maxSlots, maxBytes, options.maxAgeNs(), CHECKS),
        () -> nowNs,
        recorder,
        ShredSink.NONE);
  }

  private static void assertAllCounted(BlockAssembler assembler, long offered) {
    long counted = Arrays.stream(ShredFate.values()).mapToLong(assembler::count).sum();
    assertEquals(offered, counted);
  }
}
