package org.vexor.turbine.block;

/// The result of verifying a block's PoH chain.
public enum PohResult {
  /// Every entry follows from its predecessor, and the first from the parent's last entry.
  VALID,
  /// An entry does not follow from its predecessor.
  INVALID,
  /// No error was found, but the parent's last hash is unknown, data is missing or malformed, or
  /// the check is disabled.
  UNKNOWN
}
