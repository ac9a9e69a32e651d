package org.vexor.turbine.merkle;

import static org.vexor.turbine.shred.ShredLayout.ROOT_BYTES;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.vexor.solana.Hash;

/// The Merkle tree whose root is an Alpenglow block's ID. Its leaves are the roots of the block's
/// FEC sets, followed by the parent. Reusable; not thread-safe.
///
/// Votes, certificates and repair identify a block by this ID. The ID of a Tower block is the root
/// of its last FEC set. Source: Agave, ledger/src/blockstore.rs.
public final class BlockIdTree {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  /// Parent slot, parent block id, number of sets.
  private static final int PARENT_BYTES = Long.BYTES + Hash.LENGTH + Integer.BYTES;

  private final MerkleHasher hasher = new MerkleHasher();
  private final MerkleTree tree;
  private int sets;

  /// @param maxSets the maximum number of FEC sets per block
  public BlockIdTree(int maxSets) {
    tree = new MerkleTree(hasher, maxSets + 1);
  }

  /// Begins a new block.
  public void clear() {
    sets = 0;
  }

  /// Appends the 32-byte root of the next FEC set.
  public void add(byte[] root, int offset) {
    System.arraycopy(root, offset, tree.bytes(), tree.leafAt(sets++), ROOT_BYTES);
  }

  /// Builds the tree and returns the block ID. Proofs are available until [#clear].
  ///
  /// @param parentSlot the parent slot, after any `UpdateParent`
  /// @throws IllegalArgumentException if there are no sets, or more than `maxSets`
  public Hash blockId(long parentSlot, Hash parentBlockId) {
    if (sets == 0) {
      throw new IllegalArgumentException("a block id needs at least one FEC set");
    }
    byte[] parent = parent(parentSlot, parentBlockId, sets);
    hasher.plain(parent, 0, PARENT_BYTES, tree.bytes(), tree.leafAt(sets));
    tree.build(sets + 1);
    return Hash.of(tree.bytes(), tree.rootAt());
  }

  /// Returns the preimage of the last leaf.
  static byte[] parent(long slot, Hash blockId, int sets) {
    byte[] parent = new byte[PARENT_BYTES];
    LONG.set(parent, 0, slot);
    blockId.copyTo(parent, Long.BYTES);
    INT.set(parent, Long.BYTES + Hash.LENGTH, sets);
    return parent;
  }

  /// Returns the tree, for proofs of a set's root or of the parent, which is the last leaf.
  public MerkleTree tree() {
    return tree;
  }
}
