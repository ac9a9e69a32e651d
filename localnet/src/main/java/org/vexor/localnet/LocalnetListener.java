package org.vexor.localnet;

/// Receives a localnet's progress in slot order, on the thread that calls [Localnet#run].
public interface LocalnetListener {
  /// Called when all nodes have discovered each other and the first slot begins.
  ///
  /// @param tookNs the duration of discovery
  void discovered(long tookNs);

  /// Called when a slot is complete on every node, or has timed out.
  void slot(SlotReport report);

  /// Called when a slot ended before its leader could start it.
  ///
  /// @param lateNs the delay since the start of the slot
  void skipped(long slot, int leader, long lateNs);

  /// Called when the cluster has voted to skip a slot. May follow a [#slot] report in which the
  /// block was not finalized.
  ///
  /// @param reason the likely cause, for display
  default void passedOver(long slot, int leader, String reason) {}

  /// Called when finality stalls, and again when it resumes.
  ///
  /// @param forNs the time since the last finalized block, or 0 on resuming
  /// @param reason the likely cause, for display
  default void standstill(long forNs, String reason) {}
}
