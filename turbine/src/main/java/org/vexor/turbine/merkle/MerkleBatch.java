package org.vexor.turbine.merkle;

import static org.vexor.turbine.shred.ShredLayout.PROOF_ENTRY_BYTES;
import static org.vexor.turbine.shred.ShredLayout.ROOT_BYTES;
import static org.vexor.turbine.shred.ShredLayout.SET_PROOF_ENTRIES;
import static org.vexor.turbine.shred.ShredLayout.VARIANT_OFFSET;

import java.nio.charset.StandardCharsets;
import org.vexor.solana.vector.Sha256Batch;
import org.vexor.turbine.shred.ShredView;

/// Hashes independent leaves and nodes of the shreds' Merkle trees together. Each 32-byte hash is
/// written by the next [#flush] at the latest, and may overwrite its input. Not thread-safe.
///
/// A *path* holds the hashes from a shred's leaf, at level 0, up to the root of a set of 64 shreds.
public final class MerkleBatch {
  public static final int PATH_BYTES = (SET_PROOF_ENTRIES + 1) * ROOT_BYTES;

  private static final byte[] LEAF_PREFIX =
      "\0SOLANA_MERKLE_SHREDS_LEAF".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] NODE_PREFIX =
      "\1SOLANA_MERKLE_SHREDS_NODE".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] NO_PREFIX = {};

  private final Sha256Batch sha256 = new Sha256Batch();

  /// Returns the lowest level at which the path of `leaf` has a node that the proof of one of the
  /// `verifiedLeaves` has verified, or the level of the root if there is none.
  ///
  /// @param verifiedLeaves a bit mask
  public static int verifiedLevel(int leaf, long verifiedLeaves) {
    for (int level = 0; level < SET_PROOF_ENTRIES; level++) {
      // A proof verifies both children of each of its leaf's ancestors.
      int leavesOfParent = 2 << level;
      if (verifiedLeaves >>> (leaf & -leavesOfParent) << (Long.SIZE - leavesOfParent) != 0) {
        return level;
      }
    }
    return SET_PROOF_ENTRIES;
  }

  /// Adds the leaf of a Merkle shred, which covers it from its variant byte up to its proof.
  public void addLeaf(ShredView shred, byte[] out, int outOffset) {
    int length = shred.proofOffset() - VARIANT_OFFSET;
    addLeaf(shred.bytes(), shred.base() + VARIANT_OFFSET, length, out, outOffset);
  }

  public void addLeaf(byte[] content, int offset, int length, byte[] out, int outOffset) {
    sha256.add(LEAF_PREFIX, content, offset, length, out, outOffset);
  }

  /// Adds the plain SHA-256 hash of some bytes.
  public void addWithoutPrefix(byte[] content, int offset, int length, byte[] out, int outOffset) {
    sha256.add(NO_PREFIX, content, offset, length, out, outOffset);
  }

  /// Adds the parent of two nodes, using the first 20 bytes of each.
  public void addNode(
      byte[] left, int leftOffset, byte[] right, int rightOffset, byte[] out, int outOffset) {
    sha256.addPair(
        NODE_PREFIX, left, leftOffset, right, rightOffset, PROOF_ENTRY_BYTES, out, outOffset);
  }

  /// Adds the node above `level` on a shred's path.
  public void addParent(ShredView shred, int level, byte[] path) {
    int node = level * ROOT_BYTES;
    int sibling = shred.base() + shred.proofOffset() + level * PROOF_ENTRY_BYTES;
    if ((shred.leafIndex() >> level & 1) == 0) {
      addNode(path, node, shred.bytes(), sibling, path, node + ROOT_BYTES);
    } else {
      addNode(shred.bytes(), sibling, path, node, path, node + ROOT_BYTES);
    }
  }

  public void flush() {
    sha256.flush();
  }
}
