package org.vexor.turbine.block;

import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.fec.FecSet;

/// Moves the decoding of blocks off the thread of the [BlockAssembler] whose listener it is.
///
/// That assembler computes only *outlines*: summaries with the block's ID, parent and markers,
/// whose totals of entries and transactions are not valid. Another thread calls [#doWork] to decode
/// the blocks in order, directly from the assembler's buffers. The assembler's thread collects the
/// results in [BlockAssembler#expire].
///
/// No event is dropped. If the queue is full, or the assembler needs the memory, replaces a block
/// or shuts down, its thread decodes the queued blocks itself.
public final class DecodeQueue implements BlockListener {
  /// Queued blocks pin their buffers, whose growth lengthens GC pauses.
  static final int CAPACITY = 8;

  /// A queued event. `decoder` returns the call to make on each listener.
  private record Task(Optional<SlotAssembler> pinned, Supplier<Consumer<BlockListener>> decoder) {}

  private record Result(Optional<SlotAssembler> pinned, Consumer<BlockListener> event) {}

  private final BlockListener onDecoder;
  private final BlockListener onAssembler;
  private final int decodeEvery;
  private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();
  private final Queue<Result> results = new ConcurrentLinkedQueue<>();
  private volatile @Nullable Thread sleeper;

  /// Fair, so that the assembler's thread waits for one block rather than for the whole queue.
  private final ReentrantLock lock = new ReentrantLock(true);

  // Guarded by `lock`.
  private final Summarizer summarizer;
  private final ClosedSlots parents = new ClosedSlots();

  // Accessed only by the assembler's thread.
  private int pendingEvents;
  private long closedSlots;

  /// The slot whose outcome is reported next, if it is to be decoded.
  private Optional<SlotAssembler> closing = Optional.empty();

  /// The arrivals of the slot whose outcome is reported next.
  private ShredArrivals closingArrivals = new ShredArrivals(0, 0, 0);

  /// Creates a queue for one assembler, whose own [AssemblerOptions#checks] are ignored.
  ///
  /// @param onDecoder receives each event first, on the thread that decoded it. Calls never overlap
  /// @param onAssembler receives each event next, on the assembler's thread
  /// @param decodeEvery 1 to decode every slot, or N to decode one in N and report the others as
  ///   outlines
  public DecodeQueue(
      BlockChecks checks, BlockListener onDecoder, BlockListener onAssembler, int decodeEvery) {
    this.onDecoder = onDecoder;
    this.onAssembler = onAssembler;
    this.decodeEvery = decodeEvery;
    summarizer = new Summarizer(checks);
  }

  /// Called with each slot before its shreds are freed and its outcome is reported.
  void onClosing(SlotAssembler slot) {
    closing = closedSlots++ % decodeEvery == 0 ? Optional.of(slot) : Optional.empty();
    closing.ifPresent(SlotAssembler::pin);
  }

  @Override
  public void arrived(ShredArrivals arrivals) {
    closingArrivals = arrivals;
  }

  @Override
  public void finished(BlockSummary outline) {
    report(outline, true, BlockListener::finished);
  }

  @Override
  public void abandoned(BlockSummary outline, AbandonReason reason) {
    report(outline, false, (listener, partial) -> listener.abandoned(partial, reason));
  }

  @Override
  public void aborted(BlockSummary outline) {
    report(outline, false, BlockListener::aborted);
  }

  @Override
  public void lost(BlockSummary outline) {
    report(outline, false, BlockListener::lost);
  }

  /// Delivers this and all earlier events at once, because the shreds of `by` follow.
  @Override
  public void replaced(BlockRef by) {
    submit(
        new Task(
            Optional.empty(),
            () -> {
              parents.forget(by.slot());
              return listener -> listener.replaced(by);
            }));
    boolean _ = flush();
  }

  private void report(
      BlockSummary outline, boolean isFinished, BiConsumer<BlockListener, BlockSummary> event) {
    Optional<SlotAssembler> pinned = closing;
    ShredArrivals arrivals = closingArrivals;
    List<FecSet> sets = pinned.map(SlotAssembler::setsInOrder).orElse(List.of());
    submit(
        new Task(
            pinned,
            () -> {
              BlockSummary block =
                  pinned.map(slot -> decode(outline, slot, sets, isFinished)).orElse(outline);
              return listener -> {
                listener.arrived(arrivals);
                event.accept(listener, block);
              };
            }));
  }

  private BlockSummary decode(
      BlockSummary outline, SlotAssembler slot, List<FecSet> sets, boolean isFinished) {
    BlockSummary block = summarizer.decode(outline, slot, sets, parents);
    parents.close(
        block.slot(),
        isFinished,
        block.content().lastEntryHash(),
        block.blockId().orElse(Hash.ZERO));
    return block;
  }

  private void submit(Task task) {
    tasks.add(task);
    LockSupport.unpark(sleeper);
    if (++pendingEvents > CAPACITY && !collect()) {
      int _ = doWork();
      boolean _ = collect();
    }
  }

  /// Frees and reports the decoded slots, and returns whether there were any.
  boolean collect() {
    int before = pendingEvents;
    for (Result result = results.poll(); result != null; result = results.poll()) {
      pendingEvents--;
      result.pinned().ifPresent(SlotAssembler::unpin);
      result.event().accept(onAssembler);
    }
    return pendingEvents < before;
  }

  /// Delivers all queued events on the assembler's thread, and returns whether there were any.
  boolean flush() {
    while (doWork() > 0) {}
    return collect();
  }

  /// Decodes the oldest queued slot, and returns 1, or 0 if there is none. After that, wake the
  /// assembler's thread. Thread-safe.
  public int doWork() {
    lock.lock();
    try {
      Task task = tasks.poll();
      if (task == null) {
        return 0;
      }
      Consumer<BlockListener> event = task.decoder().get();
      event.accept(onDecoder);
      results.add(new Result(task.pinned(), event));
      return 1;
    } finally {
      lock.unlock();
    }
  }

  /// Blocks the decoding thread until an event may be queued, or for at most `timeoutNs`.
  public void await(long timeoutNs) {
    sleeper = Thread.currentThread();
    if (tasks.isEmpty()) {
      LockSupport.parkNanos(timeoutNs);
    }
  }
}
