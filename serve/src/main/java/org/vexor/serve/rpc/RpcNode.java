package org.vexor.serve.rpc;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.OptionalLong;
import org.vexor.solana.Pubkey;

/// A cluster node, as an entry in the result of `getClusterNodes`.
///
/// @param clientId the name of the node's validator client, as Agave prints it
/// @param featureSet identifies the set of features that the node supports
public record RpcNode(
    Pubkey identity,
    Optional<InetSocketAddress> gossip,
    Optional<InetSocketAddress> tvu,
    Optional<InetSocketAddress> tpuQuic,
    Optional<InetSocketAddress> tpuVote,
    Optional<InetSocketAddress> rpc,
    Optional<String> version,
    int shredVersion,
    Optional<InetSocketAddress> tpuForwardsQuic,
    Optional<InetSocketAddress> serveRepair,
    Optional<InetSocketAddress> pubsub,
    Optional<String> clientId,
    OptionalLong featureSet) {
  /// Creates an entry in which `tpuForwardsQuic`, `serveRepair`, `pubsub`, `clientId` and
  /// `featureSet` are empty.
  public RpcNode(
      Pubkey identity,
      Optional<InetSocketAddress> gossip,
      Optional<InetSocketAddress> tvu,
      Optional<InetSocketAddress> tpuQuic,
      Optional<InetSocketAddress> tpuVote,
      Optional<InetSocketAddress> rpc,
      Optional<String> version,
      int shredVersion) {
    this(
        identity,
        gossip,
        tvu,
        tpuQuic,
        tpuVote,
        rpc,
        version,
        shredVersion,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        OptionalLong.empty());
  }
}
