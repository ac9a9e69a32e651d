/// Proof-of-history code that the modules share. Not a public API.
@NullMarked
package org.vexor.solana.entry.internal;

import org.jspecify.annotations.NullMarked;
