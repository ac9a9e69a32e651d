package org.vexor.turbine.block;

import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.block.BlockListener.AbandonReason;
import org.vexor.turbine.fec.FecSets;
import org.vexor.turbine.fec.ShredFate;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredView;

/// Assembles the blocks of all slots in flight. One thread calls everything but [#count],
/// [#progress], [#finishedBlocks] and [#abandonedSlots], which any may.
///
/// A shred is offered parsed, with the Merkle root computed from it, and verified if there is a
/// leader's key to verify it by; it is copied at most once. Nothing is allocated per shred; slots
/// and summaries are. When places or memory run out a slot ahead of the cluster is given up, or
/// else the lowest; the memory held exceeds the bound by less than one set, and not after the call.
public final class BlockAssembler {
  /// How often old slots are looked for, as a part of their longest age.
  private static final int EXPIRY_PARTS = 16;

  private static final byte[] NO_LEAF = {};

  private final AssemblerOptions options;
  private final LongSupplier clockNs;
  private final BlockListener listener;
  private final FecSets sets;
  private final Summarizer summarizer;
  private final ClosedSlots closed = new ClosedSlots();
  private final FinishedSlots finished = new FinishedSlots();
  private final SlotProgress progress = new SlotProgress();
  private final OpenSlots slots = new OpenSlots();

  /// By fate, then finished and abandoned slots. Written by the owner with release, read by others
  /// with acquire.
  private final AtomicLongArray counts = new AtomicLongArray(ShredFate.values().length + 2);

  private static final int FINISHED = ShredFate.values().length;
  private static final int ABANDONED = FINISHED + 1;
  private long nextExpiryNs;

  /// Parents of blocks, of which no shred came. Of slots below all that were seen nobody asks.
  private final NavigableSet<Long> unseenParents = new TreeSet<>();

  private long lowestSlot = Long.MAX_VALUE;
  private long head = Long.MAX_VALUE;

  /// Whether the shred offered last was neither received nor recovered before.
  private boolean wasNew;

  /// An assembler without slots.
  ///
  /// @param clockNs monotonic nanoseconds, as `System::nanoTime`
  /// @param listener hears of each slot once, during a call of this class; must not call back
  /// @param recovered takes each rebuilt shred
  public BlockAssembler(
      AssemblerOptions options, LongSupplier clockNs, BlockListener listener, ShredSink recovered) {
    this.options = options;
    this.clockNs = clockNs;
    this.listener = listener;
    sets = new FecSets(options.geometry(), options.codeRebuild(), recovered);
    summarizer = new Summarizer(options.checks());
    nextExpiryNs = clockNs.getAsLong();
  }

  /// Takes one shred.
  ///
  /// @param shred parsed; its bytes are lent until this returns
  /// @param root the Merkle root computed from the shred, 32 bytes at `rootOffset`; not read for a
  ///   legacy shred
  /// @return its fate, counted already
  public ShredFate offer(ShredView shred, byte[] root, int rootOffset) {
    return offer(shred, root, rootOffset, ShredSink.NONE);
  }

  /// Takes one shred, and passes it on before its block is looked at, which takes milliseconds.
  ///
  /// @param kept takes the shred if it is kept, unless the `recovered` sink already had it
  public ShredFate offer(ShredView shred, byte[] root, int rootOffset, ShredSink kept) {
    ShredFate fate = decide(shred, root, rootOffset, NO_LEAF, kept);
    increment(fate.ordinal());
    return fate;
  }

  /// Like [#offer(ShredView, byte[], int, ShredSink)], for a node that forwards each shred once.
  ///
  /// @param leaf the shred's Merkle leaf hash, which recovery then reuses
  /// @return whether the shred belongs to an open or just finished block, and was neither received
  ///   nor recovered before
  public boolean add(ShredView shred, byte[] root, byte[] leaf, ShredSink kept) {
    increment(decide(shred, root, 0, leaf, kept).ordinal());
    return wasNew;
  }

  /// Counts and discards a late shred, so that it need not be copied or verified. A shred is late
  /// if it is the first copy of a recovered shred and carries the signature of its set.
  ///
  /// @param headers an unverified shred that passed the filter; only its headers are read
  /// @return false, with nothing counted, if the shred must be verified and offered
  public boolean discardIfLate(ShredView headers) {
    SlotAssembler open = slots.get(headers.slot());
    SlotAssembler slot = open == null ? finished.get(headers.slot()) : open;
    if (slot == null || !slot.acceptLate(headers)) {
      return false;
    }
    if (open == null) {
      increment(ShredFate.SLOT_FINISHED.ordinal());
    } else {
      increment(ShredFate.KEPT.ordinal());
      progress.fills(open);
    }
    return true;
  }

