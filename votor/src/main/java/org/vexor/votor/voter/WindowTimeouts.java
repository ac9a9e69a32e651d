package org.vexor.votor.voter;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Tracks the deadline for the block of each slot in a leader window. The deadlines of a window are
/// one slot duration apart, and are set when the window has a valid parent block.
final class WindowTimeouts {
  /// The time allowed for a block's propagation, in addition to the slot duration.
  private static final long BASE_TIMEOUT_NS = 400_000_000;

  /// The factor by which [#BASE_TIMEOUT_NS] grows with each window during a standstill, a period in
  /// which no blocks are finalized.
  private static final double GROWTH_FACTOR = 1.05;

  private static final long MAX_TIMEOUT_NS = 3_600_000_000_000L;

  private final TreeMap<Long, Window> windows = new TreeMap<>();

  private static final class Window {
    private final long lastSlot;
    private final long slotNs;
    private long nextSlot;
    private long nextDeadlineNs;

    private Window(long firstSlot, long lastSlot, long slotNs, long nextDeadlineNs) {
      this.nextSlot = firstSlot;
      this.lastSlot = lastSlot;
      this.slotNs = slotNs;
      this.nextDeadlineNs = nextDeadlineNs;
    }
  }

  /// Sets the deadlines of the window that begins at `firstSlot`, unless they are already set.
  ///
  /// @param stalledWindows during a standstill, the number of windows since the last finalized
  ///   block; otherwise 0
  void start(long firstSlot, long slotNs, long stalledWindows, long nowNs) {
    double timeoutNs = BASE_TIMEOUT_NS * Math.pow(GROWTH_FACTOR, (double) stalledWindows);
    long firstDeadlineNs = nowNs + slotNs + (long) Math.min(timeoutNs, MAX_TIMEOUT_NS);
    windows.computeIfAbsent(
        firstSlot, first -> new Window(first, Windows.lastSlot(first), slotNs, firstDeadlineNs));
  }

  /// Returns the slots whose timeouts have expired since the last call.
  List<Long> expire(long nowNs) {
    List<Long> expired = new ArrayList<>();
    for (Window window : windows.values()) {
      while (window.nextSlot <= window.lastSlot && nowNs - window.nextDeadlineNs >= 0) {
        expired.add(window.nextSlot++);
        window.nextDeadlineNs += window.slotNs;
      }
    }
    windows.values().removeIf(window -> window.nextSlot > window.lastSlot);
    return expired;
  }

  void forgetBefore(long slot) {
    windows.values().removeIf(window -> window.lastSlot < slot);
  }
}
