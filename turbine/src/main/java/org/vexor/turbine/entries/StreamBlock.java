package org.vexor.turbine.entries;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.BlockComponent.Footer;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.entry.EntryRefusal;
import org.vexor.turbine.shred.ShredView;

/// The entry batches of one block. Batches may arrive out of order; a batch gets its position in
/// the block, the index of its first entry and transaction, once all earlier batches are present. A
/// change of parent (`UpdateParent`) discards the batches before it. Effectively immutable once
/// complete.
public final class StreamBlock {
  /// A batch of entries.
  ///
  /// @param firstEntry the index of the batch's first entry in the block; negative if it is not
  ///   known yet
  /// @param firstTransaction the index of its first transaction in the block; negative if it is not
  ///   known yet
  @SuppressWarnings("ArrayRecordComponent") // the array is never modified or compared
  public record Batch(
      int firstShred, int lastShred, byte[] bytes, int firstEntry, int firstTransaction) {}

  /// A batch without a position, or a block marker, which occupies shreds but has no contents.
  ///
  /// @param hashOffset of the last entry's hash in the batch
  private record Unplaced(Batch batch, BlockComponent.Entries counts, int hashOffset) {
    boolean isMarker() {
      return batch.bytes().length == 0;
    }
  }

  private static final BlockComponent.Entries NO_ENTRIES = new BlockComponent.Entries(0, 0);

  private final long slot;
  private final List<Batch> ordered = new ArrayList<>();
  private final NavigableMap<Integer, Unplaced> outOfOrder = new TreeMap<>();
  private long parent;
  private Optional<Hash> parentId = Optional.empty();

  /// The index of the first shred that does not belong to a batch or marker with a known position.
  private int nextShred;

  private int voidBefore;
  private int lastUnreadableShred = -1;
  private int lastAbortedShred = -1;
  private int entries;
  private int transactions;
  private long bytes;
  private Hash blockhash = Hash.ZERO;
  private Optional<Footer> footer = Optional.empty();
  private Optional<Hash> id = Optional.empty();
  private boolean isComplete;
  private boolean isValid = true;

  StreamBlock(long slot, long parent) {
    this.slot = slot;
    this.parent = parent;
  }

  /// Parses a block from the ledger; empty if its leader aborted it. Thread-safe.
  public static Optional<StreamBlock> of(ChainReader.Result.Found stored) {
    byte[] lastShred = stored.shreds().getLast();
    var view = new ShredView();
    var _ = view.parse(lastShred, 0, lastShred.length);
    var block = new StreamBlock(stored.slot(), view.parentSlot());
    var reader = new EntryBatchReader();
    StoredEntries.forEachBatch(
        stored.shreds(),
        (first, last, bytes, length) -> {
          var _ = block.add(first, last, bytes, length, reader);
        });
    block.markComplete(stored.id(), true);
    return block.lastAbortedShred >= block.voidBefore ? Optional.empty() : Optional.of(block);
  }

  /// Parses and adds the batch in the data shreds from `firstShred` to `lastShred`, inclusive. It
  /// appears in [#batches] once all earlier batches are present.
  ///
  /// @param contents with any padding; copied
  /// @return what the batch holds
  BlockComponent add(
      int firstShred, int lastShred, byte[] contents, int length, EntryBatchReader reader) {
    EntryRefusal _ = reader.wrap(contents, 0, length);
    if (reader.isBlockMarker()) {
      return addMarker(firstShred, lastShred, BlockComponent.readMarker(contents, 0, length));
    }
    int entryCount = 0;
    int transactionCount = 0;
    int hashOffset = 0;
    while (reader.nextEntry()) {
      entryCount++;
      transactionCount += reader.transactionCount();
      hashOffset = reader.hashOffset();
    }
    if (reader.refusal() != EntryRefusal.NONE) {
      return addMarker(firstShred, lastShred, new BlockComponent.Refused(reader.refusal()));
    }
    var counts = new BlockComponent.Entries(entryCount, transactionCount);
    byte[] copy = Arrays.copyOf(contents, reader.consumedBytes());
    bytes += copy.length;
    place(new Unplaced(new Batch(firstShred, lastShred, copy, -1, -1), counts, hashOffset));
    return counts;
  }

