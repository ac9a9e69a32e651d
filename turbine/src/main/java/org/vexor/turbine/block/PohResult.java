package org.vexor.turbine.block;

import org.apiguardian.api.API;

/// The result of verifying a block's proof-of-history (PoH) hash chain.
@API(status = API.Status.STABLE)
public enum PohResult {
  /// The hash of every entry follows from the preceding entry, and that of the first entry from the
  /// parent block's last entry.
  VALID,
  /// The hash of an entry does not follow from the preceding entry, or an Alpenglow block breaks
  /// the rules for hash counts and ticks.
  INVALID,
  /// No error was found, but the parent's last hash is unknown, data is missing or malformed, or
  /// the check is disabled.
  UNKNOWN
}
