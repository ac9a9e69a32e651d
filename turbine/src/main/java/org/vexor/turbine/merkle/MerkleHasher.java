package org.vexor.turbine.merkle;

import static org.vexor.turbine.shred.ShredLayout.PROOF_ENTRY_BYTES;

import org.vexor.turbine.shred.ShredView;

/// Computes the leaf, node and root hashes of the Merkle tree over an FEC set's shreds. Each method
/// writes its hash to `out` at `outOffset`. Not thread-safe. Does not allocate.
public final class MerkleHasher {
  /// Empty between calls.
  final MerkleBatch batch = new MerkleBatch();

  public MerkleHasher() {}

  /// Writes the 32-byte leaf hash of a Merkle shred. The hash covers the shred from its variant
  /// byte up to, but not including, its proof.
  public void leaf(ShredView shred, byte[] out, int outOffset) {
    batch.addLeaf(shred, out, outOffset);
    batch.flush();
  }

  /// Writes the 32-byte leaf hash of some bytes.
  public void leaf(byte[] content, int offset, int length, byte[] out, int outOffset) {
    batch.addLeaf(content, offset, length, out, outOffset);
    batch.flush();
  }

  /// Writes the SHA-256 hash of some bytes, without a prefix.
  void hashWithoutPrefix(byte[] content, int offset, int length, byte[] out, int outOffset) {
    batch.addWithoutPrefix(content, offset, length, out, outOffset);
    batch.flush();
  }

  /// Writes the 32-byte parent of two nodes, using the first 20 bytes of each. `out` may overlap an
  /// input.
  public void node(
      byte[] left, int leftOffset, byte[] right, int rightOffset, byte[] out, int outOffset) {
    batch.addNode(left, leftOffset, right, rightOffset, out, outOffset);
    batch.flush();
  }

  /// Writes the 32-byte Merkle root that results from a shred's leaf hash and proof. The shred must
  /// have been parsed successfully, which ensures that the proof is long enough.
  public void root(ShredView shred, byte[] out, int outOffset) {
    leaf(shred, out, outOffset);
    climb(
        shred.leafIndex(),
        shred.bytes(),
        shred.base() + shred.proofOffset(),
        shred.proofEntries(),
        out,
        outOffset);
  }

  /// Replaces the node hash at `outOffset` in `out` with that of its ancestor `levels` levels up,
  /// taking the sibling of each level from `proof`.
  ///
  /// @param index the node's index within its level; an even index is a left child
  void climb(int index, byte[] proof, int proofOffset, int levels, byte[] out, int outOffset) {
    for (int level = 0; level < levels; level++) {
      int sibling = proofOffset + level * PROOF_ENTRY_BYTES;
      if ((index >> level & 1) == 0) {
        node(out, outOffset, proof, sibling, out, outOffset);
      } else {
        node(proof, sibling, out, outOffset, out, outOffset);
      }
    }
  }
}
