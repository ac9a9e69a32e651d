package org.vexor.gossip.node;

import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.CrdsData;
import org.vexor.solana.Pubkey;

/// Receives the values that a node stores, after signature verification and admission. Called on
/// the node's thread, so it must not block.
public interface GossipListener {
  /// Ignores all events.
  GossipListener NONE = new GossipListener() {};

  /// Called when a contact info is added or updated.
  default void contact(ContactInfo contact) {}

  /// Called when a contact info expires or is evicted.
  default void contactLost(Pubkey identity) {}

  default void vote(CrdsData.Vote vote) {}

  default void epochSlots(CrdsData.EpochSlots slots) {}

  default void lowestSlot(CrdsData.LowestSlot slot) {}

  default void snapshotHashes(CrdsData.SnapshotHashes hashes) {}

  /// Called with a reassembled duplicate shred proof. See [DuplicateProof] for what has been
  /// verified.
  default void duplicateShreds(DuplicateProof proof) {}

  /// Called when a newer instance is running with this node's identity. One of the two must stop.
  default void duplicateInstance(ContactInfo other) {}
}
