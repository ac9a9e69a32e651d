package org.vexor.localnet.votes;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import org.agrona.concurrent.Agent;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Certificate;

/// The voters of all nodes. [#complete] is for any thread.
public interface Electors extends Agent {
  /// How nodes reach each other at a moment. Nodes have numbers from 0.
  interface Links {
    /// Whether what one node sends reaches another; of a node itself, whether it runs.
    boolean hears(int to, int from);

    /// Where a node believes another one to take votes.
    Optional<InetSocketAddress> address(int of, int by);

    /// Who else wants to hear what a node votes, and where: nodes that are no voters.
    Map<Pubkey, InetSocketAddress> listeners(int by);
  }

  /// Where a node takes votes; empty where they need no port.
  Optional<InetSocketAddress> address(int node);

  /// Follows what has changed between the nodes.
  void follow(Links links);

  /// Whether every voter has a connection to every other.
  default boolean isConnected() {
    return true;
  }

  /// Gives a node a certificate from a block footer. Thread-safe.
  default void certificate(int node, Certificate certificate) {}

  /// A node has a block, and its parent's name.
  void complete(int node, BlockRef block, BlockRef parent);
}
