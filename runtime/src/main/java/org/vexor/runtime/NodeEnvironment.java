package org.vexor.runtime;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.apiguardian.api.API;
import org.vexor.base.DiskThreads;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.cluster.Entrypoints;
import org.vexor.runtime.cluster.ProxyUsage;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.crypto.SignatureVerifier;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcClients;

/// Everything that a node takes from its host. Replace parts of it to route a node through a proxy,
/// to inject faults, or to simulate it.
@API(status = API.Status.STABLE)
public interface NodeEnvironment {
  /// The host's clocks and sockets.
  NodeEnvironment SYSTEM = new NodeEnvironment() {};

  default long nanoTime() {
    return System.nanoTime();
  }

  default long currentTimeMillis() {
    return System.currentTimeMillis();
  }

  /// A new generator, for one thread.
  default RandomGenerator random() {
    return new SecureRandom();
  }

  /// A new engine for the TVU port.
  default PacketEngine tvuEngine(Selection selection) throws ConfigException {
    return PacketEngines.open(selection);
  }

  /// A new engine for another port.
  ///
  /// @param role `gossip`, `repair`, `serve-repair`, `retransmit`, `forward` or `votor`
  default PacketEngine engine(String role, EngineOptions options) throws ConfigException {
    return PacketEngines.local(options);
  }

  /// Whether a role (`tvu`, `retransmit` or `forward`) uses the host's network directly, without a
  /// proxy or a simulation. The node may then open several TVU engines itself, and send through the
  /// TVU's AF_XDP engine.
  default boolean isDirect(String role) throws ConfigException {
    return equals(SYSTEM);
  }

  /// How the engines of this environment use a proxy.
  default ProxyUsage proxyUsage() {
    return ProxyUsage.NONE;
  }

  /// Called during start-up with what the node is waiting for, and with empty when it continues.
  default void onStartupWait(Optional<String> reason) {}

  /// Queries the entrypoints for the shred version and this host's address. May block.
  ///
  /// @param local the gossip bind address, from whose IP address the requests leave
  default Entrypoints.Survey query(Entrypoints entrypoints, Endpoint local) {
    return entrypoints.query(local);
  }

  /// A new client of the configured RPC nodes.
  ///
  /// @param hasPriority whether it may use the reserved part of the rate limit
  default RpcClient rpcClient(RpcClients configured, boolean hasPriority) {
    return hasPriority ? configured.openWithPriority() : configured.open();
  }

  /// Resolves a forwarding destination, `HOST:PORT`; empty if the name does not resolve. May block.
  default Optional<Endpoint> resolve(String destination) {
    try {
      return Optional.of(Endpoint.parse(destination));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Runs a task that may block.
  default void background(Runnable task) {
    DiskThreads.start(task);
  }

  /// Waits between attempts to reach the cluster at start.
  default void sleep(Duration duration) throws InterruptedException {
    Thread.sleep(duration);
  }

  /// A new verifier of shred and repair signatures, for one thread.
  default SignatureVerifier verifier() {
    return new Ed25519Verifier();
  }
}
