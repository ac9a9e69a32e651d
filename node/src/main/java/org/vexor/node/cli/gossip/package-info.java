/// The commands that use only gossip: `vexor spy` ([SpyCommand]) lists a cluster's nodes, and
/// `vexor gossip serve` ([GossipServeCommand]) runs an entrypoint.
///
/// Both print on the main thread, while the gossip service runs on a separate thread.
@NullMarked
package org.vexor.node.cli.gossip;

import org.jspecify.annotations.NullMarked;
