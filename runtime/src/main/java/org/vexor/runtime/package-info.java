/// The node as a library: `vexor run` and Java programs start the same [VexorNode].
///
/// ```
/// NodeConfig ─▶ VexorNode ─▶ Services: cluster, ledger, finality, TVU, gossip, repair, retransmit, and yours
///                   │           └ Workers ─▶ Supervisor: threads, exceptions, stalls
///                   └ NodeEnvironment: clocks, randomness, packet engines, RPC
/// ```
///
/// It prints nothing, handles no signal and sets no system property. The subpackages contain both
/// supported and internal types; see the `@API` status of each.
@NullMarked
package org.vexor.runtime;

import org.jspecify.annotations.NullMarked;
