package org.vexor.turbine.merkle;

import static org.vexor.turbine.shred.ShredLayout.PROOF_ENTRY_BYTES;
import static org.vexor.turbine.shred.ShredLayout.ROOT_BYTES;
import static org.vexor.turbine.shred.ShredLayout.SET_PROOF_ENTRIES;

import java.util.Arrays;
import org.vexor.turbine.shred.ShredView;

/// A cache of the verified Merkle nodes of one FEC set with 32 data and 32 coding shreds, which
/// shortens the verification of the set's later shreds.
///
/// Verifying a shred verifies the nodes on its path to the root, and their siblings. The next shred
/// is hashed only up to the first cached node, and the rest of its proof is compared with the
/// cache. That is as strict as hashing to the root, because the siblings on the path above a cached
/// node are cached too.
///
/// Nodes are stored in heap order: 1 is the root, and the children of n are 2n and 2n+1. Reusable;
/// not thread-safe.
public final class KnownNodes {
  private static final int LEAVES = 1 << SET_PROOF_ENTRIES;

  private final MerkleHasher hasher;
  private final byte[] nodes = new byte[2 * LEAVES * PROOF_ENTRY_BYTES];
  private final byte[] path = new byte[MerkleBatch.PATH_BYTES];
  private final byte[] root = new byte[ROOT_BYTES];

  /// A bit mask of the leaves whose paths are cached.
  private long leaves;

  public KnownNodes(MerkleHasher hasher) {
    this.hasher = hasher;
  }

  /// Clears the cache, computes the Merkle root from this shred, and caches the shred's nodes. The
  /// caller must verify the root's signature, and must not use the cache if that fails.
  public void begin(ShredView shred) {
    leaves = 0;
    hashPath(shred, 0, SET_PROOF_ENTRIES);
    System.arraycopy(path, SET_PROOF_ENTRIES * ROOT_BYTES, root, 0, ROOT_BYTES);
    cachePath(shred, SET_PROOF_ENTRIES);
  }

  /// Returns the 32-byte root, which must not be modified.
  public byte[] root() {
    return root;
  }

  /// Returns a bit mask of the leaves of the shreds passed to [#begin], or accepted since.
  public long leaves() {
    return leaves;
  }

  /// Copies the 32-byte leaf hash of the shred last passed to [#begin] or [#accepts].
  public void copyLeaf(byte[] target) {
    System.arraycopy(path, 0, target, 0, ROOT_BYTES);
  }

  /// Returns whether the shred hashes to [#root()], and caches its nodes if so. The shred's proof
  /// must have six entries.
  public boolean accepts(ShredView shred) {
    return accepts(shred, path, 0);
  }

  /// Like [#accepts(ShredView)], for a shred whose lowest `hashedLevels` nodes are in `hashedPath`.
  public boolean accepts(ShredView shred, byte[] hashedPath, int hashedLevels) {
    int position = LEAVES + shred.leafIndex();
    int level = MerkleBatch.verifiedLevel(shred.leafIndex(), leaves);
    System.arraycopy(hashedPath, 0, path, 0, hashedLevels * ROOT_BYTES);
    hashPath(shred, hashedLevels, level);
    boolean matches =
        level == SET_PROOF_ENTRIES
            ? Arrays.equals(path, level * ROOT_BYTES, path.length, root, 0, ROOT_BYTES)
            : nodeMatchesCache(position >> level, path, level * ROOT_BYTES)
                && proofMatchesCache(position, level, shred);
    if (matches) {
      cachePath(shred, level);
    }
    return matches;
  }

  /// Stores the hashes of the levels from `first` to `last` in `path`. The leaf is level 0.
  private void hashPath(ShredView shred, int first, int last) {
    for (int level = first; level <= last; level++) {
      if (level == 0) {
        hasher.batch.addLeaf(shred, path, 0);
      } else {
        hasher.batch.addParent(shred, level - 1, path);
      }
      hasher.batch.flush();
    }
  }

  private void cachePath(ShredView shred, int levels) {
    leaves |= 1L << shred.leafIndex();
    int position = LEAVES + shred.leafIndex();
    int proofOffset = shred.base() + shred.proofOffset();
    for (int level = 0; level < levels; level++) {
      cache(position >> level, path, level * ROOT_BYTES);
      cache((position >> level) ^ 1, shred.bytes(), proofOffset + level * PROOF_ENTRY_BYTES);
    }
  }

  private boolean proofMatchesCache(int position, int firstLevel, ShredView shred) {
    int proofOffset = shred.base() + shred.proofOffset();
    for (int level = firstLevel; level < SET_PROOF_ENTRIES; level++) {
      if (!nodeMatchesCache(
          (position >> level) ^ 1, shred.bytes(), proofOffset + level * PROOF_ENTRY_BYTES)) {
        return false;
      }
    }
    return true;
  }

  private boolean nodeMatchesCache(int node, byte[] bytes, int offset) {
    int cacheOffset = node * PROOF_ENTRY_BYTES;
    return Arrays.equals(
        nodes,
        cacheOffset,
        cacheOffset + PROOF_ENTRY_BYTES,
        bytes,
        offset,
        offset + PROOF_ENTRY_BYTES);
  }

  private void cache(int node, byte[] bytes, int offset) {
    System.arraycopy(bytes, offset, nodes, node * PROOF_ENTRY_BYTES, PROOF_ENTRY_BYTES);
  }
}
