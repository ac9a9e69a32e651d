package org.vexor.tpu.server;

import java.util.Map;
import org.vexor.solana.Pubkey;

/// The stake distribution. A [TpuServer] queries it on its event loops for each new connection, so
/// it must not block.
public interface Stakes {
  /// The distribution in which no identity has stake.
  Stakes NONE = fixed(Map.of());

  /// Returns a distribution that never changes.
  static Stakes fixed(Map<Pubkey, Long> lamports) {
    Map<Pubkey, Long> stakes = Map.copyOf(lamports);
    long total = stakes.values().stream().mapToLong(Long::longValue).sum();
    return new Stakes() {
      @Override
      public long of(Pubkey identity) {
        return stakes.getOrDefault(identity, 0L);
      }

      @Override
      public long total() {
        return total;
      }
    };
  }

  /// Returns the stake of an identity in lamports, or 0.
  long of(Pubkey identity);

  /// Returns the total stake in lamports.
  long total();
}
