package org.vexor.localnet;

/// Hears how a localnet goes, slot by slot in their order, on the thread that runs it.
public interface LocalnetListener {
  /// Every node has learned by gossip where every other is; the first slot begins.
  ///
  /// @param tookNs since gossip started
  void discovered(long tookNs);

  /// A slot is complete on every node, or will no longer be waited for.
  void slot(SlotReport report);

  /// A slot passed while its leader was late.
  ///
  /// @param lateNs by how much, in nanoseconds after the slot's start
  void skipped(long slot, int leader, long lateNs);

  /// The nodes voted to go on without a block of this slot. May follow a [#slot] report in which
  /// the block was not finalized.
  ///
  /// @param why in words for people
  default void passedOver(long slot, int leader, String why) {}

  /// Nothing becomes final any more; told again when that changes.
  ///
  /// @param forNs since the last final block; 0 when blocks become final again
  /// @param why in words for people
  default void standstill(long forNs, String why) {}
}
