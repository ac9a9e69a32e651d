package org.vexor.serve.stream.history;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.vexor.serve.stream.TestBlock;
import org.vexor.serve.stream.TestResolvers;
import org.vexor.testkit.fs.FaultyFileSystem;
import org.vexor.turbine.entries.StoredEntries;
import org.vexor.turbine.entries.StreamEvent;
import org.vexor.turbine.entries.StreamLock;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreOptions;
import org.vexor.turbine.store.StoreRecorder;

/// An [EventDispatcher] and a ledger on one thread. It fails the test if the stream thread's work
/// reads from the disk.
public final class FeedRig implements Output<FeedRig.Consumer>, AutoCloseable {
  /// Records its events: `C` and the slot for a complete block, `F` for a finalized one, `D` for a
  /// retracted one, and `G` and the range for a gap.
  public static final class Consumer {
    private final List<String> events = new ArrayList<>();
    int room = Integer.MAX_VALUE;
    int batches;
    boolean isDisconnectable;
    boolean isLowPriority;
    long resumeSlot = -1;

    String trace() {
      return String.join(" ", events);
    }
  }

  /// The lock's clock, which advances by `clockStepNs` at each reading.
  long nowNs;

  long clockStepNs;
  boolean isOrdered = true;
  final StreamLock lock = new StreamLock(() -> nowNs += clockStepNs);
  final ShredStore store;
  public final EventHistory history;
  final EventDispatcher<Consumer> feed;
  final ArrayDeque<Runnable> pacedTasks = new ArrayDeque<>();

  /// The consumer of each delivered `Completed` event, in order.
  final List<Consumer> completions = new ArrayList<>();

  boolean holdsPacedTasks;
  public boolean isDiskFailing;
  long clusterSlot = Long.MAX_VALUE;
  public boolean verifiesFinality = true;
  private final StoreRecorder recorder;
  private final ArrayDeque<Runnable> streamTasks = new ArrayDeque<>();
  private final ArrayDeque<Runnable> diskTasks = new ArrayDeque<>();
  private boolean isOnStreamThread;

  /// Opens the ledger. The history keeps only the newest complete block if `memoryBytes` is 0.
  ///
  /// @param blockBytes the limit for the blocks that consumers hold
  public FeedRig(Path directory, boolean usesLedger, long memoryBytes, long blockBytes)
      throws IOException {
    this(directory, StoreOptions.ofBytes(1 << 30), usesLedger, memoryBytes, blockBytes);
  }

  FeedRig(
      Path directory, StoreOptions options, boolean usesLedger, long memoryBytes, long blockBytes)
      throws IOException {
    var disk = new FaultyFileSystem();
    store = ShredStore.open(disk.wrap(directory), options);
    recorder = new StoreRecorder(store, () -> 0, () -> 1);
    disk.inject(
        (_, file) -> {
          assertFalse(isOnStreamThread, "the stream thread accessed " + file);
          if (isDiskFailing) {
            throw new IOException("Input/output error");
          }
        });
    var stored =
        new StoredBlocks(
            store.content(),
            _ -> true,
            blockBytes,
            streamTasks::add,
            diskTasks::add,
            diskTasks::add);
    history =
        new EventHistory(
            Optional.of(stored).filter(_ -> usesLedger),
            TestResolvers.offline(),
            () -> clusterSlot,
            _ -> verifiesFinality,
            memoryBytes,
            streamTasks::add,
            lock,
            task -> (holdsPacedTasks ? pacedTasks : streamTasks).add(task));
    feed = history.feed(this);
  }

  StoredBlocks stored() {
    return history.stored().orElseThrow();
  }

  /// Runs an action on the stream thread, and then all tasks until none is left.
  public void run(Runnable action) {
    streamTasks.add(action);
    for (int count = 0; !streamTasks.isEmpty() || !diskTasks.isEmpty(); count++) {
      assertTrue(count < 100_000, "the threads never become idle");
      isOnStreamThread = !streamTasks.isEmpty();
      (isOnStreamThread ? streamTasks : diskTasks).remove().run();
    }
    isOnStreamThread = false;
  }

