package org.vexor.turbine.entries;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.packet.frame.ByteRing;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredFilter;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.store.ChainEntry;

/// Tells a listener of entries as soon as their batch is whole.
///
/// As [ShredSink] it takes received and rebuilt shreds, as [BlockListener] what became of their
/// blocks, both on the one thread that verifies: it copies into a ring, and locks and waits for
/// nothing. The rest happens on the thread of the listener, which is asked to [#doWork] when a
/// batch may be whole. When that falls so far behind that the ring is full, shreds are dropped and
/// counted; their slots end as abandoned.
public final class EntryStream implements ShredSink, BlockListener {
  /// A second of mainnet.
  private static final int RING_BYTES = 8 << 20;

  private static final int MOST_AT_ONCE = 256;
  private static final int MAX_FINALS = 65_536;

  /// A quarter of the ring, in shreds.
  private static final int CONGESTED = RING_BYTES / ShredLayout.MAX_SHRED_BYTES / 4;

  /// Behind the last but one data shred of a set the thread stays awake, as waking up takes longer
  /// than all the rest: for two shreds of mainnet.
  private static final long AWAKE_NS = TimeUnit.MICROSECONDS.toNanos(400);

  private static final int SHRED = 1;
  private static final int FINISHED = 2;
  private static final int ABANDONED = 3;
  private static final int REPLACED = 4;

  // In the ring: what it is, then a shred; or a slot, its last index, whether an id follows, the
  // id.
  private static final int CONTENT = Long.BYTES;
  private static final int LAST_INDEX = CONTENT + Long.BYTES;
  private static final int HAS_ID = LAST_INDEX + Integer.BYTES;
  private static final int ID = HAS_ID + 1;
  private static final int END_BYTES = ID + Hash.LENGTH;

  private final ByteRing ring = new ByteRing(RING_BYTES);
  private final MemorySegment memory = ring.memory();
  private final BlockingQueue<Runnable> finals = new LinkedBlockingQueue<>(MAX_FINALS);
  private final AtomicLong produced = new AtomicLong();
  private final AtomicLong consumed = new AtomicLong();
  private final AtomicLong dropped = new AtomicLong();
  private final EntryListener listener;
  private final Executor thread;
  private final AtomicBoolean isCalled = new AtomicBoolean();
  private final Runnable work = this::workOnce;
  private final ByteRing.Reader take = this::take;

  // Of the thread that verifies.
  private final ShredView arriving = new ShredView();

  private final ArrivalMasks arrivals = new ArrivalMasks();

  private final byte[] shred = new byte[ShredLayout.MAX_SHRED_BYTES];
  private final ShredView view = new ShredView();
  private final StreamedSlots slots;

  /// Shreds arrive in order, and only the last one of a FEC set is missing.
  private final AtomicBoolean isOneLeft = new AtomicBoolean();

  /// For whoever calls [#doWork] by himself.
  ///
  /// @param listener called by [#doWork] alone
  public EntryStream(EntryListener listener) {
    this(listener, work -> {});
  }

  /// @param listener called by [#doWork] alone
  /// @param thread gets that as a task whenever there may be something to tell
  public EntryStream(EntryListener listener, Executor thread) {
    this.listener = listener;
    this.thread = thread;
    slots = new StreamedSlots(listener);
  }

  @Override
  public void accept(byte[] bytes, int offset, int length) {
    if (arriving.parse(bytes, offset, length) != ShredRefusal.NONE || !arriving.isData()) {
      return;
    }
    int at = claim(SHRED, CONTENT + length);
    if (at != ByteRing.FULL) {
      MemorySegment.copy(bytes, offset, memory, ValueLayout.JAVA_BYTE, at + CONTENT, length);
      ring.commit(at, CONTENT + length);
      ArrivalMasks.Outcome outcome = arrivals.add(arriving);
      isOneLeft.setRelease(outcome == ArrivalMasks.Outcome.ONE_LEFT);
      if (outcome != ArrivalMasks.Outcome.NOTHING) {
        call();
      }
    }
  }

  private void call() {
    if (isCalled.compareAndSet(false, true)) {
      thread.execute(work);
    }
  }

  private int claim(int type, int length) {
    int at = ring.claim(length);
    if (at == ByteRing.FULL) {
      dropped.setRelease(dropped.getPlain() + 1);
    } else {
      memory.set(ValueLayout.JAVA_LONG, at, type);
      produced.setRelease(produced.getPlain() + 1);
    }
    return at;
  }

