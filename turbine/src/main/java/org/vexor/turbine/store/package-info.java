/// The ledger: an append-only store of shreds and of the finalized chain, from which the oldest
/// data is purged first.
///
/// [ShredStore] writes a ledger, [StoreRecorder] feeds it from other threads, and [StoreContent]
/// reads it. One process writes while any number read. The caller verifies shreds before it stores
/// them. The directory contains:
///
/// ```
/// segment-N.shreds   shred records with checksums; a full segment ends with an index of its slots
/// finalized*.log     the finalized chain
/// index/             optional: segment summaries, the checkpoint, repair requests
/// ```
///
/// Committed shreds survive a process crash. A partial record is truncated at the next start, and
/// readers see only intact records. The heap holds one summary per segment and one per 256
/// finalized blocks, rather than an entry per slot.
@NullMarked
package org.vexor.turbine.store;

import org.jspecify.annotations.NullMarked;
