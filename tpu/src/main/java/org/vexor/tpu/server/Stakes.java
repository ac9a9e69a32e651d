package org.vexor.tpu.server;

import org.vexor.solana.Pubkey;

/// The stake distribution. A [TpuServer] queries it on its event loops for each new connection, so
/// it must not block.
public interface Stakes {
  /// The distribution in which no identity has stake.
  Stakes NONE =
      new Stakes() {
        @Override
        public long of(Pubkey identity) {
          return 0;
        }

        @Override
        public long total() {
          return 0;
        }
      };

  /// Returns the stake of an identity in lamports, or 0.
  long of(Pubkey identity);

  /// Returns the total stake in lamports.
  long total();
}
