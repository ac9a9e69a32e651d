package org.vexor.turbine.repair;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.vexor.solana.Hash;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockAssembler;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.block.SetSummary;
import org.vexor.turbine.fec.FecSets.CodeRebuild;
import org.vexor.turbine.fec.FecSets.Geometry;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.merkle.BlockIdTree;
import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.merkle.MerkleTree;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// The stored data shreds of one slot, and the id of the block that they form. Not thread-safe.
final class StoredBlock {
  /// The memory limit for reassembling the block, which exceeds the size of the largest block.
  private static final long MAX_BYTES = 256L << 20;

  private final long slot;
  private final NavigableMap<Integer, byte[]> shreds = new TreeMap<>();
  private final ShredView view = new ShredView();
  private Optional<Identity> identity = Optional.empty();
  private boolean isIdentityComputed;
  private long bytes;

  /// The ID of a block under Alpenglow consensus, and the values from which it is computed.
  ///
  /// @param sets the number of FEC sets
  /// @param tree the Merkle tree whose root is `blockId`
  record Identity(Hash blockId, long parentSlot, Hash parentBlockId, int sets, MerkleTree tree) {}

  StoredBlock(long slot) {
    this.slot = slot;
  }

  /// Adds a data shred of this slot, unless its index is already present.
  void add(byte[] shred) {
    if (view.parse(shred, 0, shred.length) == ShredRefusal.NONE
        && view.isData()
        && shreds.putIfAbsent(view.index(), shred) == null) {
      bytes += shred.length;
    }
  }

  Optional<byte[]> shred(long index) {
    return index > Integer.MAX_VALUE || index < 0
        ? Optional.empty()
        : Optional.ofNullable(shreds.get((int) index));
  }

  Optional<byte[]> highest() {
    return shreds.isEmpty() ? Optional.empty() : Optional.of(shreds.lastEntry().getValue());
  }

  int highestIndex() {
    return shreds.isEmpty() ? -1 : shreds.lastKey();
  }

  /// Returns the parent slot that the shred headers state. There must be at least one shred.
  long parentSlot() {
    byte[] firstShred = shreds.firstEntry().getValue();
    ShredRefusal _ = view.parse(firstShred, 0, firstShred.length);
    return view.parentSlot();
  }

  long bytes() {
    return bytes;
  }

  /// Returns the block's identity, which is computed on the first call. Returns empty if shreds are
  /// missing, or if the block was made under the older Tower consensus.
  Optional<Identity> identity() {
    if (!isIdentityComputed) {
      isIdentityComputed = true;
      identity = assemble().flatMap(StoredBlock::identify);
    }
    return identity;
  }

  private Optional<BlockSummary> assemble() {
    List<BlockSummary> blocks = new ArrayList<>();
    BlockListener listener =
        new BlockListener() {
          @Override
          public void finished(BlockSummary block) {
            blocks.add(block);
          }

          @Override
          public void abandoned(BlockSummary partial, AbandonReason reason) {}
        };
    BlockAssembler assembler =
        new BlockAssembler(
            new AssemblerOptions(
                Geometry.LIVE,
                CodeRebuild.WITH_MISSING_DATA,
                1,
                MAX_BYTES,
                Long.MAX_VALUE,
                false,
                BlockChecks.NONE),
            System::nanoTime,
            listener,
            ShredSink.NONE);
    MerkleHasher hasher = new MerkleHasher();
    byte[] root = new byte[Hash.LENGTH];
    for (byte[] shred : shreds.values()) {
      if (view.parse(shred, 0, shred.length) == ShredRefusal.NONE && !view.isLegacy()) {
        hasher.root(view, root, 0);
        var _ = assembler.offer(view, root, 0);
      }
    }
    assembler.finish();
    return blocks.stream().filter(block -> block.slot() == slot && block.complete()).findFirst();
  }

  private static Optional<Identity> identify(BlockSummary block) {
    if (block.parentSlot().isEmpty() || block.parentBlockId().isEmpty()) {
      return Optional.empty();
    }
    long parentSlot = block.parentSlot().getAsLong();
    Hash parent = block.parentBlockId().get();
    BlockIdTree tree = new BlockIdTree(block.fecSets().size());
    for (SetSummary set : block.fecSets()) {
      tree.add(set.merkleRoot().bytes(), 0);
    }
    Hash id = tree.blockId(parentSlot, parent);
    return block
        .blockId()
        .filter(id::equals)
        .map(_ -> new Identity(id, parentSlot, parent, block.fecSets().size(), tree.tree()));
  }
}
