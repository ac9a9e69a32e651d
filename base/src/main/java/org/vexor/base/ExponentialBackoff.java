package org.vexor.base;

/// Delays that double up to a maximum, in any one unit.
public final class ExponentialBackoff {
  private ExponentialBackoff() {}

  /// Returns `first` doubled `doublings` times, but at most `max`.
  public static long delay(long first, long max, int doublings) {
    int shift = Math.clamp(doublings, 0, Long.SIZE - 2);
    return first > max >> shift ? max : first << shift;
  }

  /// The delay that follows `previous`.
  public static long next(long previous, long max) {
    return delay(previous, max, 1);
  }
}
