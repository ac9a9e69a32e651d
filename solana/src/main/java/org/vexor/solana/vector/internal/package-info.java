/// SHA-256 in vector lanes ([Sha256Batch]), and the width of all vector code ([VectorWidth]). Not a
/// public API.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.solana.vector.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
