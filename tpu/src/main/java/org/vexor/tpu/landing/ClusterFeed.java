package org.vexor.tpu.landing;

import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.tpu.leader.LeaderContacts;

/// Supplies a transaction sender with leader addresses, slots and blocks from a source other than
/// RPC, such as gossip and turbine. Thread-safe, except for [#start] and [#close].
public interface ClusterFeed extends AutoCloseable {
  /// Starts receiving from the cluster.
  ///
  /// @param leaders the leader schedule for verifying shreds
  /// @throws org.vexor.packet.PortException if a port cannot be bound
  void start(SlotKeys leaders);

  /// Sets the listener of complete blocks. Earlier blocks are discarded.
  void onBlock(CompleteBlocks listener);

  /// Returns the source of leader addresses. Its lookups return empty until [#start] is called.
  LeaderContacts contacts();

  /// Whether this feed receives blocks.
  boolean receivesBlocks();

  /// Returns the highest slot for which a shred has been verified, or a negative value if none has.
  long newestSlot();

  @Override
  void close();

  /// A leader schedule lookup.
  @FunctionalInterface
  interface SlotKeys {
    /// Writes the 32-byte public key of the slot's leader to the start of `keyBuffer`.
    ///
    /// @return false if the leader is unknown; the contents of `keyBuffer` are then undefined
    boolean leader(long slot, byte[] keyBuffer);

    /// Adapts `schedule` to a lookup that returns the key.
    static LongFunction<Optional<Pubkey>> asFunction(SlotKeys schedule) {
      return slot -> {
        byte[] key = new byte[Pubkey.LENGTH];
        return schedule.leader(slot, key) ? Optional.of(Pubkey.of(key)) : Optional.empty();
      };
    }
  }

  /// Receives complete blocks, on the thread that reassembles them from shreds.
  @FunctionalInterface
  interface CompleteBlocks {
    /// Called for each complete block, on any fork. A sender counts these blocks, and detects
    /// dropped forks from them.
    ///
    /// @param blockhash the block's last entry hash; empty if it has no entries
    /// @param signatures the first signature of each transaction, in order
    void complete(long slot, long parentSlot, Optional<Hash> blockhash, List<Signature> signatures);
  }
}
