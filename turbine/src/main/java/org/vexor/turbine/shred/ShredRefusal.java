package org.vexor.turbine.shred;

import org.apiguardian.api.API;

/// The reason why a datagram is rejected as a shred. Each constant states whether it comes from the
/// parser, [ShredView], or from the filter, [ShredFilter#check]. The root is the latest finalized
/// slot.
@API(status = API.Status.STABLE)
public enum ShredRefusal {
  /// The shred is accepted.
  NONE,
  /// Parser: the datagram is shorter than its variant requires, or has no variant byte.
  TOO_SHORT,
  /// Parser: the variant byte is unknown.
  UNKNOWN_VARIANT,
  /// Parser: the slot does not fit in 63 bits.
  SLOT_OUT_OF_RANGE,
  /// Parser: the shred's Merkle leaf index is too large for the length of its proof.
  LEAF_OUT_OF_TREE,
  /// Parser: the index is below the FEC set index.
  INDEX_BEFORE_SET,
  /// Parser: the data shred's size field is smaller than its headers or exceeds its capacity.
  SIZE_OUT_OF_RANGE,
  /// Parser: the parent would precede slot 0. Filter: the distance to the parent slot is 0 in a
  /// slot other than 0, or is nonzero in slot 0.
  PARENT_OFFSET,
  /// Parser: LAST_IN_SLOT is set without DATA_COMPLETE.
  FLAGS,
  /// Parser: the FEC set has no data shreds, no coding shreds, or more than 256 in total. Filter:
  /// the set does not have 32 data and 32 coding shreds.
  GEOMETRY,
  /// Parser: a coding shred's position in its FEC set is not below the number of coding shreds, or
  /// exceeds the shred's index. Filter: the position differs from the index minus the FEC set
  /// index.
  POSITION,
  /// Filter: the shred version is that of another cluster, or from before a restart.
  WRONG_VERSION,
  /// Filter: the variant is a legacy one.
  LEGACY,
  /// Filter: the variant has no chained Merkle root.
  UNCHAINED,
  /// Filter: the proof does not have six entries.
  PROOF_LENGTH,
  /// Parser: an index does not fit in 31 bits. Filter: the index is not below the limit per slot.
  INDEX_OUT_OF_BOUNDS,
  /// Filter: the FEC set index is not a multiple of 32 within the limit, or the index is outside
  /// that set.
  FEC_SET_INDEX,
  /// Filter: the slot is not above the root. Slot 0 is accepted while it is the root.
  SLOT_TOO_OLD,
  /// Filter: the slot is too far ahead of the root.
  SLOT_TOO_FAR_AHEAD,
  /// Filter: the parent slot is below the root.
  PARENT_TOO_OLD,
  /// Filter: DATA_COMPLETE is set on a shred that is not the last of its set.
  DATA_COMPLETE_INSIDE_SET
}
