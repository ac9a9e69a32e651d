package org.vexor.turbine.merkle;

import static org.vexor.turbine.shred.ShredLayout.PROOF_ENTRY_BYTES;
import static org.vexor.turbine.shred.ShredLayout.ROOT_BYTES;

/// A Merkle tree that holds all its nodes, for creating or recovering shreds. Write the leaves,
/// call [#build], and then read the root and the proofs. Reusable; not thread-safe. Allocates only
/// at construction.
public final class MerkleTree {
  private final MerkleHasher hasher;
  private final int maxLeaves;
  private final byte[] nodes;
  private int leaves;

  /// Creates a tree with space for `maxLeaves` leaves, which must be at least 1.
  public MerkleTree(MerkleHasher hasher, int maxLeaves) {
    this.hasher = hasher;
    this.maxLeaves = maxLeaves;
    this.nodes = new byte[nodeCount(maxLeaves) * ROOT_BYTES];
  }

  /// Returns the total number of nodes in a tree (Agave's `get_merkle_tree_size`).
  public static int nodeCount(int leaves) {
    int count = 0;
    for (int level = leaves; level > 0; level = level == 1 ? 0 : (level + 1) / 2) {
      count += level;
    }
    return count;
  }

  /// Returns the number of proof entries per leaf (Agave's `get_proof_size`).
  public static int proofEntries(int leaves) {
    return leaves <= 1 ? 0 : Integer.SIZE - Integer.numberOfLeadingZeros(leaves - 1);
  }

  /// Returns the node array. Write each 32-byte leaf hash at [#leafAt] before calling [#build].
  public byte[] bytes() {
    return nodes;
  }

  /// Returns the offset in [#bytes] of the leaf with this index.
  public int leafAt(int index) {
    return index * ROOT_BYTES;
  }

  /// Computes all levels above the first `leafCount` leaves.
  ///
  /// @throws IllegalArgumentException unless `leafCount` is between 1 and `maxLeaves`
  public void build(int leafCount) {
    build(leafCount, 0, leafCount);
  }

  /// Computes a part of the tree: the nodes whose last leaf is from `fromLeaf` to `toLeaf`,
  /// exclusive. The part before `fromLeaf` must have been built.
  public void build(int leafCount, int fromLeaf, int toLeaf) {
    if (leafCount < 1 || leafCount > maxLeaves) {
      throw new IllegalArgumentException(
          "Merkle leaf count " + leafCount + " is not between 1 and " + maxLeaves);
    }
    leaves = leafCount;
    int levelStart = 0;
    int level = 0;
    for (int width = leafCount; width > 1; width = (width + 1) / 2) {
      level++;
      int end = toLeaf == leafCount ? width : (toLeaf >> level) * 2;
      for (int i = (fromLeaf >> level) * 2; i < end; i += 2) {
        int left = (levelStart + i) * ROOT_BYTES;
        int right = (levelStart + Math.min(i + 1, width - 1)) * ROOT_BYTES;
        hasher.batch.addNode(
            nodes, left, nodes, right, nodes, (levelStart + width + i / 2) * ROOT_BYTES);
      }
      hasher.batch.flush();
      levelStart += width;
    }
  }

  /// Returns the offset of the 32-byte root in [#bytes].
  public int rootAt() {
    return (nodeCount(leaves) - 1) * ROOT_BYTES;
  }

  /// Writes the proof of a leaf: 20 bytes per level, lowest level first.
  public void writeProof(int leaf, byte[] out, int outOffset) {
    int index = leaf;
    int levelStart = 0;
    int entryOffset = outOffset;
    for (int width = leaves; width > 1; width = (width + 1) / 2) {
      int sibling = levelStart + Math.min(index ^ 1, width - 1);
      System.arraycopy(nodes, sibling * ROOT_BYTES, out, entryOffset, PROOF_ENTRY_BYTES);
      entryOffset += PROOF_ENTRY_BYTES;
      index >>= 1;
      levelStart += width;
    }
  }
}