  private BlockComponent addMarker(int firstShred, int lastShred, BlockComponent marker) {
    switch (marker) {
      case UpdateParent update -> {
        ordered.clear();
        outOfOrder.headMap(firstShred).clear();
        nextShred = firstShred;
        voidBefore = firstShred;
        entries = 0;
        transactions = 0;
        setParent(update.parentSlot(), update.parentBlockId());
      }
      case BlockComponent.Refused _ -> {
        // The number of entries in these shreds is unknown, so later batches get no position.
        lastUnreadableShred = Math.max(lastUnreadableShred, firstShred);
        return marker;
      }
      case BlockComponent.GivenUp _ -> lastAbortedShred = Math.max(lastAbortedShred, firstShred);
      case BlockComponent.Header header -> setParent(header.parentSlot(), header.parentBlockId());
      case Footer blockFooter -> footer = Optional.of(blockFooter);
      default -> {}
    }
    place(new Unplaced(new Batch(firstShred, lastShred, new byte[0], -1, -1), NO_ENTRIES, 0));
    return marker;
  }

  /// Sets the parent, unless its slot is invalid.
  private void setParent(long parentSlot, Hash parentBlockId) {
    boolean isValidSlot = parentSlot >= 0 && parentSlot < slot;
    parent = isValidSlot ? parentSlot : parent;
    parentId = isValidSlot ? Optional.of(parentBlockId) : Optional.empty();
  }

  /// Gives a position to each batch that now follows those with a position.
  private void place(Unplaced added) {
    outOfOrder.put(added.batch().firstShred(), added);
    for (Unplaced next = outOfOrder.remove(nextShred);
        next != null;
        next = outOfOrder.remove(nextShred)) {
      Batch batch = next.batch();
      nextShred = batch.lastShred() + 1;
      if (!next.isMarker()) {
        ordered.add(
            new Batch(batch.firstShred(), batch.lastShred(), batch.bytes(), entries, transactions));
        entries += next.counts().entries();
        transactions += next.counts().transactions();
        blockhash = Hash.of(batch.bytes(), next.hashOffset());
      }
    }
  }

  /// Returns the batch that starts at this shred, if it has no position yet.
  Optional<Batch> outOfOrderBatch(int firstShred) {
    return Optional.ofNullable(outOfOrder.get(firstShred))
        .filter(each -> !each.isMarker())
        .map(Unplaced::batch);
  }

  void markComplete(Optional<Hash> blockId, boolean isPohValid) {
    id = blockId;
    isComplete = true;
    isValid = isPohValid;
  }

  public boolean hasId(Hash blockId) {
    return id.equals(Optional.of(blockId));
  }

  public Optional<Hash> id() {
    return id;
  }

  /// Whether a batch that has not been retracted could not be parsed.
  public boolean isUnreadable() {
    return lastUnreadableShred >= voidBefore;
  }

  /// Returns the contents of a batch that was evicted from the event log, if this block has a batch
  /// with the same first shred and checksum.
  public Optional<byte[]> contents(StreamEvent.Evicted evicted) {
    return Stream.concat(ordered.stream(), outOfOrderBatches().stream())
        .filter(batch -> batch.firstShred() == evicted.header().firstShred())
        .map(Batch::bytes)
        .filter(contents -> evicted.header().withBytes(contents).checksum() == evicted.checksum())
        .findFirst();
  }

  /// The total size of all batches that were added, including retracted ones.
  public long bytes() {
    return bytes;
  }

  public long slot() {
    return slot;
  }

  public Optional<Hash> parentId() {
    return parentId;
  }

  public long parent() {
    return parent;
  }

  /// The batches that have a position, in block order: all those before the first missing batch.
  public List<Batch> batches() {
    return ordered;
  }

  /// The batches after a missing one, which have no position yet.
  public List<Batch> outOfOrderBatches() {
    return outOfOrder.values().stream()
        .filter(each -> !each.isMarker())
        .map(Unplaced::batch)
        .toList();
  }

  /// The shred index before which an `UpdateParent` marker has retracted all batches; 0 without
  /// such a marker.
  public int voidBefore() {
    return voidBefore;
  }

  /// The number of entries in [#batches].
  public int entries() {
    return entries;
  }

  /// The number of transactions in [#batches].
  public int transactions() {
    return transactions;
  }

  /// The hash of the last entry.
  public Hash blockhash() {
    return blockhash;
  }

  public Optional<Footer> footer() {
    return footer;
  }

  public boolean isComplete() {
    return isComplete;
  }

  /// False if the block failed verification, for example of its proof of history.
  public boolean isValid() {
    return isValid;
  }
}
