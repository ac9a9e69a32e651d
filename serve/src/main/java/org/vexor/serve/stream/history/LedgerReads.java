package org.vexor.serve.stream.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.entries.ChainReader;
import org.vexor.turbine.entries.StreamBlock;
import org.vexor.turbine.store.ChainEntry;

/// Runs the consumers' reads of a [ChainReader] on other threads, and limits the memory of the
/// blocks that they hold. Consumers that need the same data share one read.
///
/// A consumer holds at most one block. While the blocks fill the memory limit, further block reads
/// wait in a queue, those of low priority last, and [#isShortOfMemory] tells idle consumers to
/// release theirs.
final class LedgerReads {
  /// The executors on which reads run.
  ///
  /// @param blocks reads blocks
  /// @param indexes reads index pages and the finalized chain, without waiting behind blocks
  /// @param stream the stream thread, on which results become visible
  record Threads(Executor blocks, Executor indexes, Executor stream) {}

  /// The result of a block read.
  ///
  /// @param block null if there is no such block
  /// @param isRepairing whether the block is damaged and being repaired
  record Loaded(@Nullable StreamBlock block, boolean isRepairing) {}

  private sealed interface Query<T> {
    T run(ChainReader reader) throws IOException;
  }

  private record EntryQuery(long slot) implements Query<Optional<ChainEntry>> {
    @Override
    public Optional<ChainEntry> run(ChainReader reader) throws IOException {
      return reader.entry(slot);
    }
  }

  private record GapEndQuery(BlockRef block) implements Query<OptionalLong> {
    @Override
    public OptionalLong run(ChainReader reader) throws IOException {
      return reader.gapEnd(block);
    }
  }

  private record SlotQuery(long slot) implements Query<OptionalLong> {
    @Override
    public OptionalLong run(ChainReader reader) throws IOException {
      return reader.nextStoredSlot(slot);
    }
  }

  private record BlockQuery(long slot, Optional<Hash> id) implements Query<Loaded> {
    @Override
    public Loaded run(ChainReader reader) throws IOException {
      ChainReader.Result result =
          id.isPresent() ? reader.read(new BlockRef(slot, id.get())) : reader.read(slot);
      return new Loaded(
          result instanceof ChainReader.Result.Found found
              ? StreamBlock.of(found).orElse(null)
              : null,
          result instanceof ChainReader.Result.Repairing);
    }
  }

  /// Accounts for a block that a consumer took from the live stream's memory.
  private record HeldBlock(StreamBlock block) implements Query<Loaded> {
    @Override
    public Loaded run(ChainReader reader) {
      return new Loaded(block, false);
    }
  }

  private static final class Read<T> {
    final Query<T> query;
    final CompletableFuture<T> result = new CompletableFuture<>();
    int holders;
    boolean isLowPriority = true;
    boolean hasBlock;
    long bytes;

    /// Whether a consumer has held the read since the previous tick.
    boolean isRecent;

    /// Whether the result is out of date, so that its holders must read again.
    boolean isStale;

    Read(Query<T> query) {
      this.query = query;
    }
  }

  /// The maximum number of block reads in progress. Their size is not known yet, so they can exceed
  /// the memory limit.
  private static final int MAX_RUNNING = 2;

  private final ChainReader reader;
  private final Threads threads;
  private final long maxBytes;
  private final Runnable onResult;

  /// The unfinished reads, and those whose block is in memory, oldest first.
  private final Map<Query<?>, Read<?>> shared = new LinkedHashMap<>();

  private final ArrayDeque<Read<?>> queue = new ArrayDeque<>();
  private final AtomicLong usedBytes = new AtomicLong();
  private int running;

  /// Creates an instance without reads.
  ///
  /// @param onResult runs on the stream thread when a read has finished
  LedgerReads(ChainReader reader, Threads threads, long maxBytes, Runnable onResult) {
    this.reader = reader;
    this.threads = threads;
    this.maxBytes = maxBytes;
    this.onResult = onResult;
  }

  /// The reads of one consumer. A method that returns a future starts the read unless the consumer
  /// already has it, so call it again until the future is done. The future fails with an
  /// `UncheckedIOException` if the ledger is unreadable.
  final class Holder {
    private final Map<Query<?>, Read<?>> reads = new HashMap<>();
    private final BooleanSupplier isLowPriority;

    Holder(BooleanSupplier isLowPriority) {
      this.isLowPriority = isLowPriority;
    }

    /// See [ChainReader#entry].
    CompletableFuture<Optional<ChainEntry>> entry(long slot) {
      return acquire(new EntryQuery(slot));
    }

    /// See [ChainReader#gapEnd].
    CompletableFuture<OptionalLong> gapEnd(BlockRef block) {
      return acquire(new GapEndQuery(block));
    }

    /// See [ChainReader#nextStoredSlot].
    CompletableFuture<OptionalLong> nextStoredSlot(long slot) {
      return acquire(new SlotQuery(slot));
    }

    /// Reads the block with this ID or, without an ID, the slot's current block.
    CompletableFuture<Loaded> block(long slot, Optional<Hash> id) {
      return acquire(new BlockQuery(slot, id));
    }

    /// Counts a block that was not read from the ledger as this consumer's block.
    void hold(StreamBlock block) {
      var _ = acquire(new HeldBlock(block));
    }

