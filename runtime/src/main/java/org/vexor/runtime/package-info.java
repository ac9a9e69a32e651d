/// The node as a library: `vexor run` and Java programs start the same [VexorNode].
///
/// ```
/// NodeConfig ─▶ VexorNode ─▶ Services: cluster, ledger, finality, TVU, gossip, repair, retransmit, and yours
///                   │           └ Workers ─▶ Supervisor: threads, exceptions, stalls
///                   └ NodeEnvironment: clocks, randomness, packet engines, RPC
/// ```
///
/// It prints nothing, handles no signal and sets no system property.
@NullMarked
package org.vexor.runtime;

import org.jspecify.annotations.NullMarked;
