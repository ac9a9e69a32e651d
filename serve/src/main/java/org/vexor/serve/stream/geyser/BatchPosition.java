package org.vexor.serve.stream.geyser;

import org.vexor.turbine.entries.StreamEvent;

/// The position of a batch of entries.
///
/// @param bankId identifies the version of the slot's block, since a block can be replaced or
///   change its parent
/// @param firstShred the index of the batch's first data shred
/// @param lastShred the index of the batch's last data shred, inclusive; for a piece, that of the
///   FEC set in which it ends
/// @param precedingEntries distinguishes the pieces of a batch
record BatchPosition(long slot, long bankId, int firstShred, int lastShred, int precedingEntries) {
  static BatchPosition of(StreamEvent.Batch batch) {
    return new BatchPosition(
        batch.slot(),
        batch.bankId(),
        batch.firstShred(),
        batch.lastShred(),
        batch.precedingEntries());
  }
}
