package org.vexor.turbine.store;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.turbine.block.Deshredder;
import org.vexor.turbine.merkle.BlockIdTree;
import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.merkle.MerkleTree;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// A complete Alpenglow block, and the ID that its shreds yield.
///
/// @param shreds the data shreds, in index order
/// @param sets the number of FEC sets
/// @param tree the Merkle tree whose root is the block's ID
public record IdentifiedBlock(
    BlockRef block, BlockRef parent, List<byte[]> shreds, int sets, MerkleTree tree) {
  /// The data shreds that have one Merkle root.
  private static final class FecSet {
    final Hash root;
    final int firstIndex;
    final Hash chainedRoot;
    final NavigableMap<Integer, byte[]> shreds = new TreeMap<>();
    boolean endsSlot;

    FecSet(Hash root, ShredView shred) {
      this.root = root;
      firstIndex = shred.fecSetIndex();
      chainedRoot = Hash.of(shred.bytes(), shred.bodyEnd());
    }

    boolean isContiguous() {
      return shreds.firstKey() == firstIndex && shreds.lastKey() == firstIndex + shreds.size() - 1;
    }
  }

  private record SignedSet(int fecSetIndex, ByteBuffer signature) {}

  /// Returns the block with this ID if `shreds` contain all of it; see [#findAll].
  public static Optional<IdentifiedBlock> find(BlockRef block, Collection<byte[]> shreds) {
    return findAll(block.slot(), shreds).stream()
        .filter(each -> each.block.equals(block))
        .findAny();
  }

  /// Returns the data shreds of a block under Tower consensus, whose ID is the Merkle root of its
  /// last FEC set, if `shreds` contain all of it.
  public static Optional<List<byte[]>> findTower(BlockRef block, Collection<byte[]> shreds) {
    Map<Hash, FecSet> sets = groupByRoot(shreds, false);
    return Optional.ofNullable(sets.get(block.id()))
        .filter(last -> last.endsSlot)
        .flatMap(last -> chainEndingIn(last, sets))
        .map(IdentifiedBlock::dataShreds);
  }

  /// Returns the data shreds of the complete block whose last FEC set comes latest in `shreds`,
  /// under either consensus.
  public static Optional<List<byte[]>> lastComplete(List<byte[]> shreds) {
    Map<Hash, FecSet> sets = groupByRoot(shreds.reversed(), false);
    return sets.values().stream()
        .filter(set -> set.endsSlot)
        .flatMap(set -> chainEndingIn(set, sets).stream())
        .findFirst()
        .map(IdentifiedBlock::dataShreds);
  }

  private static List<byte[]> dataShreds(Collection<FecSet> sets) {
    return sets.stream().flatMap(set -> set.shreds.values().stream()).toList();
  }

  /// Returns the complete blocks among the verified shreds of a slot, which may include duplicates
  /// and parts of an equivocating leader's other blocks. Normally computes one Merkle root per FEC
  /// set, and so does not detect an altered shred; see [SignedRoots].
  public static List<IdentifiedBlock> findAll(long slot, Collection<byte[]> shreds) {
    Map<Hash, FecSet> sets = groupByRoot(shreds, false);
    List<IdentifiedBlock> blocks = new ArrayList<>();
    for (FecSet set : sets.values()) {
      if (set.endsSlot) {
        chainEndingIn(set, sets).flatMap(chain -> identify(slot, chain)).ifPresent(blocks::add);
      }
    }
    return blocks;
  }

  private static Map<Hash, FecSet> groupByRoot(Collection<byte[]> shreds, boolean hashesAll) {
    var view = new ShredView();
    var hasher = new MerkleHasher();
    byte[] root = new byte[ShredLayout.ROOT_BYTES];
    // A signature determines the root, but a leader can sign one root twice.
    Map<SignedSet, FecSet> bySignature = new HashMap<>();
    Map<Hash, FecSet> byRoot = new LinkedHashMap<>();
    for (byte[] shred : shreds) {
      if (view.parse(shred, 0, shred.length) == ShredRefusal.NONE
          && view.isData()
          && view.isChained()) {
        if (hashesAll) {
          bySignature.clear();
        }
        FecSet set =
            bySignature.computeIfAbsent(
                new SignedSet(view.fecSetIndex(), ByteBuffer.wrap(shred, 0, Signature.LENGTH)),
                _ -> {
                  hasher.root(view, root, 0);
                  return byRoot.computeIfAbsent(Hash.of(root), hash -> new FecSet(hash, view));
                });
        byte[] duplicate = set.shreds.putIfAbsent(view.index(), shred);
        if (!hashesAll && duplicate != null && !Arrays.equals(duplicate, shred)) {
          return groupByRoot(shreds, true); // one copy may be altered, and the other its repair
        }
        set.endsSlot |= view.isLastInSlot();
      }
    }
    return byRoot;
  }

  /// Follows the chained Merkle roots back to index 0. Returns empty if a shred is missing.
  private static Optional<Collection<FecSet>> chainEndingIn(FecSet last, Map<Hash, FecSet> sets) {
    var chain = new ArrayDeque<FecSet>();
    for (FecSet set = last; set != null && set.isContiguous(); set = predecessor(set, sets)) {
      chain.addFirst(set);
      if (set.firstIndex == 0) {
        return Optional.of(chain);
      }
    }
    return Optional.empty();
  }

  private static @Nullable FecSet predecessor(FecSet set, Map<Hash, FecSet> sets) {
    FecSet previous = sets.get(set.chainedRoot);
    return previous != null && previous.shreds.lastKey() == set.firstIndex - 1 ? previous : null;
  }

  private static Optional<IdentifiedBlock> identify(long slot, Collection<FecSet> sets) {
    List<byte[]> shreds = dataShreds(sets);
    return parent(slot, shreds)
        .map(
            parent -> {
              var tree = new BlockIdTree(sets.size());
              sets.forEach(set -> tree.add(set.root.bytes(), 0));
              var block = new BlockRef(slot, tree.blockId(parent.slot(), parent.id()));
              return new IdentifiedBlock(block, parent, shreds, sets.size(), tree.tree());
            });
  }

  /// Returns the parent in the last `Header` or `UpdateParent` marker; empty for a Tower block.
  private static Optional<BlockRef> parent(long slot, List<byte[]> shreds) {
    var batch = new Deshredder();
    Optional<BlockRef> parent = Optional.empty();
    for (byte[] shred : shreds) {
      // A marker is a batch whose entry count is zero.
      if (batch.add(shred, 0)
          && batch.length() >= Long.BYTES
          && ByteBuffer.wrap(batch.bytes()).getLong() == 0) {
        parent =
            switch (BlockComponent.readMarker(batch.bytes(), 0, batch.length())) {
              case BlockComponent.Header(long from, Hash id) when from >= 0 && from < slot ->
                  Optional.of(new BlockRef(from, id));
              case BlockComponent.UpdateParent(long from, Hash id) when from >= 0 && from < slot ->
                  Optional.of(new BlockRef(from, id));
              default -> parent;
            };
      }
    }
    return parent;
  }
}
