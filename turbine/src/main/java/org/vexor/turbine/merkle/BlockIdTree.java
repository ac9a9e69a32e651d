package org.vexor.turbine.merkle;

import static org.vexor.turbine.shred.ShredLayout.ROOT_BYTES;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.vexor.solana.Hash;

/// The tree above the trees: its leaves are the roots of a block's FEC sets and, last, the parent;
/// its root is the id of an Alpenglow block. Reusable, one owner; the memory is taken at
/// construction.
///
/// Votes, certificates and repair by block name a block by this id. The id of a Tower block is the
/// root of its last set. Source: agave ledger/src/blockstore.rs.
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

  /// @param maxSets the most FEC sets a block may have
  public BlockIdTree(int maxSets) {
    tree = new MerkleTree(hasher, maxSets + 1);
  }

  /// Begins another block.
  public void clear() {
    sets = 0;
  }

  /// Takes the root of the next FEC set: 32 bytes at `offset`.
  public void add(byte[] root, int offset) {
    System.arraycopy(root, offset, tree.bytes(), tree.leafAt(sets++), ROOT_BYTES);
  }

  /// The id of the block of these sets; the tree holds its proofs until [#clear].
  ///
  /// @param parentSlot slot of the parent that counts, after an update of the parent the new one
  /// @throws IllegalArgumentException when there are no sets, or more than there is room for
  public Hash blockId(long parentSlot, Hash parentBlockId) {
    if (sets == 0) {
      throw new IllegalArgumentException("a block id needs at least one FEC set");
    }
    byte[] parent = parent(parentSlot, parentBlockId, sets);
    hasher.plain(parent, 0, PARENT_BYTES, tree.bytes(), tree.leafAt(sets));
    tree.build(sets + 1);
    return Hash.of(tree.bytes(), tree.rootAt());
  }

  /// What the last leaf is the hash of.
  static byte[] parent(long slot, Hash blockId, int sets) {
    byte[] parent = new byte[PARENT_BYTES];
    LONG.set(parent, 0, slot);
    blockId.copyTo(parent, Long.BYTES);
    INT.set(parent, Long.BYTES + Hash.LENGTH, sets);
    return parent;
  }

  /// The tree, for proofs of a set's root or, as the last leaf, of the parent.
  public MerkleTree tree() {
    return tree;
  }
}
