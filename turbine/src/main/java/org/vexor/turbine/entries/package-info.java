/// Emits each batch of entries as soon as its shreds are complete, before the block is.
///
/// ```
/// verifying thread                          listener's thread
/// shreds, blocks ─▶ EntryStream ─▶ ring ─▶ SlotBatches ─▶ EntryListener
/// ```
///
/// A slow listener never delays reception. Shreds that do not fit into the ring are read from the
/// ledger later, or reported as a gap. Memory is bounded in slots and in bytes.
///
/// Entry type: [EntryStream].
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.turbine.entries;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
