package org.vexor.localnet;

import java.util.Map;
import java.util.Optional;
import org.agrona.concurrent.Agent;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.localnet.bank.Banks;
import org.vexor.packet.Endpoint;
import org.vexor.solana.certificate.RankMap;
import org.vexor.turbine.block.BlockSummary;

/// Provides block production and voting for one consensus protocol. Its vote ports are opened on
/// construction.
interface ConsensusDriver {
  /// Returns the vote sockets that a node advertises in gossip.
  Map<SocketKey, Endpoint> sockets(int node);

  /// Creates the block producers and voters. Call it once.
  ///
  /// @param banks the account state; empty if transactions are not executed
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

  /// Reports that a node has received a complete block. Thread-safe.
  void onBlockComplete(int node, BlockSummary block);

  /// Applies changes in faults and gossip to the vote connections. Not thread-safe.
  void updateConnections();

  /// Returns the ranked validator set; empty with Tower.
  Optional<RankMap> ranks();

  /// Returns the current finality stall, if any. Always empty with Tower.
  Optional<Standstill> standstill();

  /// A finality stall.
  ///
  /// @param forNs the time since the last finalized block
  /// @param reason the likely cause, for display
  record Standstill(long forNs, String reason) {}

  /// Creates the driver for the configured protocol.
  static ConsensusDriver of(LocalnetContext context) {
    return switch (context.options().rules().consensus()) {
      case TOWER -> new TowerDriver(context);
      case ALPENGLOW -> new AlpenglowDriver(context);
    };
  }
}
