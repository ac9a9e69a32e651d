package org.vexor.runtime.cluster;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Hash;
import org.vexor.solana.rpc.RpcClients;
import org.vexor.solana.rpc.RpcUrl;

/// How to reach a cluster.
///
/// @param rpc in order of preference; may be empty
/// @param genesis the genesis hash that RPC nodes must report
/// @param gossipBind the configured gossip address
@API(status = API.Status.STABLE)
public record ClusterConfig(
    Entrypoints entrypoints,
    List<RpcUrl> rpc,
    Optional<Hash> genesis,
    Optional<Endpoint> gossipBind) {
  /// Leaves 8001 and Firedancer's transaction port 9001 to a validator on the same host.
  public static final int DEFAULT_GOSSIP_PORT = 9002;

  private static final Duration RPC_TIMEOUT = Duration.ofSeconds(10);

  public ClusterConfig {
    rpc = List.copyOf(rpc);
  }

  /// Fills in from a preset what was not set explicitly.
  public ClusterConfig withDefaults(PublicCluster preset) {
    return new ClusterConfig(
        entrypoints.isEmpty() ? preset.entrypoints() : entrypoints,
        rpc.isEmpty() ? RpcUrl.parseAll(List.of(preset.moniker())) : rpc,
        Optional.of(genesis.orElseGet(preset::genesis)),
        gossipBind);
  }

  /// The gossip bind address. Unless it is configured, it is the TVU's IP address with
  /// [#DEFAULT_GOSSIP_PORT], or with an ephemeral port if the TVU is on loopback or on an ephemeral
  /// port.
  public Endpoint gossip(Endpoint tvu) {
    boolean isEphemeral = tvu.port() == 0 || tvu.address().isLoopbackAddress();
    return gossipBind.orElse(tvu.withPort(isEphemeral ? 0 : DEFAULT_GOSSIP_PORT));
  }

  /// A new client factory; a node creates one, so that its clients share rate limits.
  ///
  /// @throws IllegalArgumentException if there is no RPC URL
  public RpcClients rpcClients(InstantSource clock) {
    return new RpcClients(rpc, RPC_TIMEOUT, genesis, clock);
  }
}
