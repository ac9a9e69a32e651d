/// Emits each batch of entries as soon as all its shreds have arrived, without waiting for the rest
/// of the block, and its first entries even earlier. Start with [EntryStream].
///
/// ```
/// shreds, blocks ─▶ EntryStream ─▶ BatchAssembler ─▶ LiveBlocks ─▶ StreamEvent
/// ```
///
/// The verifying thread runs this path while it has time, and otherwise queues its input for the
/// stream's thread; see [StreamLock].
///
/// A slow consumer never delays reception. Shreds that do not fit into the ring buffer are read
/// from the ledger later, or reported as a gap. Both the number of open slots and their memory are
/// bounded.
@NullMarked
package org.vexor.turbine.entries;

import org.jspecify.annotations.NullMarked;