  public void tick(int count) {
    for (int i = 0; i < count; i++) {
      run(history::tick);
    }
  }

  Consumer start(long slot, boolean isFinalizedOnly, int room) {
    var consumer = new Consumer();
    consumer.room = room;
    run(() -> feed.start(consumer, OptionalLong.of(slot), isFinalizedOnly));
    return consumer;
  }

  Consumer start(long slot, boolean isFinalizedOnly) {
    return start(slot, isFinalizedOnly, Integer.MAX_VALUE);
  }

  Consumer startLive() {
    var consumer = new Consumer();
    run(() -> feed.start(consumer));
    return consumer;
  }

  void resume(Consumer consumer) {
    consumer.room = Integer.MAX_VALUE;
    run(feed::wake);
  }

  void store(List<byte[]> shreds) throws IOException {
    for (byte[] shred : shreds) {
      store.append(1, shred, 0, shred.length);
    }
    store.commit();
  }

  /// Appends to the ledger's finalized chain.
  void record(ChainEntry entry) {
    recorder.finalized(entry);
    recorder.doWork();
    run(() -> {});
  }

  /// Stores and records consecutive blocks without streaming them.
  public void storeChain(long firstSlot, long lastSlot) throws IOException {
    for (long slot = firstSlot; slot <= lastSlot; slot++) {
      TestBlock block = TestBlock.of(slot, slot - 1);
      store(block.shreds());
      record(block.chainEntry());
    }
  }

  /// Streams a block's batches without completing it.
  public void begin(TestBlock block) {
    long slot = block.chainEntry().lastSlot();
    byte[] shred = block.shreds().getLast();
    var view = new ShredView();
    var _ = view.parse(shred, 0, shred.length);
    run(
        () -> {
          history.live().started(slot, view.parentSlot());
          StoredEntries.forEachBatch(
              block.shreds(),
              (first, last, bytes, length) ->
                  history.live().batch(slot, first, last, bytes, length));
        });
  }

  public void complete(TestBlock block) {
    var ref = block.chainEntry().block();
    run(() -> history.live().finished(ref.slot(), Optional.of(ref.id())));
  }

  /// Stores and streams a block.
  public TestBlock receive(long slot, long parent) throws IOException {
    TestBlock block = TestBlock.of(slot, parent);
    store(block.shreds());
    begin(block);
    complete(block);
    return block;
  }

  public void finalizeBlock(TestBlock block) {
    var ref = block.chainEntry().block();
    run(() -> history.live().finalized(ref.slot(), ref.id()));
    record(block.chainEntry());
  }

  @Override
  public boolean isOrdered() {
    return isOrdered;
  }

  @Override
  public boolean hasRoom(Consumer consumer) {
    return consumer.room > 0;
  }

  @Override
  public boolean isLowPriority(Consumer consumer) {
    return consumer.isLowPriority;
  }

  @Override
  public void deliver(List<Consumer> consumers, StreamEvent event) {
    for (Consumer consumer : consumers) {
      consumer.room--;
      switch (event) {
        case StreamEvent.Batch _ -> consumer.batches++;
        case StreamEvent.Completed block -> {
          consumer.events.add("C" + event.slot());
          completions.add(consumer);
          consumer.resumeSlot = feed.resumeSlot(consumer, block);
        }
        case StreamEvent.Finalized _ -> consumer.events.add("F" + event.slot());
        case StreamEvent.Dead _ -> consumer.events.add("D" + event.slot());
        case StreamEvent.Gap(var gap, boolean _) ->
            consumer.events.add("G" + gap.firstSlot() + "-" + gap.lastSlot());
        default -> {}
      }
    }
  }

  @Override
  public boolean onLagged(Consumer consumer) {
    if (consumer.isDisconnectable) {
      consumer.events.add("overrun");
    }
    return consumer.isDisconnectable;
  }

  @Override
  public void failed(Consumer consumer, String reason) {
    consumer.events.add(reason);
  }

  @Override
  public void close() {
    isDiskFailing = false;
    recorder.onClose();
  }
}
