package org.vexor.localnet.votes;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import org.agrona.concurrent.Agent;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Certificate;

/// The Alpenglow voters of all nodes. [#complete] is thread-safe.
public interface Voters extends Agent {
  /// The current connectivity between nodes, by node index.
  interface Links {
    /// Returns whether packets from one node reach another. For the same node, returns whether it
    /// is running.
    boolean hears(int to, int from);

    /// Returns the vote address of node `of`, according to the gossip of node `by`.
    Optional<InetSocketAddress> address(int of, int by);

    /// Returns the external, non-voting nodes to which node `by` also sends its votes.
    Map<Pubkey, InetSocketAddress> listeners(int by);
  }

  /// Returns a node's vote address; empty if votes are exchanged in memory.
  Optional<InetSocketAddress> address(int node);

  /// Applies a change in connectivity.
  void follow(Links links);

  /// Whether every voter has a connection to every other.
  default boolean isConnected() {
    return true;
  }

  /// Gives a node a certificate from a block footer. Thread-safe.
  default void certificate(int node, Certificate certificate) {}

  /// Reports that a node has received a complete block.
  void complete(int node, BlockRef block, BlockRef parent);
}
