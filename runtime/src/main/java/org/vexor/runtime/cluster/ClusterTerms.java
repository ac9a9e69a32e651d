package org.vexor.runtime.cluster;

import java.util.OptionalLong;
import org.vexor.solana.Epochs;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;

/// By what slot time and which consensus a cluster goes, as a node of it says. One thread looks;
/// any thread reads. What could not be learnt is asked for again at the next look.
public final class ClusterTerms {
  private final ClusterRpc rpc;
  private final Epochs epochs;
  private long epochOfGates = -1;
  private volatile OptionalLong slotMs = OptionalLong.empty();
  private volatile Consensus consensus = new Consensus.Unknown();

  ClusterTerms(ClusterRpc rpc, Epochs epochs) {
    this.rpc = rpc;
    this.epochs = epochs;
  }

  /// @param slot where the cluster is
  void look(long slot) {
    long epoch = epochs.epoch(slot);
    try {
      if (epochOfGates != epoch) {
        slotMs = rpc.slotGates().slotMs(slot, epochs);
        epochOfGates = epoch;
      }
    } catch (RpcException e) {
      // Not every node tells accounts: longer slots are assumed, which refuses nothing.
    }
    try {
      if (!(consensus instanceof Consensus.Alpenglow)) {
        OptionalLong genesis = AlpenglowGenesis.told(rpc.client());
        consensus =
            genesis.isPresent()
                ? new Consensus.Alpenglow(genesis.getAsLong())
                : new Consensus.Tower();
      }
    } catch (RpcException e) {
      // Not known to the node, or no answer: it stays what it was.
    }
  }

  /// Milliseconds of a slot, where the cluster's features say so for certain.
  public OptionalLong slotMs() {
    return slotMs;
  }

  /// Which consensus the cluster has.
  public Consensus consensus() {
    return consensus;
  }
}
