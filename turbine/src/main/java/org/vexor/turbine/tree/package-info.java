/// The Turbine tree, which determines the nodes to which each node retransmits a shred. Start with
/// [TurbineTree].
///
/// ```
/// leader ─▶ root ─▶ 200 nodes ─▶ up to 200 each ─▶ …
/// ```
///
/// Each shred seeds a stake-weighted shuffle of the nodes, so every node computes the same tree
/// independently, and higher stakes tend to be nearer the root. A node with a different node list
/// sends some shreds to the wrong peers. Source: Agave, turbine/src/cluster_nodes.rs.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.turbine.tree;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
