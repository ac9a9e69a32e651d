package org.vexor.turbine.merkle;

import static org.vexor.turbine.shred.ShredLayout.PROOF_ENTRY_BYTES;
import static org.vexor.turbine.shred.ShredLayout.ROOT_BYTES;

import org.vexor.solana.Hash;

/// Verifies Merkle proofs against an Alpenglow block ID. Not thread-safe.
///
/// A proof has 20 bytes per level of the [BlockIdTree], lowest level first. Any other length is
/// invalid.
public final class BlockIdProof {
  private final MerkleHasher hasher = new MerkleHasher();
  private final byte[] node = new byte[ROOT_BYTES];

  /// Returns whether the proof shows that the block `blockId` has this parent and `sets` FEC sets.
  public boolean isParent(
      Hash blockId, long parentSlot, Hash parentBlockId, int sets, byte[] proof) {
    byte[] parent = BlockIdTree.parent(parentSlot, parentBlockId, sets);
    hasher.hashWithoutPrefix(parent, 0, parent.length, node, 0);
    return verify(blockId, sets, sets, proof);
  }

  /// Returns whether the proof shows that an FEC set of the block `blockId` has this Merkle root.
  ///
  /// @param set the zero-based position of the set among the block's FEC sets
  /// @param sets the block's number of FEC sets, as verified by [#isParent]
  /// @param root the set's Merkle root, of which only the first 20 bytes are checked
  public boolean isSet(Hash blockId, int set, int sets, byte[] root, byte[] proof) {
    System.arraycopy(root, 0, node, 0, PROOF_ENTRY_BYTES);
    return verify(blockId, set, sets, proof);
  }

  private boolean verify(Hash blockId, int leaf, int sets, byte[] proof) {
    int levels = MerkleTree.proofEntries(sets + 1);
    if (sets < 1 || proof.length != levels * PROOF_ENTRY_BYTES) {
      return false;
    }
    hasher.climb(leaf, proof, 0, levels, node, 0);
    return blockId.matches(node, 0);
  }
}