  private ShredFate decide(
      ShredView shred, byte[] root, int rootOffset, byte[] leaf, ShredSink kept) {
    wasNew = false;
    SlotAssembler slot = slots.get(shred.slot());
    if (slot == null) {
      return decideNew(shred, root, rootOffset, leaf, kept);
    }
    boolean isRecovered = slot.isRecovered(shred);
    ShredFate fate = slot.offer(shred, root, rootOffset, leaf);
    if (fate == ShredFate.KEPT) {
      wasNew = !isRecovered;
      if (wasNew) {
        kept.accept(shred.bytes(), shred.base(), shred.length());
      }
      advance(slot);
    }
    return fate;
  }

  private ShredFate decideNew(
      ShredView shred, byte[] root, int rootOffset, byte[] leaf, ShredSink kept) {
    ShredFate late = closed.judge(shred.slot());
    if (late != ShredFate.KEPT) {
      SlotAssembler recent = finished.get(shred.slot());
      wasNew = recent != null && recent.offerAfterFinish(shred, root, rootOffset);
      return late;
    }
    boolean isFull = slots.size() >= options.maxSlots();
    if (isFull && isOlderThanAll(shred.slot())) {
      return ShredFate.SLOT_TOO_OLD;
    }
    SlotAssembler slot = new SlotAssembler(sets, shred.slot(), clockNs);
    ShredFate fate = slot.offer(shred, root, rootOffset, leaf);
    if (fate == ShredFate.KEPT) {
      wasNew = true;
      if (isFull) {
        abandon(slots.victim(head), AbandonReason.TOO_MANY_SLOTS);
      }
      kept.accept(shred.bytes(), shred.base(), shred.length());
      slots.add(slot);
      lowestSlot = Math.min(lowestSlot, slot.slot());
      advance(slot);
    }
    return fate;
  }

  private void advance(SlotAssembler slot) {
    progress.fills(slot);
    if (!options.keepComplete()) {
      if (slot.isComplete()) {
        finish(slot);
      } else if (slot.isContradictory()) {
        abandon(slot, AbandonReason.CONTRADICTORY);
      }
    }
    while (sets.heldBytes() > options.maxBytes()) {
      abandon(slots.victim(head), AbandonReason.TOO_MUCH_MEMORY);
    }
  }

  /// Begins a slot anew, whatever came of it, for a block that has a certificate, all of whose
  /// shreds are offered next.
  public void reopen(BlockRef block) {
    SlotAssembler held = slots.remove(block.slot());
    if (held != null) {
      held.release();
    }
    closed.forget(block.slot());
    finished.remove(block.slot());
    listener.replaced(block);
  }

  private boolean isOlderThanAll(long slot) {
    long victim = slots.victim(head).slot();
    return victim <= head && slot < victim;
  }

  /// Gives up slots whose time has passed; to be called every now and then.
  ///
  /// @return how many
  public int expire() {
    long now = clockNs.getAsLong();
    if (now - nextExpiryNs < 0) {
      return 0;
    }
    nextExpiryNs = now + options.maxAgeNs() / EXPIRY_PARTS;
    List<SlotAssembler> old =
        slots.inOrder().stream()
            .filter(slot -> now - slot.firstSeenNs() > options.maxAgeNs())
            .toList();
    old.forEach(slot -> abandon(slot, AbandonReason.TOO_OLD));
    return old.size();
  }

  private void wantParent(long parent) {
    if (parent > lowestSlot && !hasSeen(parent)) {
      unseenParents.add(parent);
      if (unseenParents.size() > options.maxSlots()) {
        unseenParents.remove(
            unseenParents.last() > head ? unseenParents.last() : unseenParents.first());
      }
    }
  }

  /// Whether the slot is in flight or was closed recently.
  public boolean hasSeen(long slot) {
    return slots.get(slot) != null || closed.judge(slot) != ShredFate.KEPT;
  }

  /// Whether exactly this block was finished recently.
  public boolean hasFinished(BlockRef block) {
    return closed.isFinished(block.slot(), block.id());
  }

  /// Whether more shreds can still complete the slot: it is not closed, and its shreds agree.
  public boolean canComplete(long slot) {
    SlotAssembler open = slots.get(slot);
    return open == null ? !hasSeen(slot) : open.fates(ShredFate.ROOT_CONFLICT) == 0;
  }

