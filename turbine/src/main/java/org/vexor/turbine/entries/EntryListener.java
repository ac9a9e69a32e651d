package org.vexor.turbine.entries;

import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.turbine.store.ChainEntry;

/// Receives entries while their slot is still arriving, on the thread of the [EntryStream].
///
/// A slot ends with [#finished] or [#abandoned]. After that it can still be [#replaced], or be
/// [#abandoned] because the finalized chain skips it.
public interface EntryListener {
  /// Called when the first data shred of a block arrives, including a block that replaces another.
  default void started(long slot, long parentSlot) {}

  /// Called with a batch that holds no entries: a block marker, or bytes that cannot be parsed. An
  /// `UpdateParent` is followed by [#voided]. A block with a `Refused` batch ends as a [#gap].
  default void marker(long slot, int firstIndex, int lastIndex, BlockComponent component) {}

  /// A batch of entries. Each is delivered once, as soon as it is complete, so batches may be out
  /// of order.
  ///
  /// @param firstIndex the index of the batch's first data shred
  /// @param lastIndex the index of its last data shred
  /// @param bytes a u64 count and the entries, as [org.vexor.solana.entry.EntryBatchReader] reads
  ///   them; valid until this method returns
  /// @param length the number of bytes, without padding
  void entries(long slot, int firstIndex, int lastIndex, byte[] bytes, int length);

  /// Called when the leader switches to another parent. The batches before data shred `beforeIndex`
  /// must be discarded, and no more of them follow. Later batches may repeat their transactions.
  void voided(long slot, int beforeIndex);

  /// Called when all batches were delivered. Those that were not voided make up the block.
  ///
  /// @param blockId the id in votes and certificates, if the block has one
  void finished(long slot, Optional<Hash> blockId);

  /// Called when the slot's batches must be discarded; no more follow.
  void abandoned(long slot);

  /// Called when a block is finalized, normally after [#finished].
  default void finalized(long slot, Hash blockId) {}

  /// Called with slots whose blocks are missing from the stream. A gap of the finalized chain is in
  /// order with [#finalized]; a block that the stream itself loses is reported at once.
  default void gap(ChainEntry.Gap gap) {}

  /// Called when validators chose another block for the slot, so that its batches must be
  /// discarded. All batches of the chosen block follow.
  default void replaced(long slot, Hash blockId) {
    abandoned(slot);
  }
}
