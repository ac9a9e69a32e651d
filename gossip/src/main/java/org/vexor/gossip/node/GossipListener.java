package org.vexor.gossip.node;

import org.apiguardian.api.API;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.CrdsData;
import org.vexor.solana.Pubkey;

/// Receives the values that a node stores, after signature verification and admission. Called on
/// the node's thread, so it must not block.
@API(status = API.Status.STABLE)
public interface GossipListener {
  /// Ignores all events.
  GossipListener NONE = new GossipListener() {};

  /// Called when a contact info is added or updated.
  default void contact(ContactInfo contact) {}

  /// Called when a contact info expires or is evicted.
  default void contactLost(Pubkey identity) {}

  /// Called when a vote is stored.
  default void vote(CrdsData.Vote vote) {}

  /// Called when a node's list of completed slots is stored.
  default void epochSlots(CrdsData.EpochSlots slots) {}

  /// Called when the lowest slot of a node's ledger is stored.
  default void lowestSlot(CrdsData.LowestSlot slot) {}

  /// Called when a node's snapshot hashes are stored.
  default void snapshotHashes(CrdsData.SnapshotHashes hashes) {}

  /// Called with a reassembled duplicate shred proof. See [DuplicateProof] for what has been
  /// verified.
  default void duplicateShreds(DuplicateProof proof) {}

  /// Called when a newer instance is running with this node's identity. One of the two must stop.
  default void duplicateInstance(ContactInfo other) {}
}
