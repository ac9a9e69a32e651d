package org.vexor.runtime.table;

/// The result of resolving the address lookup tables of a transaction.
public enum Resolution {
  /// All accounts are known.
  RESOLVED,

  /// An unknown table is being fetched.
  PENDING,

  /// Some accounts are unknown, and waiting will not help: the RPC node lacks their table at the
  /// transaction's slot, or there is no RPC node.
  ABSENT
}
