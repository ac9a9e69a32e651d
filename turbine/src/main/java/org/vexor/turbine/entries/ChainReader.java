package org.vexor.turbine.entries;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.vexor.base.BoundedMaps;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;

/// Reads blocks from the ledger by slot and block ID. A block that cannot be returned is one of:
///
/// - *Absent*: the ledger does not have it, which is a gap if the block is finalized.
/// - *Damaged*: the finalized chain records it, but the stored shreds do not form it. The reader
///   requests its repair, and returns [Result.Repairing] until that ends.
/// - *Unreadable*: an `IOException`. The block may be intact, so this is never a gap.
///
/// Thread-safe. Every method that declares an `IOException` may block on the disk.
public final class ChainReader {
  /// The result of reading a block.
  public sealed interface Result {
    /// A complete block.
    ///
    /// @param id empty if the block was read by slot and is not finalized
    /// @param shreds its data shreds, in index order
    record Found(long slot, Optional<Hash> id, List<byte[]> shreds) implements Result {}

    /// The block is damaged, and is being fetched from peers. Read it again later.
    record Repairing() implements Result {}

    /// The block is not stored, or is damaged and could not be repaired.
    record Absent() implements Result {}
  }

  /// How long a damaged block counts as being repaired. Repair has its own timeout, but may have a
  /// long queue.
  static final long REPAIR_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(5);

  /// The minimum interval between two repair requests for one block.
  static final long REPAIR_INTERVAL_NS = TimeUnit.MINUTES.toNanos(10);

  private static final int MAX_REMEMBERED_SLOTS = 4_096;
  private static final int MAX_LOOKAHEAD_SLOTS = 16_384;
  private static final Result REPAIRING = new Result.Repairing();
  private static final Result ABSENT = new Result.Absent();

  /// A damaged block.
  ///
  /// @param shredCount the slot's number of stored shreds at the last read; a write changes it
  private record Damage(long reportedNs, int shredCount) {}

  private interface Condition {
    boolean test(ChainEntry entry) throws IOException;
  }

  private final StoreContent ledger;
  private final Predicate<List<byte[]>> isAuthentic;
  private final LongSupplier clockNs;
  private final AtomicLong blockReads = new AtomicLong();
  private final Map<BlockRef, Damage> damaged =
      Collections.synchronizedMap(BoundedMaps.lru(MAX_REMEMBERED_SLOTS));

  /// For each unfinalized slot that held no complete, authentic block, its number of stored shreds
  /// then.
  private final Map<Long, Integer> incomplete =
      Collections.synchronizedMap(BoundedMaps.lru(MAX_REMEMBERED_SLOTS));

  /// Creates a reader.
  ///
  /// @param isAuthentic verifies the shreds of a block that is read without an ID; a block that
  ///   fails is absent
  /// @param clockNs a monotonic clock in nanoseconds
  public ChainReader(
      StoreContent ledger, Predicate<List<byte[]>> isAuthentic, LongSupplier clockNs) {
    this.isAuthentic = isAuthentic;
    this.ledger = ledger;
    this.clockNs = clockNs;
  }

  /// Returns the entry of the finalized chain that covers `slot`, or the first entry if the chain
  /// begins later. A gap never begins before `slot`, and includes the adjacent gaps of blocks that
  /// were not stored. Empty if the chain ends before `slot`.
  public Optional<ChainEntry> entry(long slot) throws IOException {
    Optional<ChainEntry> entry = ledger.finality().read(slot);
    if (entry.orElse(null) instanceof ChainEntry.Gap gap) {
      long lastSlot =
          isNotStored(gap) ? skipWhile(gap.lastSlot(), ChainReader::isNotStored) : gap.lastSlot();
      return Optional.of(
          new ChainEntry.Gap(Math.max(slot, gap.firstSlot()), lastSlot, gap.reason()));
    }
    return entry;
  }

  /// Returns the last slot of the gap that begins with an absent block. It includes the adjacent
  /// missing blocks, so it is empty until their repair has also ended or timed out.
  public OptionalLong gapEnd(BlockRef block) throws IOException {
    Damage damage = damaged.get(block);
    boolean mayWait =
        damage != null && clockNs.getAsLong() - damage.reportedNs() < REPAIR_TIMEOUT_NS;
    var isPending = new AtomicBoolean();
    long lastSlot =
        skipWhile(
            block.slot(),
            entry -> {
              // Check this before the read, so that a repair that ends in between is not missed.
              boolean isRepairing = mayWait && ledger.isBeingRepaired(entry.lastSlot());
              boolean isMissing = isMissing(entry);
              isPending.set(isMissing && isRepairing);
              return isNotStored(entry) || (isMissing && !isRepairing);
            });
    return isPending.get() ? OptionalLong.empty() : OptionalLong.of(lastSlot);
  }

