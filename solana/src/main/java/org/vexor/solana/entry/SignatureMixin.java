package org.vexor.solana.entry;

import java.security.DigestException;
import java.security.MessageDigest;
import java.util.Arrays;
import org.apiguardian.api.API;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.TransactionView;

/// Computes an entry's PoH mixin: the Merkle root of all its transactions' signatures (agave
/// merkle-tree/src/merkle_tree.rs).
///
/// A leaf is `sha256(0 ‖ signature)` and a node is `sha256(1 ‖ left ‖ right)`. An odd node is
/// paired with itself, and an empty tree is 32 zero bytes. The buffer grows to the largest entry
/// seen. Not thread-safe.
@API(status = API.Status.MAINTAINED)
public final class SignatureMixin {
  private static final byte LEAF = 0;
  private static final byte NODE = 1;

  private final MessageDigest sha256 = Poh.sha256();
  private byte[] nodes =
      new byte[64 * Hash.LENGTH]; // leaders usually put at most 64 transactions in an entry
  private int leaves;

  /// Discards all signatures.
  public void clear() {
    leaves = 0;
  }

  /// Adds every signature of a parsed transaction.
  public void add(TransactionView transaction) {
    for (int i = 0; i < transaction.signatureCount(); i++) {
      add(transaction.bytes(), transaction.signatureOffset(i));
    }
  }

  /// Adds the 64-byte signature at `offset`.
  public void add(byte[] bytes, int offset) {
    if ((leaves + 1) * Hash.LENGTH > nodes.length) {
      nodes = Arrays.copyOf(nodes, 2 * nodes.length);
    }
    sha256.update(LEAF);
    sha256.update(bytes, offset, Signature.LENGTH);
    digestTo(leaves++);
  }

  /// Writes the 32-byte root to `target` at `offset`, and resets.
  public void root(byte[] target, int offset) {
    if (leaves == 0) {
      Arrays.fill(target, offset, offset + Hash.LENGTH, (byte) 0);
      return;
    }
    int width = leaves;
    while (width > 1) {
      for (int left = 0; left < width; left += 2) {
        int right = Math.min(left + 1, width - 1);
        sha256.update(NODE);
        sha256.update(nodes, left * Hash.LENGTH, Hash.LENGTH);
        sha256.update(nodes, right * Hash.LENGTH, Hash.LENGTH);
        digestTo(left / 2); // in place: this slot has already been read
      }
      width = (width + 1) / 2;
    }
    System.arraycopy(nodes, 0, target, offset, Hash.LENGTH);
    leaves = 0;
  }

  private void digestTo(int node) {
    try {
      sha256.digest(nodes, node * Hash.LENGTH, Hash.LENGTH);
    } catch (DigestException e) {
      throw new IllegalStateException("unexpected SHA-256 digest length", e);
    }
  }
}
