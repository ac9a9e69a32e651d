package org.vexor.solana.entry;

import org.apiguardian.api.API;

/// The reason why an entry batch is invalid.
@API(status = API.Status.STABLE)
public enum EntryRefusal {
  /// Valid.
  NONE,
  /// The data ends before the batch does.
  TRUNCATED,
  /// The entry count or a transaction count exceeds what the remaining bytes can hold.
  COUNT_BEYOND_BYTES,
  /// A transaction is malformed.
  TRANSACTION,
  /// A block marker of a version other than 1.
  MARKER_VERSION,
  /// A block marker's payload is malformed.
  MARKER_PAYLOAD
}