  private static boolean isNotStored(ChainEntry entry) {
    return entry instanceof ChainEntry.Gap gap && gap.reason() == ChainEntry.Reason.NOT_STORED;
  }

  private boolean isMissing(ChainEntry entry) throws IOException {
    return entry instanceof ChainEntry.Block block && ledger.readBlock(block.block()).isEmpty();
  }

  /// Returns the last slot of the consecutive entries after `slot` that meet the condition, or
  /// `slot` if there are none.
  private long skipWhile(long slot, Condition condition) throws IOException {
    long lastSlot = slot;
    while (lastSlot - slot < MAX_LOOKAHEAD_SLOTS) {
      ChainEntry next = ledger.finality().read(lastSlot + 1).orElse(null);
      if (next == null || next.firstSlot() != lastSlot + 1 || !condition.test(next)) {
        break;
      }
      lastSlot = next.lastSlot();
    }
    return lastSlot;
  }

  /// Reads exactly this block, even if another block of its slot is stored too.
  public Result read(BlockRef block) throws IOException {
    long slot = block.slot();
    long nowNs = clockNs.getAsLong();
    Damage damage = damaged.get(block);
    // Check this before the shred count, so that a repair that ends in between is not missed.
    boolean isRepairing =
        damage != null
            && nowNs - damage.reportedNs() < REPAIR_TIMEOUT_NS
            && ledger.isBeingRepaired(slot);
    int shredCount = ledger.shredCount(slot);
    if (damage != null && isRepairing && damage.shredCount() == shredCount) {
      return REPAIRING;
    }
    blockReads.incrementAndGet();
    Optional<List<byte[]>> shreds = ledger.readBlock(block);
    if (shreds.isPresent()) {
      damaged.remove(block);
      return new Result.Found(slot, Optional.of(block.id()), shreds.get());
    }
    if (!finalizedBlock(slot).equals(Optional.of(block))) {
      return ABSENT;
    }
    if (damage != null && nowNs - damage.reportedNs() < REPAIR_INTERVAL_NS) {
      damaged.put(block, new Damage(damage.reportedNs(), shredCount));
      return isRepairing ? REPAIRING : ABSENT;
    }
    // Request the adjacent missing blocks too, unless that has been done.
    long lastSlot = ledger.isBeingRepaired(slot + 1) ? slot : skipWhile(slot, this::isMissing);
    LongStream.rangeClosed(slot, lastSlot).forEach(ledger::reportDamaged);
    damaged.put(block, new Damage(nowNs, shredCount));
    return ledger.isBeingRepaired(slot) ? REPAIRING : ABSENT;
  }

  /// Reads the slot's finalized block if the chain records one, and otherwise the complete block
  /// that was stored last.
  public Result read(long slot) throws IOException {
    Optional<BlockRef> finalized = finalizedBlock(slot);
    if (finalized.isPresent()) {
      return read(finalized.get());
    }
    int shredCount = ledger.shredCount(slot);
    if (shredCount == 0 || isKnownIncomplete(slot, shredCount)) {
      return ABSENT;
    }
    blockReads.incrementAndGet();
    List<byte[]> shreds = StoredEntries.shreds(ledger, slot);
    if (shreds.isEmpty() || !isAuthentic.test(shreds)) {
      incomplete.put(slot, shredCount);
      return ABSENT;
    }
    return new Result.Found(slot, Optional.empty(), shreds);
  }

  /// Returns the lowest slot at or above `slot` that may hold a complete block.
  public OptionalLong nextStoredSlot(long slot) throws IOException {
    OptionalLong next = ledger.lowestSlotFrom(slot);
    while (next.isPresent()
        && isKnownIncomplete(next.getAsLong(), ledger.shredCount(next.getAsLong()))) {
      next = ledger.lowestSlotFrom(next.getAsLong() + 1);
    }
    return next;
  }

  private boolean isKnownIncomplete(long slot, int shredCount) {
    return incomplete.getOrDefault(slot, 0) == shredCount;
  }

  private Optional<BlockRef> finalizedBlock(long slot) throws IOException {
    return ledger.finality().blockAt(slot).map(ChainEntry.Block::block);
  }

  /// Returns how many times the shreds of a block were read from the disk.
  public long blockReads() {
    return blockReads.get();
  }
}
