package org.vexor.serve.stream.history;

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
import org.vexor.turbine.entries.ChainReader;
import org.vexor.turbine.entries.EntryListener;
import org.vexor.turbine.entries.StoredEntries;

/// The entry batches of one block. Batches may arrive out of order; a batch gets its position in
/// the block, the index of its first entry and transaction, once all earlier batches are present.
/// Effectively immutable once complete.
final class StreamBlock {
  /// A batch of entries.
  ///
  /// @param firstEntry the index of the batch's first entry in the block; negative if it is not
  ///   known yet
  /// @param firstTransaction the index of its first transaction in the block; negative if it is not
  ///   known yet
  @SuppressWarnings("ArrayRecordComponent") // the array is never modified or compared
  record Batch(int firstShred, int lastShred, byte[] bytes, int firstEntry, int firstTransaction) {}

  /// The empty contents that stand for a block marker, which occupies shreds but has no entries.
  private static final byte[] MARKER_CONTENTS = {};

  private final long slot;
  private final List<Batch> ordered = new ArrayList<>();
  private final NavigableMap<Integer, Batch> outOfOrder = new TreeMap<>();
  private long parent;
  private Optional<Hash> parentId = Optional.empty();

  /// The index of the first shred that does not belong to a batch or marker with a known position.
  private int nextShred;

  private int voidBefore;
  private int lastUnreadableShred = -1;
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
  static Optional<StreamBlock> of(ChainReader.Result.Found stored) {
    var block = new StreamBlock(stored.slot(), 0);
    block.markComplete(stored.id(), true);
    StoredEntries.emit(
        stored.slot(),
        stored.shreds(),
        new EntryListener() {
          @Override
          public void started(long storedSlot, long parentSlot) {
            block.parent = parentSlot;
          }

          @Override
          public void entries(
              long storedSlot, int firstShred, int lastShred, byte[] bytes, int length) {
            var _ = block.add(firstShred, lastShred, Arrays.copyOf(bytes, length));
          }

          @Override
          public void marker(
              long storedSlot, int firstShred, int lastShred, BlockComponent component) {
            block.add(firstShred, lastShred, component);
            if (component instanceof BlockComponent.GivenUp) {
              block.isComplete = false;
            } else if (component instanceof UpdateParent) {
              block.isComplete = true;
            }
          }

          @Override
          public void voided(long storedSlot, int beforeIndex) {}

          @Override
          public void finished(long storedSlot, Optional<Hash> blockId) {}

          @Override
          public void abandoned(long storedSlot) {}
        });
    return block.isComplete ? Optional.of(block) : Optional.empty();
  }

  /// Adds a block marker (such as a header, a footer or a change of parent), or shreds that could
  /// not be parsed.
  void add(int firstShred, int lastShred, BlockComponent marker) {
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
        // These shreds could not be parsed. The number of entries in them is unknown, so later
        // batches get no position.
        lastUnreadableShred = Math.max(lastUnreadableShred, firstShred);
        return;
      }
      case BlockComponent.Header header -> setParent(header.parentSlot(), header.parentBlockId());
      case Footer blockFooter -> footer = Optional.of(blockFooter);
      default -> {}
    }
    var _ = add(firstShred, lastShred, MARKER_CONTENTS);
  }

  /// Sets the parent, unless its slot is invalid.
  private void setParent(long parentSlot, Hash parentBlockId) {
    boolean isValidSlot = parentSlot >= 0 && parentSlot < slot;
    parent = isValidSlot ? parentSlot : parent;
    parentId = isValidSlot ? Optional.of(parentBlockId) : Optional.empty();
  }

  /// Adds a batch that spans the shred indexes `firstShred` to `lastShred`, inclusive. The returned
  /// batch never has a position; the copy that has one appears in [#batches] once all earlier
  /// batches are present.
  Batch add(int firstShred, int lastShred, byte[] contents) {
    bytes += contents.length;
    var added = new Batch(firstShred, lastShred, contents, -1, -1);
    outOfOrder.put(firstShred, added);
    for (Batch next = outOfOrder.remove(nextShred);
        next != null;
        next = outOfOrder.remove(nextShred)) {
      nextShred = next.lastShred() + 1;
      if (next.bytes().length > 0) {
        append(next);
      }
    }
    return added;
  }

  private void append(Batch batch) {
    ordered.add(
        new Batch(batch.firstShred(), batch.lastShred(), batch.bytes(), entries, transactions));
    var reader = new EntryBatchReader();
    var _ = reader.wrap(batch.bytes(), 0, batch.bytes().length);
    int hashOffset = 0;
    while (reader.nextEntry()) {
      entries++;
      transactions += reader.transactionCount();
      hashOffset = reader.hashOffset();
    }
    blockhash = Hash.of(batch.bytes(), hashOffset);
  }

  void markComplete(Optional<Hash> blockId, boolean isPohValid) {
    id = blockId;
    isComplete = true;
    isValid = isPohValid;
  }

  boolean hasId(Hash blockId) {
    return id.equals(Optional.of(blockId));
  }

  Optional<Hash> id() {
    return id;
  }

  /// Whether a batch that has not been retracted could not be parsed.
  boolean isUnreadable() {
    return lastUnreadableShred >= voidBefore;
  }

  /// Returns the contents of a batch that was evicted from the event log, if this block has a batch
  /// with the same first shred and checksum.
  Optional<byte[]> contents(StreamEvent.Evicted evicted) {
    return Stream.concat(ordered.stream(), outOfOrder.values().stream())
        .filter(batch -> batch.firstShred() == evicted.header().firstShred())
        .map(Batch::bytes)
        .filter(contents -> evicted.header().withBytes(contents).checksum() == evicted.checksum())
        .findFirst();
  }

  /// The total size of all batches that were added, including retracted ones.
  long bytes() {
    return bytes;
  }

  long slot() {
    return slot;
  }

  Optional<Hash> parentId() {
    return parentId;
  }

  long parent() {
    return parent;
  }

  /// The batches that have a position, in block order: all those before the first missing batch.
  List<Batch> batches() {
    return ordered;
  }

  /// The batches after a missing one, which have no position yet.
  List<Batch> outOfOrderBatches() {
    return outOfOrder.values().stream().filter(batch -> batch.bytes().length > 0).toList();
  }

  /// The shred index before which an `UpdateParent` marker has retracted all batches; 0 without
  /// such a marker.
  int voidBefore() {
    return voidBefore;
  }

  /// The number of entries in [#batches].
  int entries() {
    return entries;
  }

  /// The number of transactions in [#batches].
  int transactions() {
    return transactions;
  }

  /// The hash of the last entry.
  Hash blockhash() {
    return blockhash;
  }

  Optional<Footer> footer() {
    return footer;
  }

  boolean isComplete() {
    return isComplete;
  }

  /// False if the block failed verification, for example of its proof of history.
  boolean isValid() {
    return isValid;
  }
}
