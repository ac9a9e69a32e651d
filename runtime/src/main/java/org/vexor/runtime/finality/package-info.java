/// The finalized chain, verified by the validators' certificates.
///
/// ```
/// complete blocks, footers ─▶ FinalityTracker ─▶ FinalizedChain ─▶ ChainListener: events, ledger, streams
/// votor's certificates ───────┘   ▲                   └─ ChainProgress ─▶ slot window, repair
/// RankSource ─────────────────────┘
/// ```
///
/// Invariants: from its start, the chain accounts for every slot once and in order, as a block, as
/// skipped or in a gap; a block is emitted only when it is complete and a certificate has been
/// verified for it or for a descendant. Entry type: [FinalityTracker].
@NullMarked
package org.vexor.runtime.finality;

import org.jspecify.annotations.NullMarked;
