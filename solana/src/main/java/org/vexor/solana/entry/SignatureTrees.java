package org.vexor.solana.entry;

import java.util.Arrays;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.solana.vector.Sha256Batch;

/// Computes the [org.vexor.solana.entry.SignatureMixin] of several entries. An entry has few
/// signatures, so each level is hashed across all trees. The buffer grows to the most signatures
/// seen. Not thread-safe.
public final class SignatureTrees {
  private static final byte[] LEAF = {0};
  private static final byte[] NODE = {1};

  private final Sha256Batch sha256 = new Sha256Batch();

  /// The index of each tree's first node, followed by that of the unfinished tree.
  private final int[] starts;

  private byte[] nodes = new byte[64 * Hash.LENGTH];
  private int leaves;
  private int trees;

  public SignatureTrees(int maxTrees) {
    starts = new int[maxTrees + 1];
  }

  /// Discards all trees.
  public void clear() {
    sha256.flush();
    leaves = 0;
    trees = 0;
  }

  /// Adds every signature of a parsed transaction to the current tree.
  public void add(TransactionView transaction) {
    for (int i = 0; i < transaction.signatureCount(); i++) {
      add(transaction.bytes(), transaction.signatureOffset(i));
    }
  }

  /// Adds the 64-byte signature at `offset` to the current tree.
  public void add(byte[] bytes, int offset) {
    int leaf = appendLeaf();
    sha256.add(LEAF, bytes, offset, Signature.LENGTH, nodes, leaf);
  }

  /// Ends the current tree, and begins the next.
  public void endTree() {
    if (leaves == starts[trees]) {
      int root = appendLeaf();
      Arrays.fill(nodes, root, root + Hash.LENGTH, (byte) 0);
    }
    starts[++trees] = leaves;
  }

  private int appendLeaf() {
    if (leaves * Hash.LENGTH == nodes.length) {
      sha256.flush();
      nodes = Arrays.copyOf(nodes, 2 * nodes.length);
    }
    return leaves++ * Hash.LENGTH;
  }

  /// Computes the roots of the ended trees, once, and returns the array that holds them.
  public byte[] computeRoots() {
    int level = 0;
    do {
      sha256.flush();
    } while (addParents(level++));
    return nodes;
  }

  /// Returns the offset of a tree's root in the result of [#computeRoots].
  public int rootOffset(int tree) {
    return starts[tree] * Hash.LENGTH;
  }

  /// Replaces the nodes of `level` with their parents, and returns whether any tree has some.
  private boolean addParents(int level) {
    boolean isAdded = false;
    for (int tree = 0; tree < trees; tree++) {
      int first = rootOffset(tree);
      int last = (starts[tree + 1] - starts[tree] - 1) >> level;
      for (int left = 0; last > 0 && left <= last; left += 2) {
        int right = Math.min(left + 1, last);
        sha256.addPair(
            NODE,
            nodes,
            first + left * Hash.LENGTH,
            nodes,
            first + right * Hash.LENGTH,
            Hash.LENGTH,
            nodes,
            first + left / 2 * Hash.LENGTH);
        isAdded = true;
      }
    }
    return isAdded;
  }
}
