package org.vexor.turbine.entries;

import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.turbine.store.ChainEntry;

/// Hears of entries while their slot is still coming in, on the thread of the [EntryStream].
///
/// Of a slot of which entries were told, [#finished] or [#abandoned] is the last word, unless
/// [#replaced] follows, or the finalized chain skips a finished slot: that is then [#abandoned].
public interface EntryListener {
  /// The first data shred of a block arrived; also that of a block that replaces another.
  default void started(long slot, long parentSlot) {}

  /// A batch that holds no entries: a block marker, or bytes that cannot be parsed. An
  /// `UpdateParent` is followed by [#voided].
  default void marker(long slot, int firstIndex, int lastIndex, BlockComponent component) {}

  /// A batch of entries, each batch once. Batches that are whole come at once, so a later one may
  /// come before an earlier one, which the indexes tell.
  ///
  /// @param firstIndex the first data shred of the batch
  /// @param lastIndex the last one
  /// @param bytes from its start a u64 count and the entries, as
  ///   [org.vexor.solana.entry.EntryBatchReader] walks them; lent until this returns
  /// @param length how many bytes that are, without padding
  void entries(long slot, int firstIndex, int lastIndex, byte[] bytes, int length);

  /// The leader gave the block another parent: what was told of data shreds before `beforeIndex` is
  /// void, and no more of it comes. Its transactions may come again behind that.
  void voided(long slot, int beforeIndex);

  /// All entries were told, and those that are not void are the block.
  ///
  /// @param blockId the block's name in votes and certificates, if it has one
  void finished(long slot, Optional<Hash> blockId);

  /// Nothing more comes, and there may be no such block: what was told of the slot is void.
  void abandoned(long slot);

  /// A block is final, as who follows the votes says; mostly after [#finished].
  default void finalized(long slot, Hash blockId) {}

  /// Finalized blocks of these slots are missing from the stream. In order with [#finalized].
  default void gap(ChainEntry.Gap gap) {}

  /// Validators agreed on another block than came: what was told of the slot is void. The entries
  /// of that block come next, all of them, and then its end.
  default void replaced(long slot, Hash blockId) {
    abandoned(slot);
  }
}
