/// The Turbine tree, which determines the nodes to which each node retransmits a shred. Start with
/// [TurbineTree]. Source: Agave, turbine/src/cluster_nodes.rs.
///
/// ```
/// leader ─▶ root ─▶ 200 nodes ─▶ up to 200 each ─▶ …
/// ```
///
/// Each shred seeds a stake-weighted shuffle of the nodes, so every node computes the same tree
/// independently. Nodes with more stake tend to be nearer the root. A node whose list of nodes
/// differs from that of the others sends some shreds to the wrong peers.
@NullMarked
package org.vexor.turbine.tree;

import org.jspecify.annotations.NullMarked;
