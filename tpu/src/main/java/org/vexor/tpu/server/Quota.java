package org.vexor.tpu.server;

import org.vexor.base.FixedWindow;

/// Limits how many streams (transactions) the server reads from one connection in each throttling
/// window of 100 ms. Confined to the connection's event loop.
final class Quota {
  /// The length of a throttling window, equal to Agave's `STREAM_THROTTLING_INTERVAL`.
  static final long WINDOW_NS = 100_000_000;

  private static final int WINDOWS_PER_SECOND = 10;

  private final StakedLoad stakedLoad;
  private final boolean staked;
  private final int unstakedPerWindow;
  private final double stakeFraction;
  private final FixedWindow window;

  /// Creates a quota whose first window starts at `nowNs`.
  ///
  /// @param stakeFraction the client's fraction of the total stake; 0 if it is unstaked
  Quota(StakedLoad stakedLoad, ServerLimits limits, double stakeFraction, long nowNs) {
    this.stakedLoad = stakedLoad;
    this.staked = stakeFraction > 0;
    this.stakeFraction = stakeFraction;
    this.unstakedPerWindow = Math.max(1, limits.rates().unstakedPerSecond() / WINDOWS_PER_SECOND);
    this.window = new FixedWindow(WINDOW_NS, nowNs);
  }

  /// Returns how many more streams the connection may read in this window. A staked client is
  /// unlimited unless the server is saturated, and then gets its stake-weighted share.
  int allowance(long nowNs) {
    int used = (int) window.used(nowNs);
    if (!staked) {
      return unstakedPerWindow - used;
    }
    return stakedLoad.isSaturated(nowNs)
        ? stakedLoad.share(stakeFraction, WINDOW_NS) - used
        : Integer.MAX_VALUE;
  }

  /// Counts one stream against this quota and, for a staked client, against the server's load.
  void recordStream() {
    window.add(1);
    if (staked) {
      stakedLoad.add(1);
    }
  }

  /// Returns the time until the next window.
  long timeToNextWindowNs(long nowNs) {
    return window.remainingNs(nowNs);
  }
}
