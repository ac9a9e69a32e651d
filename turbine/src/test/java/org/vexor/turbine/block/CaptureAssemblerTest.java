package org.vexor.turbine.block;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Hash;
import org.vexor.turbine.fec.ShredFate;

final class CaptureAssemblerTest {
  private static final int BLOCKS = 40;

  /// The shreds of about two blocks.
  private static final long MAX_BYTES = 1 << 20;

  private static final List<SyntheticBlock> CHAIN = chain();

  private static List<SyntheticBlock> chain() {
    List<SyntheticBlock> chain = new ArrayList<>();
    for (int slot = 1; slot <= BLOCKS; slot++) {
      chain.add(new SyntheticBlock(slot, slot == 1 ? Hash.ZERO : chain.getLast().lastHash, slot));
    }
    return chain;
  }

  private static List<byte[]> shreds(List<SyntheticBlock> blocks) {
    return new ArrayList<>(blocks.stream().flatMap(block -> block.shreds.stream()).toList());
  }

  private static List<BlockSummary> decode(List<byte[]> shreds, int maxSlots, long maxBytes) {
    List<BlockSummary> blocks = new ArrayList<>();
    var assembler = new CaptureAssembler(BlockChecks::all, maxSlots, maxBytes, blocks::add);
    for (byte[] shred : shreds) {
      SyntheticBlock.offer(assembler, shred);
      assertTrue(assembler.heldBytes() <= maxBytes);
    }
    assembler.finish();
    assertEquals(0, assembler.heldBytes());
    return blocks;
  }

  private static List<Long> slotsWith(PohResult result, List<BlockSummary> blocks) {
    return blocks.stream()
        .filter(block -> block.content().poh() == result)
        .map(BlockSummary::slot)
        .toList();
  }

  @Test
  void theResultDoesNotDependOnTheLimits() {
    List<BlockSummary> unlimited = SyntheticBlock.decodeCapture(shreds(CHAIN));
    assertEquals(
        LongStream.rangeClosed(2, BLOCKS).boxed().toList(), slotsWith(PohResult.VALID, unlimited));
    assertEquals(unlimited, decode(shreds(CHAIN), 4, MAX_BYTES));
  }

  @Test
  void theResultDoesNotDependOnTheOrder() {
    List<BlockSummary> ordered = SyntheticBlock.decodeCapture(shreds(CHAIN));
    assertEquals(ordered, decode(shreds(CHAIN.reversed()), BLOCKS, MAX_BYTES));
    List<byte[]> shuffled = shreds(CHAIN);
    Collections.shuffle(shuffled, new Random(1));
    assertEquals(ordered, SyntheticBlock.decodeCapture(shuffled));
  }

  @Test
  void countsDuplicatesLongAfterTheShredsWereFreed() {
    List<byte[]> twice = shreds(CHAIN);
    twice.addAll(shreds(CHAIN));
    assertEquals(
        CHAIN.stream().map(block -> block.shreds.size()).toList(),
        decode(twice, BLOCKS, MAX_BYTES).stream().map(BlockSummary::duplicates).toList());
  }

  @Test
  void findsABlockThatDoesNotFollowItsLaterParent() {
    var unrelated = new SyntheticBlock(2, Hash.ZERO, 2);
    List<BlockSummary> blocks =
        SyntheticBlock.decodeCapture(shreds(List.of(unrelated, CHAIN.getFirst())));
    assertEquals(List.of(2L), slotsWith(PohResult.INVALID, blocks));
  }

  @Test
  void checksACaptureThatJumpsBackBeyondTheSlotLimit() {
    List<byte[]> shreds = shreds(CHAIN.subList(20, BLOCKS));
    shreds.addAll(shreds(CHAIN.subList(0, 20)));
    List<BlockSummary> blocks = decode(shreds, 8, MAX_BYTES);
    assertEquals(BLOCKS, blocks.stream().filter(BlockSummary::complete).count());
    assertEquals(List.of(21L, 1L), slotsWith(PohResult.UNKNOWN, blocks));
  }

  @Test
  void closesIncompleteSlotsAtTheMemoryLimitAndRefusesTheirLateShreds() {
    List<BlockSummary> blocks = new ArrayList<>();
    var assembler = new CaptureAssembler(BlockChecks::all, BLOCKS, MAX_BYTES, blocks::add);
    CHAIN.forEach(block -> SyntheticBlock.offer(assembler, block.shreds.getFirst()));
    assertEquals(
        ShredFate.SLOT_ABANDONED, SyntheticBlock.offer(assembler, CHAIN.getFirst().shreds.get(1)));
    assembler.finish();
    assertEquals(
        LongStream.rangeClosed(1, BLOCKS).boxed().toList(), slotsWith(PohResult.UNKNOWN, blocks));
  }
}
