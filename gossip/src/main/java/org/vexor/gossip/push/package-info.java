/// The push protocol. [org.vexor.gossip.push.ActiveSet] chooses the peers to push to, and
/// [org.vexor.gossip.push.ReceivedCache] chooses the redundant senders to prune.
///
/// A node's own values are never pruned, at least two senders remain for each origin, and all state
/// is bounded. Not thread-safe. See docs/wire-formats.md §11 for the rules.
@NullMarked
package org.vexor.gossip.push;

import org.jspecify.annotations.NullMarked;
