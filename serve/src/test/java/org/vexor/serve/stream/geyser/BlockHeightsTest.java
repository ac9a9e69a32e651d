package org.vexor.serve.stream.geyser;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.runtime.ledger.Ledger;
import org.vexor.serve.stream.RunningLedger;
import org.vexor.serve.stream.TestBlock;
import org.vexor.serve.stream.history.EventDispatcher;
import org.vexor.solana.Hash;
import org.vexor.turbine.entries.StreamEvent;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.FinalityLog;

/// Tests how block heights are counted. In the expectations, -1 is an unknown height.
final class BlockHeightsTest {
  private Optional<BlockHeights.Anchor> anchor = Optional.empty();
  private Optional<String> finalityFailure = Optional.empty();
  private final Map<Long, Hash> storedIds = new HashMap<>();
  private int queryCount;
  private BlockHeights heights = newHeights(Optional.empty());

  private BlockHeights newHeights(Optional<FinalityLog> chain) {
    return new BlockHeights(
        Optional.of(this::query),
        chain,
        new FinalitySource(true, _ -> finalityFailure),
        Runnable::run);
  }

  private BlockHeights.Anchor query() throws IOException {
    queryCount++;
    return anchor.orElseThrow(() -> new IOException("Connection refused"));
  }

  private Hash id(long slot, int version) {
    byte[] bytes = ByteBuffer.allocate(Hash.LENGTH).putInt((int) slot).putInt(version).array();
    return storedIds.getOrDefault(slot, Hash.of(bytes));
  }

  private void store(Ledger ledger, TestBlock block) {
    block.shreds().forEach(shred -> ledger.sink().accept(shred, 0, shred.length));
    ledger.finalized(block.chainEntry());
    storedIds.put(block.chainEntry().lastSlot(), block.chainEntry().block().id());
  }

  private StreamEvent.Completed block(long slot, long parent) {
    return block(slot, 0, parent, 0);
  }

  private StreamEvent.Completed block(long slot, int version, long parent, int parentVersion) {
    return new StreamEvent.Completed(
        slot,
        0,
        parent,
        Optional.of(id(parent, parentVersion)),
        Optional.of(id(slot, version)),
        Hash.ZERO,
        0,
        0,
        0,
        0,
        Optional.empty(),
        true,
        slot + 1);
  }

  private void receive(StreamEvent.Completed... blocks) {
    Stream.of(blocks).forEach(heights::onLiveEvent);
  }

  private void finalizeSlot(long slot) {
    heights.onLiveEvent(new StreamEvent.Finalized(slot, 0, -1, id(slot, 0)));
  }

  private void answer(long slot, long height) {
    anchor = Optional.of(new BlockHeights.Anchor(slot, height));
    advanceSeconds(40);
  }

  private void advanceSeconds(int seconds) {
    for (int i = 0; i < seconds * 1_000 / EventDispatcher.TICK_MS; i++) {
      heights.tick();
    }
  }

  private List<Long> heightsOf(StreamEvent.Completed... blocks) {
    return Stream.of(blocks).map(block -> heights.height(block).orElse(-1)).toList();
  }

  @Test
  void oneAnswerCoversSkippedSlotsAndForks() {
    StreamEvent.Completed[] blocks = {block(10, 9), block(11, 10), block(13, 10), block(16, 13)};
    receive(blocks);
    finalizeSlot(13);
    answer(13, 100);
    assertEquals(List.of(99L, 100L, 100L, 101L), heightsOf(blocks));
    receive(block(17, 16));
    advanceSeconds(40);
    assertEquals(List.of(102L), heightsOf(block(17, 16)));
    assertEquals(1, queryCount);
  }

  @Test
  void theOtherBlockOfAnEquivocatingLeaderIsNotCounted() {
    receive(block(10, 9), block(11, 10), block(12, 1, 10, 0));
    answer(12, 100);
    assertEquals(List.of(-1L), heightsOf(block(12, 1, 10, 0)));
    receive(block(12, 11));
    finalizeSlot(12);
    assertEquals(
        List.of(98L, 101L, -1L), heightsOf(block(10, 9), block(13, 12), block(14, 0, 12, 1)));
  }

  @Test
  void aMissingBlockNeedsItsRepairOrAnotherAnswer() {
    receive(block(10, 9));
    finalizeSlot(10);
    answer(10, 100);
    receive(block(12, 11));
    assertEquals(List.of(-1L), heightsOf(block(12, 11)));
    receive(block(11, 10), block(20, 19));
    assertEquals(List.of(102L, -1L), heightsOf(block(12, 11), block(20, 19)));
    finalizeSlot(20);
    answer(20, 105);
    assertEquals(List.of(105L), heightsOf(block(20, 19)));
  }

  @Test
  void withoutVerifiedFinalityTheReceivedBlockIsTheAnchor() {
    finalityFailure = Optional.of("no validator set");
    receive(block(10, 9), block(12, 10));
    advanceSeconds(60);
    assertEquals(6, queryCount, "failed queries are repeated with exponential backoff");
    answer(10, 100);
    assertEquals(List.of(101L), heightsOf(block(12, 10)));
  }

  @Test
  void aClusterRestartAtALowerSlotNeedsAnotherAnswer() {
    receive(block(10, 9));
    finalizeSlot(10);
    answer(10, 100);
    finalizeSlot(5);
    assertEquals(List.of(-1L), heightsOf(block(10, 9)));
  }

  @Test
  void afterARestartTheLedgerIsCountedBackToItsLastGap(@TempDir Path directory) throws IOException {
    try (var running = new RunningLedger(directory)) {
      Ledger ledger = running.ledger;
      store(ledger, TestBlock.of(5, 4));
      ledger.finalized(new ChainEntry.Gap(6, 9, ChainEntry.Reason.UNAVAILABLE));
      store(ledger, TestBlock.of(10, 9));
      store(ledger, TestBlock.of(12, 10));
      store(ledger, TestBlock.of(15, 12));
    }
    StreamEvent.Completed[] blocks = {block(5, 4), block(10, 9), block(12, 10), block(15, 12)};
    try (var running = new RunningLedger(directory)) {
      Ledger ledger = running.ledger;
      heights = newHeights(Optional.of(ledger.content().finality()));
      answer(12, 100);
      assertEquals(List.of(-1L, 99L, 100L, 101L), heightsOf(blocks));

      // The RPC node is ahead of the ledger, and a live block connects the two.
      heights = newHeights(Optional.of(ledger.content().finality()));
      answer(17, 102);
      receive(block(17, 15));
      finalizeSlot(17);
      advanceSeconds(1);
      assertEquals(List.of(-1L, 99L, 100L, 101L), heightsOf(blocks));
    }
  }
}
