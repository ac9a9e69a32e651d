package org.vexor.runtime;

import org.apiguardian.api.API;

/// How many threads the TVU uses beyond those of its threading mode.
///
/// @param receive the number of receive threads; on AF_XDP at most one per NIC queue
/// @param verify the number of verification threads; with several receive threads, 0 is treated as
///   1
@API(status = API.Status.STABLE)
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
