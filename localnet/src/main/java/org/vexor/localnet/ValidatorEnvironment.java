package org.vexor.localnet;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.vexor.gossip.bootstrap.EchoAnswer;
import org.vexor.gossip.bootstrap.IpEchoClient.Outcome.Answered;
import org.vexor.gossip.crds.IpAddress;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.NodeEnvironment;
import org.vexor.runtime.cluster.Entrypoints;

/// The host of one validator: the localnet's clocks, seed and [FaultyNetwork].
final class ValidatorEnvironment implements NodeEnvironment {
  /// Far fewer frames than a mainnet node needs; bursts wait in the socket buffer.
  static final EngineOptions ENGINE = new EngineOptions(1472, 256, 256);

  private final LocalnetContext context;
  private final int node;
  private final Optional<Endpoint> entrypoint;
  private final SplittableRandom seeds;

  /// @param entrypoint empty for the bootstrap validator
  ValidatorEnvironment(LocalnetContext context, int node, Optional<Endpoint> entrypoint) {
    this.context = context;
    this.node = node;
    this.entrypoint = entrypoint;
    seeds = new SplittableRandom(context.options().seed() * LocalnetOptions.MAX_NODES + node);
  }

  @Override
  public long nanoTime() {
    return context.clockNs().getAsLong();
  }

  @Override
  public long currentTimeMillis() {
    return context.clockMs().getAsLong();
  }

  @Override
  public synchronized RandomGenerator random() {
    return seeds.split();
  }

  @Override
  public PacketEngine tvuEngine(Selection selection) {
    return engine("tvu", ENGINE);
  }

  @Override
  public PacketEngine engine(String role, EngineOptions options) {
    return context
        .network()
        .engine(
            () -> node,
            role.equals("retransmit") ? FaultyNetwork.Traffic.TURBINE : FaultyNetwork.Traffic.OTHER,
            ENGINE);
  }

  /// Stands in for the IP echo, which needs TCP.
  @Override
  public Entrypoints.Survey query(Entrypoints entrypoints, Endpoint local) {
    Endpoint host = Endpoint.loopback(0);
    var answer =
        new EchoAnswer(IpAddress.of(host), OptionalInt.of(context.cluster().shredVersion()));
    return new Entrypoints.Survey(
        entrypoint.stream().toList(),
        List.of(new Answered(entrypoint.orElse(host), answer)),
        List.of());
  }

  @Override
  public void background(Runnable task) {
    task.run();
  }
}
