package org.vexor.turbine.repair;

import java.util.List;
import org.vexor.solana.certificate.BlockRef;

/// Everything that a receiver lacks at one moment. Each plan replaces the previous one, so requests
/// are never stale.
///
/// @param urgent needs of live slots, and discovery; requested first, with spare shreds
/// @param backlog needs of older slots, oldest first
/// @param blocks finalized blocks to fetch whole, by their ids
/// @param recentSlot a slot that a healthy peer is likely to have
public record RepairPlan(
    List<Need> urgent, List<Need> backlog, List<BlockRef> blocks, long recentSlot) {
  static final RepairPlan EMPTY = new RepairPlan(List.of(), List.of(), List.of(), 0);

  /// A request for any `count` of up to 32 consecutive data shreds.
  ///
  /// @param absent bit i is set if shred `index + i` is missing
  /// @param orLater whether to request the slot's highest shred from `index` on
  public record Need(long slot, int index, int absent, int count, boolean orLater) {}

  /// Copies the lists.
  public RepairPlan {
    urgent = List.copyOf(urgent);
    backlog = List.copyOf(backlog);
    blocks = List.copyOf(blocks);
  }

  boolean isEmpty() {
    return urgent.isEmpty() && backlog.isEmpty() && blocks.isEmpty();
  }
}
