/// Creates signed shreds from entry batches. Use [BlockShredder] for Alpenglow and [Shredder] for
/// Tower clusters. Sources: Agave, `ledger/src/shredder.rs` and `ledger/src/shred/merkle.rs`;
/// Firedancer, `src/disco/shred/fd_shredder.c`.
///
/// ```
/// batch -> sets of 32 x 963 bytes (32 x 899 if resigned) -> Reed-Solomon 32:32 -> MerkleTree
///       -> leader signs the root -> 64 shreds -> ShredOutput
/// ```
///
/// Each set's root is the chained root of the next. Sets are padded with empty shreds. The output
/// is deterministic.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.turbine.shredder;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
