package org.vexor.runtime.cluster;

import org.vexor.solana.Epochs;

/// The consensus of a cluster, as far as is known.
public sealed interface Consensus {
  /// Nobody has said so far.
  record Unknown() implements Consensus {}

  /// Votes are transactions, and gossip carries them.
  record Tower() implements Consensus {}

  /// Votes go from node to node by votor.
  ///
  /// @param since the last slot of Tower consensus, or a later one
  record Alpenglow(long since) implements Consensus {}

  /// Whether all slots of the epoch of `slot` are Alpenglow's: gossip has no votes then.
  default boolean isWholeEpoch(long slot, Epochs epochs) {
    return this instanceof Alpenglow(long since)
        && (since == 0 || epochs.epoch(since) < epochs.epoch(slot));
  }
}
