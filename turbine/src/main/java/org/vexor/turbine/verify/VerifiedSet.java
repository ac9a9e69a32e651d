package org.vexor.turbine.verify;

import static org.vexor.turbine.shred.ShredLayout.ROOT_BYTES;
import static org.vexor.turbine.shred.ShredLayout.SET_PROOF_ENTRIES;
import static org.vexor.turbine.shred.ShredLayout.SIGNATURE_BYTES;

import java.util.Arrays;
import org.vexor.turbine.merkle.KnownNodes;
import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.shred.ShredView;

/// A cache entry for an FEC set whose root signature has been, or is about to be, verified.
final class VerifiedSet {
  final KnownNodes nodes;

  /// Whether `nodes` is in use, which is so only for sets of 32 data and 32 coding shreds. For
  /// other sets the root is in `uncachedRoot`.
  boolean hasNodes;

  private final byte[] uncachedRoot = new byte[ROOT_BYTES];
  private final byte[] signature = new byte[SIGNATURE_BYTES];
  private long slot = -1;
  private int fecSetIndex;

  VerifiedSet(MerkleHasher hasher) {
    nodes = new KnownNodes(hasher);
  }

  /// Resets the entry to this shred's set, signature and root.
  void begin(ShredView shred, MerkleHasher hasher) {
    slot = shred.slot();
    fecSetIndex = shred.fecSetIndex();
    System.arraycopy(shred.bytes(), shred.base(), signature, 0, SIGNATURE_BYTES);
    hasNodes = shred.proofEntries() == SET_PROOF_ENTRIES;
    if (hasNodes) {
      nodes.begin(shred);
    } else {
      hasher.root(shred, uncachedRoot, 0);
    }
  }

  byte[] root() {
    return hasNodes ? nodes.root() : uncachedRoot;
  }

  /// Returns whether the shred has this set's slot, FEC set index and signature.
  boolean matches(ShredView shred) {
    int shredOffset = shred.base();
    return slot == shred.slot()
        && fecSetIndex == shred.fecSetIndex()
        && Arrays.equals(
            signature,
            0,
            SIGNATURE_BYTES,
            shred.bytes(),
            shredOffset,
            shredOffset + SIGNATURE_BYTES);
  }
}
