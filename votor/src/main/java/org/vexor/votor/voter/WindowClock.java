package org.vexor.votor.voter;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Tracks the block timeouts of leader windows. A window's timers start when its parent is ready.
final class WindowClock {
  /// Allowance for a block's propagation, in addition to the slot duration.
  private static final long PATIENCE_NS = 400_000_000;

  /// Growth of the allowance per window during a standstill.
  private static final double GROWTH = 1.05;

  private static final long MOST_PATIENCE_NS = 3_600_000_000_000L;

  private final TreeMap<Long, Window> windows = new TreeMap<>();

  private static final class Window {
    private final long lastSlot;
    private final long slotNs;
    private long nextSlot;
    private long nextNs;

    private Window(long firstSlot, long lastSlot, long slotNs, long nextNs) {
      this.nextSlot = firstSlot;
      this.lastSlot = lastSlot;
      this.slotNs = slotNs;
      this.nextNs = nextNs;
    }
  }

  /// Starts a window's timers, unless they are already running.
  ///
  /// @param stalledWindows the number of windows since the last finalized block during a
  ///   standstill, otherwise 0
  void start(long firstSlot, long slotNs, long windowsInVain, long nowNs) {
    double patience = PATIENCE_NS * Math.pow(GROWTH, (double) windowsInVain);
    long endNs = nowNs + slotNs + (long) Math.min(patience, MOST_PATIENCE_NS);
    windows.computeIfAbsent(
        firstSlot, first -> new Window(first, Windows.lastSlot(first), slotNs, endNs));
  }

  /// Returns the slots whose timeouts have expired since the last call.
  List<Long> expire(long nowNs) {
    List<Long> late = new ArrayList<>();
    for (Window window : windows.values()) {
      while (window.nextSlot <= window.lastSlot && nowNs - window.nextNs >= 0) {
        late.add(window.nextSlot++);
        window.nextNs += window.slotNs;
      }
    }
    windows.values().removeIf(window -> window.nextSlot > window.lastSlot);
    return late;
  }

  void forgetBefore(long slot) {
    windows.values().removeIf(window -> window.lastSlot < slot);
  }
}