  @Override
  public void finished(BlockSummary block) {
    end(FINISHED, block.slot(), block.batches().getLast().lastIndex(), block.blockId());
  }

  @Override
  public void abandoned(BlockSummary partial, AbandonReason reason) {
    end(ABANDONED, partial.slot(), 0, Optional.empty());
  }

  @Override
  public void replaced(BlockRef by) {
    end(REPLACED, by.slot(), 0, Optional.of(by.id()));
  }

  private void end(int type, long slot, int lastIndex, Optional<Hash> blockId) {
    int at = claim(type, END_BYTES);
    if (at != ByteRing.FULL) {
      memory.set(ValueLayout.JAVA_LONG, at + CONTENT, slot);
      memory.set(ValueLayout.JAVA_INT, at + LAST_INDEX, lastIndex);
      memory.set(ValueLayout.JAVA_BYTE, at + HAS_ID, (byte) (blockId.isPresent() ? 1 : 0));
      blockId.ifPresent(
          id ->
              MemorySegment.copy(
                  id.bytes(), 0, memory, ValueLayout.JAVA_BYTE, at + ID, Hash.LENGTH));
      ring.commit(at, END_BYTES);
      call();
    }
  }

  private void workOnce() {
    isCalled.set(false); // whoever calls from now on has put something behind what is read here
    int done = doWork();
    if (done < MOST_AT_ONCE && isOneLeft.getAndSet(false)) {
      done = awaitWork();
    }
    if (done >= MOST_AT_ONCE) {
      call(); // after what else the thread has to do
    }
  }

  private int awaitWork() {
    long beganNs = System.nanoTime();
    int done = 0;
    while (done == 0 && System.nanoTime() - beganNs < AWAKE_NS) {
      Thread.onSpinWait();
      done = doWork();
    }
    return done;
  }

  /// Tells the listener of what came, some of it at a time.
  ///
  /// @return how much that was; 0 when nothing is left
  public int doWork() {
    int due = finals.size(); // before the ring is read: their contents are in it by now
    int work = ring.read(take, MOST_AT_ONCE);
    consumed.setRelease(consumed.getPlain() + work);
    for (; due > 0 && work < MOST_AT_ONCE; due--, work++) {
      finals.remove().run();
    }
    return work;
  }

  /// Has the listener told that a block is final. Any thread; with too many at once some are not.
  public void finalized(BlockRef block) {
    boolean _ = finals.offer(() -> listener.finalized(block.slot(), block.id()));
    call();
  }

  /// Reports the next entry of the finalized chain, after its contents. Slots that it skips are
  /// abandoned, and whatever this stream dropped is reported as a gap. Thread-safe.
  public void follow(ChainEntry entry) {
    boolean _ = finals.offer(() -> slots.finalized(entry)); // a missing entry becomes a gap
    call();
  }

  /// Whether the listener is falling behind, so that optional work should wait. Thread-safe.
  public boolean isCongested() {
    return produced.getAcquire() - consumed.getAcquire() > CONGESTED;
  }

  private void take(int at, int length) {
    int type = (int) memory.get(ValueLayout.JAVA_LONG, at);
    if (type == SHRED) {
      int bytes = length - CONTENT;
      MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, at + CONTENT, shred, 0, bytes);
      if (view.parse(shred, 0, bytes) == ShredRefusal.NONE
          && view.index() < ShredFilter.DEFAULT_INDEX_LIMIT) {

        slots.add(view);
      }
      return;
    }
    long number = memory.get(ValueLayout.JAVA_LONG, at + CONTENT);
    switch (type) {
      case FINISHED ->
          slots.finish(number, memory.get(ValueLayout.JAVA_INT, at + LAST_INDEX), blockId(at));
      case REPLACED -> slots.replace(number, blockId(at).orElseThrow());
      default -> slots.abandon(number);
    }
  }

  private Optional<Hash> blockId(int at) {
    if (memory.get(ValueLayout.JAVA_BYTE, at + HAS_ID) == 0) {
      return Optional.empty();
    }
    byte[] id = new byte[Hash.LENGTH];
    MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, at + ID, id, 0, id.length);
    return Optional.of(Hash.of(id));
  }

  /// Tells what is left, and that no more comes of slots that are not whole. The thread of
  /// [#doWork].
  public void close() {
    while (doWork() > 0) {}
    slots.abandonAll();
  }

  /// Shreds and ends of slots that were lost to the listener, because it was too slow. Any thread.
  public long dropped() {
    return dropped.getAcquire();
  }
}
