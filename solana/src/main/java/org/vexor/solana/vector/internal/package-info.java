/// SHA-256 in vector lanes ([Sha256Batch]), and the width of all vector code ([VectorWidth]). Not a
/// public API.
@NullMarked
package org.vexor.solana.vector.internal;

import org.jspecify.annotations.NullMarked;
