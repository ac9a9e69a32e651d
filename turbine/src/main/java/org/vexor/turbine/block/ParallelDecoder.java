package org.vexor.turbine.block;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.vexor.turbine.block.BlockSummary.Content;
import org.vexor.turbine.fec.FecSet;

/// Decodes and verifies blocks on several threads, each block without its parent. Only one thread
/// may submit blocks.
final class ParallelDecoder {
  /// @param link what remains to be verified against the parent
  record Decoded(Content content, List<BatchSummary> batches, Optional<PohLink> link) {}

  private final BatchSplitter splitter = new BatchSplitter();
  private final Supplier<BlockChecks> checks;
  private final Semaphore freeThreads;

  /// A stack, so that only as many key caches fill as there are busy threads.
  private final Deque<BlockDecoder> idleDecoders = new ConcurrentLinkedDeque<>();

  /// @param checks creates the checks of one thread
  ParallelDecoder(Supplier<BlockChecks> checks, int threads) {
    this.checks = checks;
    freeThreads = new Semaphore(threads);
  }

  /// Copies the slot's batches, waits for a free thread, and starts decoding them.
  CompletableFuture<Decoded> submit(SlotAssembler slot) {
    List<FecSet> sets = slot.setsInOrder();
    List<BatchSummary> batches = new ArrayList<>();
    List<Consumer<BlockDecoder>> steps = new ArrayList<>();
    int discardedBatches = splitter.countBeforeUpdateParent(sets);
    splitter.forEachBatch(
        sets,
        () -> steps.add(BlockDecoder::gap),
        (index, bytes, length) -> {
          byte[] copy = Arrays.copyOf(bytes, length);
          steps.add(decoder -> batches.add(decoder.batch(index, copy, length)));
        },
        /* skipsEntries= */ false);
    boolean isComplete = slot.isComplete();
    freeThreads.acquireUninterruptibly();
    BlockDecoder decoder =
        Objects.requireNonNullElseGet(idleDecoders.poll(), () -> new BlockDecoder(checks.get()));
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            decoder.begin(Optional.empty(), (_, _) -> Optional.empty(), discardedBatches);
            steps.forEach(step -> step.accept(decoder));
            var decoded =
                new Decoded(decoder.finish(isComplete), batches, decoder.link(isComplete));
            idleDecoders.push(decoder);
            return decoded;
          } finally {
            freeThreads.release();
          }
        },
        Thread.ofPlatform().name("capture-decode").daemon()::start);
  }
}
