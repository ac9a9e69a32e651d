package org.vexor.turbine.fec;

/// The outcome of offering a well-formed shred: kept, duplicate, or dropped for a reason. Each
/// shred has exactly one fate, so the counts sum to the number of shreds offered.
public enum ShredFate {
  /// The shred is new, and its slot is open.
  KEPT,
  /// The same position of the same FEC set was received before.
  DUPLICATE,
  /// The shred is a legacy shred, which has no Merkle root.
  LEGACY,
  /// Its Merkle root differs from the set's: the leader signed two sets with the same index.
  ROOT_CONFLICT,
  /// No longer returned: a set is identified by its root, whichever valid signature a shred has.
  SIGNATURE_CONFLICT,
  /// Its chained Merkle root differs from the set's.
  CHAINED_ROOT_CONFLICT,
  /// Its shred version differs from that of the set or slot.
  VERSION_CONFLICT,
  /// Its parent slot differs from that of the set or slot.
  PARENT_CONFLICT,
  /// Its shred counts or first coding index differ from the set's.
  GEOMETRY_CONFLICT,
  /// Its proof length, chained flag or resigned flag differs from the set's.
  LAYOUT_CONFLICT,
  /// Its index is outside its set, or belongs to another set.
  OUTSIDE_SET,
  /// Its set has more than 67 data or 67 coding shreds.
  SET_TOO_LARGE,
  /// Its set is [FecSet.State#DISCARDED].
  SET_DISCARDED,
  /// It declares a different last index for the slot, or lies beyond the last index.
  LAST_INDEX_CONFLICT,
  /// The slot is already finished.
  SLOT_FINISHED,
  /// The slot was abandoned.
  SLOT_ABANDONED,
  /// The limit on open slots is reached, and this slot is older than all of them.
  SLOT_TOO_OLD,
  /// Its index exceeds the maximum number of shreds per slot.
  SLOT_TOO_LARGE;

  /// Returns whether the shred was dropped, that is, neither kept nor a duplicate.
  public boolean isDropped() {
    return this != KEPT && this != DUPLICATE;
  }
}
