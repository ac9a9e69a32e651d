package org.vexor.turbine.fec;

import org.apiguardian.api.API;

/// The outcome of offering a well-formed shred: kept, duplicate, or dropped for a reason. Each
/// shred has exactly one fate, so the counts sum to the number of shreds offered.
@API(status = API.Status.STABLE)
public enum ShredFate {
  /// The shred was accepted: it is new, and its slot is open.
  KEPT,
  /// The same position of the same FEC set was received before.
  DUPLICATE,
  /// The shred is a legacy shred, which has no Merkle root.
  LEGACY,
  /// The shred's Merkle root differs from that of its FEC set, which means that the leader signed
  /// two sets with the same index.
  ROOT_CONFLICT,
  /// No longer returned. Shreds with the same Merkle root belong to the same FEC set, even if they
  /// carry different valid signatures.
  SIGNATURE_CONFLICT,
  /// The shred's chained Merkle root differs from that of its FEC set.
  CHAINED_ROOT_CONFLICT,
  /// The shred version differs from that of the other shreds in the FEC set or slot.
  VERSION_CONFLICT,
  /// The shred's parent slot differs from that of the other shreds in the FEC set or slot.
  PARENT_CONFLICT,
  /// The coding shred's data count, coding count or first coding index contradicts its FEC set.
  GEOMETRY_CONFLICT,
  /// The shred's proof length, chained flag or resigned flag differs from that of its FEC set.
  LAYOUT_CONFLICT,
  /// The shred's index is outside its FEC set, or belongs to another set.
  OUTSIDE_SET,
  /// The shred's FEC set has more than 67 data or 67 coding shreds.
  SET_TOO_LARGE,
  /// The shred's FEC set is [FecSet.State#DISCARDED].
  SET_DISCARDED,
  /// The shred declares a different last index for the slot, or lies beyond the last index.
  LAST_INDEX_CONFLICT,
  /// The slot is already finished.
  SLOT_FINISHED,
  /// The slot was abandoned.
  SLOT_ABANDONED,
  /// The limit on open slots is reached, and this slot is older than all of them.
  SLOT_TOO_OLD,
  /// The shred's index exceeds the maximum number of shreds per slot.
  SLOT_TOO_LARGE;

  /// Returns whether the shred was dropped, that is, neither kept nor a duplicate.
  public boolean isDropped() {
    return this != KEPT && this != DUPLICATE;
  }
}
