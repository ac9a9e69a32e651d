package org.vexor.gossip;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.apiguardian.api.API;
import org.vexor.gossip.bootstrap.Bootstrap;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.GossipListener;
import org.vexor.gossip.node.GossipOptions;
import org.vexor.gossip.service.GossipService;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.solana.crypto.Keypair;

/// The entry point of this library: joins a cluster's gossip network.
///
/// ```java
/// try (var gossip = Gossip.join("entrypoint.testnet.solana.com:8001")) {
///   gossip.node().contacts().forEach(System.out::println);
/// }
/// ```
@API(status = API.Status.STABLE)
public final class Gossip {
  private static final int ENTRYPOINT_TIMEOUT_MS = 5_000;

  private Gossip() {}

  /// Joins as a spy node (one that advertises only a gossip socket), with a new identity and an
  /// ephemeral port. Blocks until the entrypoint reports its shred version. The service then
  /// discovers peers on two threads until it is closed.
  ///
  /// @param entrypoint `HOST:PORT`
  /// @throws PortException if the entrypoint does not respond, or no port can be bound
  public static GossipService join(String entrypoint) {
    Endpoint address = Endpoint.parse(entrypoint);
    return switch (Bootstrap.discover(
        List.of(address), address.anyLocal(), OptionalInt.empty(), ENTRYPOINT_TIMEOUT_MS)) {
      case Bootstrap.Outcome.Failed failed -> throw new PortException(failed.reason());
      case Bootstrap.Outcome.Learned learned -> join(address, learned);
    };
  }

  private static GossipService join(Endpoint entrypoint, Bootstrap.Outcome.Learned learned) {
    Endpoint wildcardAddress = Endpoint.parse("0.0.0.0:0");
    long startedUs = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
    var options =
        GossipOptions.of(
            learned.shredVersion(),
            Map.of(SocketKey.GOSSIP, learned.address().withPort(0)),
            startedUs,
            List.of(entrypoint));
    return GossipService.start(
        PacketEngines.local(EngineOptions.ETHERNET),
        PortOptions.bind(wildcardAddress),
        Keypair.generate(),
        options,
        GossipListener.NONE,
        Optional.empty());
  }
}
