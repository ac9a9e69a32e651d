package org.vexor.turbine.block;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.ShredFixtures;
import org.vexor.turbine.fec.FecSets;
import org.vexor.turbine.fec.ShredSink;

final class DecodeQueueTest {
  private static final BlockChecks CHECKS = new BlockChecks(true, 100, Optional.empty());

  private final Recorder onDecoder = new Recorder();
  private final Recorder onAssembler = new Recorder();
  private final DecodeQueue queue = new DecodeQueue(CHECKS, onDecoder, onAssembler, 1);

  private static BlockAssembler assembler(BlockListener listener, long maxBytes) {
    var options =
        new AssemblerOptions(FecSets.CodeRebuild.WITH_MISSING_DATA, 128, maxBytes, 1, CHECKS);
    return new BlockAssembler(options, () -> 0, listener, ShredSink.NONE);
  }

  private static BlockAssembler assembler(BlockListener listener) {
    return assembler(listener, 1 << 28);
  }

  private static void offer(BlockAssembler assembler, List<byte[]> shreds) {
    shreds.forEach(shred -> SyntheticBlock.offer(assembler, shred));
  }

  /// Offers a chain of complete blocks, and then an incomplete one.
  private static void offerChain(BlockAssembler assembler, int blocks) {
    Hash hash = Hash.ZERO;
    for (int slot = 1; slot <= blocks + 1; slot++) {
      var block = new SyntheticBlock(slot, hash, slot);
      offer(assembler, slot <= blocks ? block.shreds : block.shreds.subList(0, 3));
      hash = block.lastHash;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"alpenglow", "certificates", "update-parent", "tower"})
  void reportsTheSameSummariesAsInlineDecoding(String capture) {
    List<byte[]> shreds = ShredFixtures.datagrams("alpenglow/" + capture + ".shreds.gz");
    var inline = new Recorder();
    for (BlockAssembler assembler : List.of(assembler(inline), assembler(queue))) {
      offer(assembler, shreds);
      assembler.finish();
    }
    assertTrue(inline.finished.size() > 0);
    assertEquals(inline.finished, onDecoder.finished);
    assertEquals(inline.finished, onAssembler.finished);
  }

  @Test
  void holdsTheShredsUntilTheBlockIsDecodedAndCollected() {
    BlockAssembler assembler = assembler(queue);
    offer(assembler, new SyntheticBlock(1, Hash.ZERO, 1).shreds);
    assertEquals(List.of(), onDecoder.finished);
    assertEquals(1, queue.doWork());
    assertEquals(1, onDecoder.finished.size());
    assertEquals(List.of(), onAssembler.finished);
    assertTrue(assembler.heldBytes() > 0);
    assertEquals(0, assembler.expire());
    assertEquals(onDecoder.finished, onAssembler.finished);
    assertEquals(0, assembler.heldBytes());
  }

  @Test
  void theAssemblerDecodesWhatExceedsTheCapacity() {
    offerChain(assembler(queue), DecodeQueue.CAPACITY + 2);
    assertEquals(List.of(1L, 2L), onAssembler.finished.stream().map(BlockSummary::slot).toList());
  }

  @Test
  void queuedBlocksCauseNoEviction() {
    BlockAssembler assembler = assembler(queue, 1 << 20);
    offerChain(assembler, 20);
    assertEquals(0, assembler.abandonedSlots());
    assertTrue(assembler.heldBytes() <= 1 << 20);
  }

  @Test
  void earlierEventsAreDeliveredBeforeAReplacementsShreds() {
    BlockAssembler assembler = assembler(queue);
    offerChain(assembler, 2);
    assembler.reopen(new BlockRef(2, Hash.ZERO));
    assertEquals(2, onAssembler.finished.size());
  }

  @Test
  void decodesOnlyTheSample() {
    BlockAssembler assembler = assembler(new DecodeQueue(CHECKS, onDecoder, onAssembler, 3));
    offerChain(assembler, 4);
    assembler.finish();
    assertEquals(
        List.of(true, false, false, true),
        onAssembler.finished.stream().map(block -> block.content().digests().isPresent()).toList());
  }

  @Test
  void losesAndReordersNothingWithADecodingThread() throws InterruptedException {
    var inline = new Recorder();
    var isDone = new AtomicBoolean();
    Thread decoder =
        Thread.ofPlatform()
            .daemon()
            .start(
                () -> {
                  while (!isDone.get()) {
                    queue.await(1_000_000);
                    int _ = queue.doWork();
                  }
                });
    for (BlockAssembler assembler : List.of(assembler(inline), assembler(queue, 1 << 20))) {
      offerChain(assembler, 60);
      assembler.finish();
      assertEquals(0, assembler.heldBytes());
    }
    isDone.set(true);
    decoder.join();
    assertEquals(inline.finished, onAssembler.finished);
    assertEquals(inline.abandoned, onAssembler.abandoned);
  }
}
