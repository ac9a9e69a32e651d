package org.vexor.solana.entry;

import org.vexor.solana.Hash;

/// Computes an entry's PoH mixin: the Merkle root of all its transactions' signatures (agave
/// merkle-tree/src/merkle_tree.rs).
///
/// A leaf is `sha256(0 ‖ signature)` and a node is `sha256(1 ‖ left ‖ right)`. An odd node is
/// paired with itself, and an empty tree is 32 zero bytes. The buffer grows to the largest entry
/// seen. Not thread-safe.
public final class SignatureMixin {
  private final SignatureTrees trees = new SignatureTrees(1);

  /// Discards all signatures.
  public void clear() {
    trees.clear();
  }

  /// Adds the 64-byte signature at `offset`.
  public void add(byte[] bytes, int offset) {
    trees.add(bytes, offset);
  }

  /// Writes the 32-byte root to `target` at `offset`, and resets.
  public void root(byte[] target, int offset) {
    trees.endTree();
    System.arraycopy(trees.computeRoots(), trees.rootOffset(0), target, offset, Hash.LENGTH);
    trees.clear();
  }
}
