/// Holds only the deprecated [org.vexor.solana.crypto.lanes.EquationLanes], so that programs which
/// name it still link. Start with [org.vexor.solana.crypto.Ed25519Verifier] instead.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.solana.crypto.lanes;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
