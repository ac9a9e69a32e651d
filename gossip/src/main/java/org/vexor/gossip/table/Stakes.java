package org.vexor.gossip.table;

import java.util.HashMap;
import java.util.Map;
import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;

/// The stake distribution by node identity. Immutable.
@API(status = API.Status.STABLE)
public final class Stakes {
  /// The empty distribution, used while stakes are unknown.
  public static final Stakes NONE = new Stakes(Map.of());

  public static final long LAMPORTS_PER_SOL = 1_000_000_000L;

  private static final int HIGHEST_BUCKET = 24;

  private final Map<Pubkey, Long> lamports;

  private Stakes(Map<Pubkey, Long> lamports) {
    this.lamports = lamports;
  }

  /// Creates a distribution from lamports by identity, ignoring entries that are not positive.
  public static Stakes of(Map<Pubkey, Long> lamports) {
    var staked = new HashMap<Pubkey, Long>();
    lamports.forEach(
        (identity, stake) -> {
          if (stake > 0) {
            staked.put(identity, stake);
          }
        });
    // Not Map.copyOf: it stores no hash codes, so a lookup would read each key that it probes.
    return staked.isEmpty() ? NONE : new Stakes(staked);
  }

  /// Returns the stake of `identity`, or 0.
  public long lamports(Pubkey identity) {
    return lamports.getOrDefault(identity, 0L);
  }

  /// Returns whether no identity is staked.
  public boolean isEmpty() {
    return lamports.isEmpty();
  }

  /// Returns the number of staked identities.
  public int stakedCount() {
    return lamports.size();
  }

  /// Returns the stake bucket: the bit length of the stake in whole SOL, capped at 24.
  public static int bucket(long lamports) {
    int bits = Long.SIZE - Long.numberOfLeadingZeros(lamports / LAMPORTS_PER_SOL);
    return Math.min(HIGHEST_BUCKET, bits);
  }
}
