package org.vexor.runtime.cluster;

import java.util.OptionalLong;
import org.vexor.solana.Epochs;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;

/// The cluster's slot time and consensus protocol, as an RPC node reports them. One thread
/// refreshes; reads are thread-safe. A failed query is repeated at the next refresh.
public final class ConsensusParameters {
  private final ClusterRpc rpc;
  private final Epochs epochs;
  private long featureGatesEpoch = -1;
  private volatile OptionalLong slotMs = OptionalLong.empty();
  private volatile Consensus consensus = new Consensus.Unknown();

  ConsensusParameters(ClusterRpc rpc, Epochs epochs) {
    this.rpc = rpc;
    this.epochs = epochs;
  }

  /// Refreshes what is unknown or may have changed by the cluster's current slot.
  void refresh(long slot) {
    long epoch = epochs.epoch(slot);
    try {
      if (featureGatesEpoch != epoch) {
        slotMs = rpc.slotGates().slotMs(slot, epochs);
        featureGatesEpoch = epoch;
      }
    } catch (RpcException e) {
      // Not every RPC node serves accounts. Longer slots are then assumed, whose shred limits are
      // the most permissive.
    }
    try {
      if (!(consensus instanceof Consensus.Alpenglow)) {
        OptionalLong genesis = AlpenglowGenesis.fetch(rpc.client());
        consensus =
            genesis.isPresent()
                ? new Consensus.Alpenglow(genesis.getAsLong())
                : new Consensus.Tower();
      }
    } catch (RpcException e) {
      // The method is missing or the call failed: keep the previous value.
    }
  }

  /// The slot time in milliseconds; empty unless the cluster's feature gates determine it.
  public OptionalLong slotMs() {
    return slotMs;
  }

  /// The cluster's consensus protocol.
  public Consensus consensus() {
    return consensus;
  }
}