    @SuppressWarnings("unchecked") // a query is only mapped to a read of its own type
    private <T> CompletableFuture<T> acquire(Query<T> query) {
      var read = (Read<T>) reads.get(query);
      if (read != null && !read.isStale) {
        return read.result;
      }
      read = (Read<T>) shared.get(query);
      boolean isNew = read == null;
      if (read == null) {
        read = new Read<>(query);
        shared.put(query, read);
      }
      read.holders++;
      read.isLowPriority &= isLowPriority.getAsBoolean();
      boolean isBlock = query instanceof BlockQuery || query instanceof HeldBlock;
      releaseIf(other -> other.query.equals(query) || (isBlock && mayHaveBlock(other)));
      reads.put(query, read);
      if (isNew) {
        submit(read);
      }
      return read.result;
    }

    /// Forgets the results that have no block, because the ledger may have changed. Does nothing
    /// during a read, so that a search that takes several reads can finish.
    ///
    /// @param isBlockOutdated whether the held block is not the expected one, so that it must be
    ///   read again too
    void refresh(boolean isBlockOutdated) {
      if (reads.values().stream().allMatch(read -> read.result.isDone())) {
        if (isBlockOutdated) {
          reads.values().forEach(LedgerReads.this::drop);
        }
        releaseIf(read -> read.isStale || !read.hasBlock);
      }
    }

    void releaseAllButBlock() {
      releaseIf(read -> !read.hasBlock);
    }

    void releaseBlock() {
      releaseIf(read -> read.hasBlock);
    }

    void releaseAll() {
      releaseIf(_ -> true);
    }

    private void releaseIf(Predicate<Read<?>> filter) {
      for (var iterator = reads.values().iterator(); iterator.hasNext(); ) {
        Read<?> read = iterator.next();
        if (filter.test(read)) {
          iterator.remove();
          read.holders--;
          read.isRecent = true;
        }
      }
      startQueued();
    }
  }

  private static boolean mayHaveBlock(Read<?> read) {
    return read.hasBlock || (read.query instanceof BlockQuery && !read.result.isDone());
  }

  private <T> void submit(Read<T> read) {
    if (read.query instanceof HeldBlock) {
      finish(read, run(read.query));
    } else if (read.query instanceof BlockQuery) {
      queue.add(read);
      startQueued();
    } else {
      start(read, threads.indexes());
    }
  }

  private void startQueued() {
    while (!queue.isEmpty() && running < MAX_RUNNING && makeRoom()) {
      Read<?> read =
          queue.stream().filter(each -> !each.isLowPriority).findFirst().orElse(queue.element());
      queue.remove(read);
      if (read.holders == 0) {
        drop(read);
      } else {
        running++;
        start(read, threads.blocks());
      }
    }
  }

  /// Drops the blocks that no consumer holds until there is room for another, and returns whether
  /// there is.
  private boolean makeRoom() {
    if (usedBytes.get() >= maxBytes) {
      for (Read<?> read : List.copyOf(shared.values())) {
        if (read.hasBlock && read.holders == 0 && usedBytes.get() >= maxBytes) {
          drop(read);
        }
      }
    }
    return usedBytes.get() < maxBytes;
  }

  private <T> void start(Read<T> read, Executor executor) {
    var _ =
        CompletableFuture.supplyAsync(() -> run(read.query), executor)
            .whenComplete(
                (result, failure) ->
                    threads.stream().execute(() -> onFinished(read, result, failure)));
  }

  private <T> T run(Query<T> query) {
    try {
      return query.run(reader);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private <T> void onFinished(Read<T> read, T result, @Nullable Throwable failure) {
    running -= read.query instanceof BlockQuery ? 1 : 0;
    if (failure == null) {
      finish(read, result);
    } else {
      shared.remove(read.query, read);
      read.result.completeExceptionally(failure);
    }
    startQueued();
    onResult.run();
  }

  private <T> void finish(Read<T> read, T result) {
    if (!read.isStale && result instanceof Loaded(StreamBlock block, boolean _) && block != null) {
      read.hasBlock = true;
      read.bytes = block.bytes();
      usedBytes.addAndGet(read.bytes);
    } else {
      shared.remove(read.query, read);
    }
    read.result.complete(result);
  }

  private void drop(Read<?> read) {
    read.isStale = true;
    if (shared.remove(read.query, read)) {
      usedBytes.addAndGet(-read.bytes);
    }
  }

  /// Makes all consumers read the slot's current block again, because it may have been replaced.
  void invalidate(long slot) {
    Read<?> read = shared.get(new BlockQuery(slot, Optional.empty()));
    if (read != null) {
      drop(read);
      startQueued();
    }
  }

  /// Drops the blocks that no consumer has held for a whole tick. Until then, consumers that are
  /// slightly behind can share them.
  void tick() {
    for (Read<?> read : List.copyOf(shared.values())) {
      if (read.hasBlock && read.holders == 0 && !read.isRecent) {
        drop(read);
      }
      read.isRecent = false;
    }
  }

  /// Whether reads are waiting for consumers to release their blocks.
  boolean isShortOfMemory() {
    return !queue.isEmpty() && usedBytes.get() >= maxBytes;
  }

  /// The size of the blocks in memory. Thread-safe.
  long usedBytes() {
    return usedBytes.get();
  }
}
