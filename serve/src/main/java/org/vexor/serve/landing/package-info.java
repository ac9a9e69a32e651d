/// Support for the `send`, `transfer` and `vote send` commands, on top of the TPU library.
///
/// [ClusterLink] joins gossip and optionally receives blocks, [Broadcast] sends without an RPC
/// node, and [LandingReport] prints the outcomes.
@NullMarked
package org.vexor.serve.landing;

import org.jspecify.annotations.NullMarked;
