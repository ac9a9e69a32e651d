package org.vexor.runtime;

/// How many threads the TVU uses beyond those of its threading mode.
///
/// @param receive receive threads; on AF_XDP at most one per NIC queue
/// @param verify verification threads; 0 for none with one receive thread, else for one
public record TvuThreads(int receive, int verify) {
  /// No additional threads.
  public static final TvuThreads DEFAULT = new TvuThreads(1, 0);

  private static final int MAX = 64;

  /// @throws IllegalArgumentException when a count is out of range
  public TvuThreads {
    if (receive < 1 || receive > MAX) {
      throw new IllegalArgumentException(
          "--receive-threads " + receive + ": must be between 1 and " + MAX);
    }
    if (verify < 0 || verify > MAX) {
      throw new IllegalArgumentException(
          "--verify-threads " + verify + ": must be between 0 and " + MAX);
    }
  }
}
