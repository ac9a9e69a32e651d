package org.vexor.turbine.tree;

import java.util.Optional;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;

/// A node of the Turbine tree.
///
/// @param stake the node's stake in the epoch of the shred being sent, in lamports
/// @param tvu the address at which the node receives shreds (TVU), if it advertises one in gossip
public record TreeNode(Pubkey identity, long stake, Optional<Endpoint> tvu) {
  TreeNode withoutAddress() {
    return new TreeNode(identity, stake, Optional.empty());
  }
}
