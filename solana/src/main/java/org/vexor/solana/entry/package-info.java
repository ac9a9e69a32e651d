/// Entries, block markers and proof of history. Start with [EntryBatchReader] and [PohVerifier] for
/// reading, or [EntryChain] and [EntryBatches] for producing.
///
/// A batch is the payload of the data shreds up to a data-complete flag. It holds a count and that
/// many entries, or a count of 0 and a [BlockComponent] marker, followed by zero padding.
///
/// Readers stay within their range and never throw on malformed input. Readers and hashers are not
/// thread-safe; the records are immutable.
@NullMarked
package org.vexor.solana.entry;

import org.jspecify.annotations.NullMarked;
