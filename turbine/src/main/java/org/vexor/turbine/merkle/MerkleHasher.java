package org.vexor.turbine.merkle;

import static org.vexor.turbine.shred.ShredLayout.PROOF_ENTRY_BYTES;
import static org.vexor.turbine.shred.ShredLayout.ROOT_BYTES;
import static org.vexor.turbine.shred.ShredLayout.VARIANT_OFFSET;

import java.nio.charset.StandardCharsets;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.apiguardian.api.API;
import org.vexor.turbine.shred.ShredView;

/// Computes the leaf, node and root hashes of the Merkle tree over an FEC set's shreds. Each method
/// writes its hash to `out` at `outOffset`. Not thread-safe. Does not allocate.
@API(status = API.Status.INTERNAL)
public final class MerkleHasher {
  private static final byte[] LEAF_PREFIX =
      "\0SOLANA_MERKLE_SHREDS_LEAF".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] NODE_PREFIX =
      "\1SOLANA_MERKLE_SHREDS_NODE".getBytes(StandardCharsets.US_ASCII);

  // The JDK's own SHA-256 is an intrinsic, and is faster than the Corretto provider's.
  private static final String PROVIDER = "SUN";

  private final MessageDigest sha256;
  private final byte[] node =
      Arrays.copyOf(NODE_PREFIX, NODE_PREFIX.length + 2 * PROOF_ENTRY_BYTES);

  public MerkleHasher() {
    try {
      sha256 = MessageDigest.getInstance("SHA-256", PROVIDER);
    } catch (NoSuchAlgorithmException | java.security.NoSuchProviderException e) {
      throw new IllegalStateException(
          "SHA-256 of provider " + PROVIDER + " is not available in this JDK", e);
    }
  }

  /// Writes the 32-byte leaf hash of a Merkle shred. The hash covers the shred from its variant
  /// byte up to, but not including, its proof.
  public void leaf(ShredView shred, byte[] out, int outOffset) {
    leaf(
        shred.bytes(),
        shred.base() + VARIANT_OFFSET,
        shred.proofOffset() - VARIANT_OFFSET,
        out,
        outOffset);
  }

  /// Writes the 32-byte leaf hash of some bytes.
  public void leaf(byte[] content, int offset, int length, byte[] out, int outOffset) {
    sha256.update(LEAF_PREFIX, 0, LEAF_PREFIX.length);
    sha256.update(content, offset, length);
    digest(out, outOffset);
  }

  /// Writes the SHA-256 hash of some bytes, without a prefix.
  void hashWithoutPrefix(byte[] content, int offset, int length, byte[] out, int outOffset) {
    sha256.update(content, offset, length);
    digest(out, outOffset);
  }

  /// Writes the 32-byte parent of two nodes, using the first 20 bytes of each. `out` may overlap an
  /// input.
  public void node(
      byte[] left, int leftOffset, byte[] right, int rightOffset, byte[] out, int outOffset) {
    System.arraycopy(left, leftOffset, node, NODE_PREFIX.length, PROOF_ENTRY_BYTES);
    System.arraycopy(
        right, rightOffset, node, NODE_PREFIX.length + PROOF_ENTRY_BYTES, PROOF_ENTRY_BYTES);
    sha256.update(node, 0, node.length);
    digest(out, outOffset);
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

  private void digest(byte[] out, int outOffset) {
    try {
      sha256.digest(out, outOffset, ROOT_BYTES);
    } catch (DigestException e) {
      throw new IllegalArgumentException(
          "a 32-byte hash does not fit at offset "
              + outOffset
              + " of an array of length "
              + out.length,
          e);
    }
  }
}