  /// Sets the slots of interest: closed slots from `first` on are remembered, and slots beyond the
  /// cluster's `head` are evicted first.
  public void focus(long first, long head) {
    this.head = head;
    closed.retainFrom(first);
  }

  /// Abandons a slot in flight that the finalized chain has passed.
  public void skip(long slot) {
    SlotAssembler open = slots.get(slot);
    if (open != null) {
      abandon(open, AbandonReason.SKIPPED);
    }
  }

  /// The slots in flight, lowest first.
  public long[] openSlots() {
    return slots.inOrder().stream().mapToLong(SlotAssembler::slot).toArray();
  }

  /// Parents of finished blocks of which no shred has arrived, lowest first.
  public List<Long> unseenParents() {
    unseenParents.removeIf(this::hasSeen);
    return List.copyOf(unseenParents);
  }

  /// Reports the overdue shreds of one slot in flight.
  ///
  /// @param expectedBeforeNs on the assembler's clock
  public void missing(long slot, long expectedBeforeNs, MissingSink sink) {
    SlotAssembler open = slots.get(slot);
    if (open != null) {
      open.missing(expectedBeforeNs, sink);
    }
  }

  /// Tells which data shreds should have come by now: of sets that were begun, or followed by later
  /// ones, before the time given, and of parents that nothing was seen of. Costs a look at every
  /// slot in flight.
  ///
  /// @param expectedBeforeNs on the assembler's clock
  public void missing(long expectedBeforeNs, MissingSink sink) {
    unseenParents().forEach(parent -> sink.missing(parent, 0, true));
    for (SlotAssembler slot : slots.values()) {
      slot.missing(expectedBeforeNs, sink);
    }
  }

  /// Closes all slots, lowest first: the complete ones as finished, the others as abandoned.
  public void finish() {
    for (SlotAssembler slot : slots.inOrder()) {
      if (slot.isComplete()) {
        finish(slot);
      } else {
        abandon(
            slot,
            slot.isContradictory() ? AbandonReason.CONTRADICTORY : AbandonReason.END_OF_INPUT);
      }
    }
  }

  private void finish(SlotAssembler slot) {
    progress.ended(slot, SlotProgress.State.COMPLETE, clockNs.getAsLong());
    BlockSummary block = close(slot);
    finished.add(slot);
    block.parentSlot().ifPresent(this::wantParent);
    closed.close(
        slot.slot(), true, block.content().lastEntryHash(), block.blockId().orElse(Hash.ZERO));
    increment(FINISHED);
    listener.finished(block);
  }

  private void abandon(SlotAssembler slot, AbandonReason reason) {
    progress.ended(slot, SlotProgress.State.ABANDONED, clockNs.getAsLong());
    BlockSummary partial = close(slot);
    slot.release();
    closed.close(slot.slot(), false, Optional.empty(), Hash.ZERO);
    increment(ABANDONED);
    listener.abandoned(partial, reason);
  }

  private BlockSummary close(SlotAssembler slot) {
    BlockSummary summary = summarizer.summarize(slot, closed);
    slots.remove(slot.slot());
    return summary;
  }

  private void increment(int counter) {
    counts.setRelease(counter, counts.getPlain(counter) + 1); // pairs with the acquire in count
  }

  /// Shreds of one fate; the sum over all fates is the number of shreds offered.
  public long count(ShredFate fate) {
    return counts.getAcquire(fate.ordinal());
  }

  /// Slots reported as finished.
  public long finishedBlocks() {
    return counts.getAcquire(FINISHED);
  }

  /// Slots reported as abandoned.
  public long abandonedSlots() {
    return counts.getAcquire(ABANDONED);
  }

  /// How far the last slots have come. Any thread.
  public SlotProgress progress() {
    return progress;
  }

  /// Slots of which some shreds are here.
  public int slotsInFlight() {
    return slots.size();
  }

  /// Memory held for shreds of all slots in flight.
  public long heldBytes() {
    return sets.heldBytes();
  }

  /// Highest slot in flight, which a node takes for the tip of the chain; none without slots.
  public OptionalLong highestSlot() {
    long highest = slots.highest();
    return highest < 0 ? OptionalLong.empty() : OptionalLong.of(highest);
  }

  /// What the recovery runs on, for reports.
  public String kernelName() {
    return sets.kernelName();
  }
}
