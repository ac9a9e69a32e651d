package org.vexor.turbine.entries;

import java.util.Optional;
import java.util.zip.CRC32C;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent.Footer;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.turbine.store.ChainEntry;

/// An event of a stream of blocks. Live and replayed blocks produce the same events. Immutable.
///
/// A slot can have several versions of its block, when the block is replaced or changes its parent.
/// The `bankId` tells these versions apart within this process.
public sealed interface StreamEvent {
  /// Stands for an unknown time.
  long NO_TIME = Long.MAX_VALUE;

  long slot();

  /// The first shred of a block has arrived.
  record Started(long slot, long bankId, long parent) implements StreamEvent {}

  /// A batch of entries. A batch that arrives before an earlier one produces two events: one on
  /// arrival, and one when its position in the block is known.
  ///
  /// @param isFirstEvent whether this is the first event of the batch
  /// @param firstEntry the index of the batch's first entry in the block; negative if it is not
  ///   known yet
  /// @param firstTransaction the index of its first transaction in the block; negative if it is not
  ///   known yet
  /// @param precedingEntries the number of the batch's entries before those in `bytes`; 0 unless
  ///   this is a piece, or the rest of a batch after its pieces
  /// @param receivedNs the arrival time of the shred that caused this event; [#NO_TIME] in a replay
  /// @param bytes the serialized batch, a u64 entry count followed by the entries; never modified
  @SuppressWarnings("ArrayRecordComponent") // instances are never compared
  record Batch(
      long slot,
      long bankId,
      int firstShred,
      int lastShred,
      boolean isFirstEvent,
      int firstEntry,
      int firstTransaction,
      int precedingEntries,
      long receivedNs,
      byte[] bytes)
      implements StreamEvent {
    public Batch withBytes(byte[] contents) {
      return withEntriesFrom(precedingEntries, contents);
    }

    public Batch withEntriesFrom(int entry, byte[] contents) {
      return new Batch(
          slot,
          bankId,
          firstShred,
          lastShred,
          isFirstEvent,
          firstEntry,
          firstTransaction,
          entry,
          receivedNs,
          contents);
    }

    /// The CRC-32C of the contents.
    public int checksum() {
      var crc = new CRC32C();
      crc.update(bytes);
      return (int) crc.getValue();
    }
  }

  /// A batch that is no longer in memory. It is read back before a consumer sees it.
  ///
  /// @param header the batch without its contents
  /// @param checksum the CRC-32C of the contents, which identifies them when they are read back
  record Evicted(Batch header, int checksum) implements StreamEvent {
    private static final byte[] EMPTY = {};

    /// The evicted form of a batch; other events are returned unchanged.
    public static StreamEvent of(StreamEvent event) {
      return event instanceof Batch batch
          ? new Evicted(batch.withBytes(EMPTY), batch.checksum())
          : event;
    }

    @Override
    public long slot() {
      return header.slot();
    }
  }

  /// The leader has switched the block to another parent. The batches before `firstShred` are
  /// retracted, and the block's bank ID changes from `clearedBankId` to `bankId`.
  record ParentUpdated(
      long slot, long clearedBankId, long bankId, long parent, int firstShred, UpdateParent marker)
      implements StreamEvent {}

  /// The block is complete: all its batches have been emitted.
  ///
  /// @param parentId the parent's block ID; empty under Tower consensus
  /// @param id the block ID; empty for an unfinalized block read from the ledger, and under Tower
  ///   consensus
  /// @param batches the number of entry batches
  /// @param entries the number of entries
  /// @param transactions the number of transactions
  /// @param voidBefore the shred index before which an `UpdateParent` marker has retracted all
  ///   batches; 0 without such a marker
  /// @param isValid false if the block failed verification, for example of its proof of history
  /// @param resumeSlot the highest slot from which a consumer can resume: `slot + 1`, or the lowest
  ///   slot whose block was still arriving if that is lower; never far beyond the cluster's slot
  record Completed(
      long slot,
      long bankId,
      long parent,
      Optional<Hash> parentId,
      Optional<Hash> id,
      Hash blockhash,
      int batches,
      int entries,
      int transactions,
      int voidBefore,
      Optional<Footer> footer,
      boolean isValid,
      long resumeSlot)
      implements StreamEvent {}

  /// Everything that was delivered for the slot is retracted.
  ///
  /// @param replacement the ID of the block that replaces the retracted one, if it is known
  record Dead(long slot, long bankId, String reason, Optional<Hash> replacement)
      implements StreamEvent {}

  /// A block is finalized.
  ///
  /// @param parent the parent slot; negative if it is unknown
  record Finalized(long slot, long bankId, long parent, Hash id) implements StreamEvent {}

  /// Blocks are missing.
  ///
  /// @param isInOrder whether no more events will follow for slots before the gap, so that a
  ///   consumer can resume right after it
  record Gap(ChainEntry.Gap gap, boolean isInOrder) implements StreamEvent {
    @Override
    public long slot() {
      return gap.lastSlot();
    }
  }
}
