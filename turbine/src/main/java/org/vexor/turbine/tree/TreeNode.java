package org.vexor.turbine.tree;

import java.util.Optional;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;

/// A node of the Turbine tree.
///
/// @param stake its identity's stake in the shred's epoch, in lamports
/// @param tvu its TVU address, if gossip has one
public record TreeNode(Pubkey identity, long stake, Optional<Endpoint> tvu) {
  TreeNode withoutAddress() {
    return new TreeNode(identity, stake, Optional.empty());
  }
}
