package org.vexor.turbine.merkle;

import static org.vexor.turbine.shred.ShredLayout.ROOT_BYTES;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.vexor.solana.Hash;

/// The Merkle tree whose root is the ID of a block under Alpenglow consensus. Its leaves are the
/// Merkle roots of the block's FEC sets, followed by one leaf that identifies the parent block.
/// Reusable; not thread-safe.
///
/// Votes, certificates and repair identify a block by this ID. Under the older Tower consensus, the
/// ID is instead the root of the block's last FEC set. Source: Agave, ledger/src/blockstore.rs.
public final class BlockIdTree {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  /// The size of the data that is hashed into the last leaf: the parent's slot, the parent's block
  /// ID, and this block's number of FEC sets.
  private static final int PARENT_BYTES = Long.BYTES + Hash.LENGTH + Integer.BYTES;

  private final MerkleHasher hasher = new MerkleHasher();
  private final MerkleTree tree;
  private int sets;

  /// Creates a tree for blocks of at most `maxSets` FEC sets.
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
  /// @param parentSlot the parent slot, as changed by an `UpdateParent` marker if the block has one
  /// @throws IllegalArgumentException if there are no sets, or more than `maxSets`
  public Hash blockId(long parentSlot, Hash parentBlockId) {
    if (sets == 0) {
      throw new IllegalArgumentException("a block id needs at least one FEC set");
    }
    byte[] parent = parent(parentSlot, parentBlockId, sets);
    hasher.hashWithoutPrefix(parent, 0, PARENT_BYTES, tree.bytes(), tree.leafAt(sets));
    tree.build(sets + 1);
    return Hash.of(tree.bytes(), tree.rootAt());
  }

  /// Returns the bytes that are hashed into the last leaf.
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
