package org.vexor.base;

/// Counts usage in windows of a fixed length, as Agave's limits do. A window begins with the first
/// call of [#used] or [#tryAdd] after the previous window ended.
public final class FixedWindow {
  private final long lengthNs;
  private long startNs;
  private long used;

  public FixedWindow(long lengthNs, long nowNs) {
    this.lengthNs = lengthNs;
    startNs = nowNs;
  }

  /// The usage in the current window.
  public long used(long nowNs) {
    if (remainingNs(nowNs) == 0) {
      startNs = nowNs;
      used = 0;
    }
    return used;
  }

  /// Adds to the usage without checking whether the window has ended; call [#used] first.
  public void add(long amount) {
    used += amount;
  }

  /// Adds an amount unless the window would exceed `limit`.
  public boolean tryAdd(long amount, long limit, long nowNs) {
    boolean fits = used(nowNs) + amount <= limit;
    if (fits) {
      add(amount);
    }
    return fits;
  }

  /// The time until the window ends; 0 if it has.
  public long remainingNs(long nowNs) {
    return Math.max(0, startNs + lengthNs - nowNs);
  }
}
