package org.vexor.serve.stream.geyser;

import org.vexor.serve.stream.history.StreamEvent;

/// The position of a batch of entries.
///
/// @param bankId identifies the version of the slot's block, since a block can be replaced or
///   change its parent
/// @param firstShred the index of the batch's first data shred
/// @param lastShred the index of the batch's last data shred, inclusive
record BatchPosition(long slot, long bankId, int firstShred, int lastShred) {
  static BatchPosition of(StreamEvent.Batch batch) {
    return new BatchPosition(batch.slot(), batch.bankId(), batch.firstShred(), batch.lastShred());
  }
}
