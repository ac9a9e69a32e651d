/// The ledger: an append-only store of shreds and of the finalized chain, purged oldest first.
///
/// ```
/// any thread: StoreRecorder.accept -> ring -> its agent -> ShredStore.append, commit
///
/// segment-N.shreds   records with checksums; a sealed segment ends with the index of its slots
/// finalized*.log     the finalized chain
/// index/             optional: segment summaries, the checkpoint, repair requests
///
/// any thread, any process: StoreContent
/// ```
///
/// Committed shreds survive the death of the process. A partial record is cut off at the next
/// start, and readers see only intact records. The heap holds a summary per segment and per 256
/// finalized blocks, never an entry per slot. One process writes while any number read.
///
/// Entry point: [ShredStore]. The caller verifies shreds before it stores them.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.turbine.store;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
