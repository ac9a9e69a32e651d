package org.vexor.turbine.entries;

import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.turbine.store.ChainEntry;

/// Receives the entries of a slot while its shreds are still arriving. All methods are called on
/// the thread that runs [EntryStream#doWork].
///
/// A slot ends with [#finished] or [#abandoned]. After that, [#replaced] can still be called for
/// it, or [#abandoned] if the finalized chain, or the chain that the leaders claim, skips it.
public interface EntryListener {
  /// Called when the first data shred of a block arrives, including a block that replaces another.
  default void started(long slot, long parentSlot) {}

  /// Called with a batch that holds no entries: a block marker, or bytes that cannot be parsed
  /// (`Refused`). After an `UpdateParent` marker, [#voided] is called. A block with a `Refused`
  /// batch is eventually abandoned and reported through [#gap].
  default void marker(long slot, int firstIndex, int lastIndex, BlockComponent component) {}

  /// Called with a batch of entries. Each batch is delivered once, as soon as it is complete, so
  /// batches may be out of order.
  ///
  /// @param firstIndex the index of the batch's first data shred
  /// @param lastIndex the index of its last data shred
  /// @param bytes a u64 count and the entries, as [org.vexor.solana.entry.EntryBatchReader] reads
  ///   them; valid until this method returns
  /// @param length the number of bytes, without padding
  void entries(long slot, int firstIndex, int lastIndex, byte[] bytes, int length);

  /// Called with the next entries of an incomplete batch, as soon as the batch's shreds up to them
  /// are present. The pieces of a batch are consecutive, beginning with its first entry. Once the
  /// batch is complete, [#entries] delivers all of it, including these entries.
  ///
  /// @param firstIndex the index of the batch's first data shred
  /// @param lastIndex the index of the last data shred of the FEC set in which the piece ends
  /// @param precedingEntries the number of entries in the batch's earlier pieces
  /// @param bytes the piece, in the format of a batch; valid until this method returns
  default void piece(
      long slot, int firstIndex, int lastIndex, int precedingEntries, byte[] bytes, int length) {}

  /// Called when the leader switches to another parent. The batches before data shred `beforeIndex`
  /// must be discarded, and no more of them follow. Later batches may repeat their transactions.
  void voided(long slot, int beforeIndex);

  /// Called when all batches of the slot have been delivered. The block consists of those that
  /// [#voided] did not discard.
  ///
  /// @param blockId the ID by which votes and certificates refer to the block, if it has one
  void finished(long slot, Optional<Hash> blockId);

  /// Called when the listener must discard all batches of the slot. No more batches of it follow.
  void abandoned(long slot);

  /// Called instead of [#abandoned] when the leader aborted the block.
  default void aborted(long slot) {
    abandoned(slot);
  }

  /// Called when a block is finalized, normally after [#finished].
  default void finalized(long slot, Hash blockId) {}

  /// Called with a range of slots whose blocks are missing from the stream. A gap in the finalized
  /// chain is reported in slot order, between the calls of [#finalized]. A block that the stream
  /// itself loses is reported immediately.
  default void gap(ChainEntry.Gap gap) {}

  /// Called with a range of slots whose blocks were lost while finality cannot be verified. It is
  /// not an entry of the finalized chain.
  default void unverifiedGap(ChainEntry.Gap gap) {
    gap(gap);
  }

  /// Called when validators chose another block for the slot, so that its batches must be
  /// discarded. All batches of the chosen block follow.
  default void replaced(long slot, Hash blockId) {
    abandoned(slot);
  }
}
