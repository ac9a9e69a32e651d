package org.vexor.turbine.block;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.BlockComponent.Header;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.turbine.fec.FecSet;
import org.vexor.turbine.merkle.BlockIdTree;
import org.vexor.turbine.shred.ShredFilter;
import org.vexor.turbine.shred.ShredLayout;

/// Computes the block ID and the parent of an assembled slot. Reusable; not thread-safe.
final class BlockIdentity {
  private static final int MAX_SETS = ShredFilter.DEFAULT_INDEX_LIMIT / ShredLayout.SET_SHREDS;

  private final BlockIdTree tree = new BlockIdTree(MAX_SETS);

  /// The parent of a block.
  ///
  /// @param slot the parent's slot; empty if unknown
  /// @param blockId the parent's block ID; empty if the block does not state it
  record Parent(OptionalLong slot, Optional<Hash> blockId) {}

  /// Returns the parent that the block's last `Header` or `UpdateParent` marker names, or, without
  /// such a marker, the parent slot from the shred headers.
  Parent parent(SlotAssembler slot, List<FecSet> sets, List<BlockComponent> components) {
    for (BlockComponent component : components.reversed()) {
      if (component instanceof UpdateParent(long parent, Hash id) && isBefore(parent, slot)) {
        return new Parent(OptionalLong.of(parent), Optional.of(id));
      }
      if (component instanceof Header(long parent, Hash id) && isBefore(parent, slot)) {
        return new Parent(OptionalLong.of(parent), Optional.of(id));
      }
    }
    OptionalLong fromShreds =
        slot.parentOffset() < 0
            ? OptionalLong.empty()
            : OptionalLong.of(slot.slot() - slot.parentOffset());
    boolean isAlpenglow = components.stream().anyMatch(c -> !(c instanceof BlockComponent.Entries));
    return new Parent(fromShreds, isAlpenglow ? Optional.empty() : towerParentId(sets));
  }

  private static boolean isBefore(long parent, SlotAssembler slot) {
    return parent >= 0 && parent < slot.slot();
  }

  /// Returns the parent's block ID for a block made under Tower consensus, where that ID is the
  /// chained Merkle root in the block's first FEC set. Returns empty if there is no such root.
  private static Optional<Hash> towerParentId(List<FecSet> sets) {
    return sets.stream()
        .findFirst()
        .filter(first -> first.fecSetIndex() == 0 && first.isChained())
        .map(first -> Hash.of(first.chainedRoot()))
        .filter(root -> !root.equals(Hash.ZERO));
  }

  /// Returns the ID of a complete block, or empty for a block without an ID, such as one with
  /// unchained FEC sets.
  Optional<Hash> blockId(List<FecSet> sets, List<BlockComponent> components, Parent parent) {
    if (components.stream().allMatch(BlockComponent.Entries.class::isInstance)) {
      return Optional.of(sets.getLast())
          .filter(FecSet::isChained)
          .map(last -> Hash.of(last.root()));
    }
    if (parent.slot().isEmpty() || parent.blockId().isEmpty() || sets.size() > MAX_SETS) {
      return Optional.empty();
    }
    tree.clear();
    sets.forEach(set -> tree.add(set.root(), 0));
    return Optional.of(tree.blockId(parent.slot().getAsLong(), parent.blockId().get()));
  }
}
