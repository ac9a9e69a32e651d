/// Holds only the deprecated [org.vexor.solana.crypto.lanes.EquationLanes], so that programs which
/// name it still link. Start with [org.vexor.solana.crypto.Ed25519Verifier] instead.
@NullMarked
package org.vexor.solana.crypto.lanes;

import org.jspecify.annotations.NullMarked;
