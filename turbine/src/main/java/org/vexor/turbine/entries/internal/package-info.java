/// Reads the finalized chain and its blocks from the ledger, for every consumer in a node. Start
/// with [ChainReader]. Not a public API.
@NullMarked
package org.vexor.turbine.entries.internal;

import org.jspecify.annotations.NullMarked;
