/// Reads stakes files for the command line, with stricter rules than the library's. Not a public
/// API. The entry point is [org.vexor.solana.cluster.internal.StakesReader].
@NullMarked
package org.vexor.solana.cluster.internal;

import org.jspecify.annotations.NullMarked;
