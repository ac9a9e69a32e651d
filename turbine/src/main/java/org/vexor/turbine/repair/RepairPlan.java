package org.vexor.turbine.repair;

import java.util.List;
import org.vexor.solana.certificate.BlockRef;

/// A snapshot of the shreds and blocks that a receiver is missing. Each plan replaces the previous
/// one, so that shreds that have arrived in the meantime are not requested.
///
/// @param urgent the shreds missing from current slots, and probes for slots of which nothing has
///   arrived. They are requested first, with one extra shred each to cover packet loss
/// @param backlog the shreds missing from older slots, oldest first
/// @param blocks finalized blocks to fetch completely, by their IDs
/// @param recentSlot a slot that a healthy peer is likely to have, for requests whose only purpose
///   is to trigger the ping handshake
/// @param requiredSlots the requested slots that lie in a hole of the finalized chain, or hold the
///   parent of a complete block. Any other slot may have no complete block on any peer
public record RepairPlan(
    List<Need> urgent,
    List<Need> backlog,
    List<BlockRef> blocks,
    long recentSlot,
    List<Long> requiredSlots) {
  static final RepairPlan EMPTY = new RepairPlan(List.of(), List.of(), List.of(), 0, List.of());

  /// The missing shreds among up to 32 consecutive data shreds of a slot.
  ///
  /// @param index the index of the first shred of the range
  /// @param absent a bit mask in which bit i is set if shred `index + i` is missing
  /// @param count how many of the missing shreds are needed; it does not matter which ones
  /// @param orLater if true, request the slot's highest shred, provided that its index is at least
  ///   `index`
  public record Need(long slot, int index, int absent, int count, boolean orLater) {}

  /// Copies the lists.
  public RepairPlan {
    urgent = List.copyOf(urgent);
    backlog = List.copyOf(backlog);
    blocks = List.copyOf(blocks);
    requiredSlots = List.copyOf(requiredSlots);
  }

  boolean isEmpty() {
    return urgent.isEmpty() && backlog.isEmpty() && blocks.isEmpty();
  }
}
