/// Verifies the leader's signature on shreds. Start with [ShredVerifier].
///
/// ```
/// ShredView -> set cached with this signature? -- yes -> KnownNodes.accepts -> VERIFIED | OTHER_ROOT
///                       | no
///              Merkle root -> Ed25519 with the slot's leader -> VERIFIED | BAD_SIGNATURE, both cached
/// ```
///
/// Every shred is hashed, but each distinct (leader, root, signature) costs one Ed25519 check while
/// it is cached. The retransmitter signature is ignored.
@NullMarked
package org.vexor.turbine.verify;

import org.jspecify.annotations.NullMarked;
