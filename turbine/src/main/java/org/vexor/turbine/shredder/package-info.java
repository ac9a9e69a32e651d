/// Creates signed shreds from entry batches. Use [BlockShredder] for clusters with Alpenglow
/// consensus, and [Shredder] for those with Tower consensus. Sources: Agave,
/// `ledger/src/shredder.rs` and `ledger/src/shred/merkle.rs`; Firedancer,
/// `src/disco/shred/fd_shredder.c`.
///
/// A batch is split into FEC sets of 32 data shreds. Each holds 963 bytes of the batch, or 899 if
/// it has space for a retransmitter signature, and a set that is not full is padded with empty
/// shreds. Reed-Solomon coding adds 32 coding shreds. The leader signs the Merkle root of the 64
/// shreds, which then go to a [ShredOutput].
///
/// The shreds of each set also carry the Merkle root of the previous set. The output is
/// deterministic.
@NullMarked
package org.vexor.turbine.shredder;

import org.jspecify.annotations.NullMarked;
