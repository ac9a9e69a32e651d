package org.vexor.localnet;

import java.util.Map;
import java.util.Optional;
import org.agrona.concurrent.Agent;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.localnet.bank.Banks;
import org.vexor.packet.Endpoint;
import org.vexor.solana.certificate.RankMap;
import org.vexor.turbine.block.BlockSummary;

/// How the nodes agree: who makes the blocks and who votes. Opens the ports of votes when it is
/// made.
interface ConsensusDriver {
  /// Where a node takes votes, for gossip to tell.
  Map<SocketKey, Endpoint> sockets(int node);

  /// Begins to lead and to vote; once.
  ///
  /// @param banks the accounts; empty where transactions cost nothing
  Parts start(Validators validators, ShredRoutes routes, Optional<Banks> banks);

  /// The agents to drive. The caller closes the leaders.
  ///
  /// @param voters empty if they have their own threads
  record Parts(Leaders leaders, Optional<Agent> voters) {}

  /// Whether votes can be delivered between all validators.
  default boolean isConnected() {
    return true;
  }

  /// Closes the voters and their ports.
  void close();

  /// A node has a whole block. Any thread.
  void complete(int node, BlockSummary block);

  /// Follows what has changed between the nodes. One thread.
  void follow();

  /// In what order certificates name the voters; empty where there are none.
  Optional<RankMap> ranks();

  /// Why no block becomes final any more; empty while some do, or none ever will one by one.
  Optional<Standstill> standstill();

  /// Nothing becomes final.
  ///
  /// @param forNs since the last final block
  /// @param why in words for people
  record Standstill(long forNs, String why) {}

  /// By the rules of the options.
  static ConsensusDriver of(LocalnetContext context) {
    return switch (context.options().rules().consensus()) {
      case TOWER -> new TowerDriver(context);
      case ALPENGLOW -> new AlpenglowDriver(context);
    };
  }
}
