/// Support for the `send`, `transfer` and `vote send` commands, on top of the TPU library.
///
/// [ClusterLink] joins gossip and optionally receives blocks, and [GossipOnlySender] sends without
/// an RPC node.
@NullMarked
package org.vexor.node.sending;

import org.jspecify.annotations.NullMarked;
