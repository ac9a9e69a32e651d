package org.vexor.localnet;

/// The consensus protocol of a localnet.
public enum Consensus {
  /// Tower BFT, used by the public clusters until 2026: 64 ticks per block, and votes as
  /// transactions.
  TOWER,

  /// Alpenglow: blocks with a header, one tick and a certificate footer, votes sent directly
  /// between nodes, and finality within a slot.
  ALPENGLOW
}
