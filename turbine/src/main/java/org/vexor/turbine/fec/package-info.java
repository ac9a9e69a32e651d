/// Collects the shreds of FEC sets and recovers the missing ones. Start with [FecSets].
///
/// ```
/// ShredView + root -> FecSets.offer -> copied into the set's slab | ShredFate
///                                         | enough shreds, and data is missing
///     SetRebuilder: Reed-Solomon -> headers -> MerkleTree -> root matches? -> proofs -> ShredSink
///                                                               | no
///                                                           DISCARDED
/// ```
///
/// A complete set holds all its data shreds exactly as the leader signed them. A recovered shred is
/// emitted only after the set's root has been verified. Nothing is allocated in the steady state.
@NullMarked
package org.vexor.turbine.fec;

import org.jspecify.annotations.NullMarked;
