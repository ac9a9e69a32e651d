package org.vexor.localnet;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.ForwardingEngine;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.NodeEnvironment;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.cluster.Entrypoints;
import org.vexor.runtime.status.ConfigException;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.verify.SlotLeaders;

/// A localnet of embedded nodes, on an in-memory network and a simulated clock.
final class Simulation implements AutoCloseable {
  private static final long STEP_NS = 10_000_000;
  private static final long UNIX_MS = 1_700_000_000_000L;
  private static final long DISCOVERY_NS = 60_000_000_000L;

  record Outcome(
      LocalnetSummary summary,
      List<SlotReport> reports,
      List<Long> skipped,
      List<String> reasons) {}

  static class Reports implements LocalnetListener {
    final List<SlotReport> slots = new ArrayList<>();
    final List<Long> skipped = new ArrayList<>();
    final List<String> reasons = new ArrayList<>();
    final List<Long> discoveredNs = new ArrayList<>();

    @Override
    public void discovered(long tookNs) {
      discoveredNs.add(tookNs);
    }

    @Override
    public void slot(SlotReport report) {
      slots.add(report);
    }

    @Override
    public void skipped(long slot, int leader, long lateNs) {
      skipped.add(slot);
    }

    @Override
    public void passedOver(long slot, int leader, String reason) {
      skipped.add(slot);
      reasons.add(reason);
    }

    @Override
    public void standstill(long forNs, String reason) {
      reasons.add(reason);
    }
  }

  private final AtomicLong clock = new AtomicLong();
  private final Reports reports = new Reports();
  private final List<VexorNode> nodes = new ArrayList<>();
  private final LocalnetOptions options;
  private final MemoryNetwork network;
  final Localnet localnet;

  Simulation(LocalnetOptions options) {
    this.options = options;
    network = new MemoryNetwork(options.seed(), clock::get);
    localnet =
        new Localnet(options, network::engine, clock::get, this::unixMs, reports, this::launch);
  }

  private long unixMs() {
    return UNIX_MS + clock.get() / 1_000_000;
  }

  private VexorNode launch(NodeConfig config) throws ConfigException, InterruptedException {
    nodes.add(VexorNode.startEmbedded(config));
    return nodes.getLast();
  }

  /// Starts an unstaked node that knows only the entrypoint.
  VexorNode join(NodeConfig.Builder config) throws Exception {
    localnet.ranks().ifPresent(config::rankMap);
    return join(config, _ -> false);
  }

  /// Starts an unstaked node that loses some shreds, from turbine and repair alike. It has no
  /// validator set unless `config` has one.
  VexorNode join(NodeConfig.Builder config, Predicate<ShredView> isLost) throws Exception {
    var host =
        new NodeEnvironment() {
          @Override
          public long nanoTime() {
            return clock.get();
          }

          @Override
          public long currentTimeMillis() {
            return unixMs();
          }

          @Override
          public RandomGenerator random() {
            return new SplittableRandom(1);
          }

          @Override
          public PacketEngine tvuEngine(Selection selection) {
            return losing(network.engine(EngineOptions.DEFAULT), isLost);
          }

          @Override
          public PacketEngine engine(String role, EngineOptions engine) {
            return role.equals("repair")
                ? losing(network.engine(engine), isLost)
                : network.engine(engine);
          }

          @Override
          public Entrypoints.Survey query(Entrypoints entrypoints, Endpoint local) {
            return new Entrypoints.Survey(List.of(localnet.entrypoint()), List.of(), List.of());
          }
        };
    return launch(
        config
            .environment(host)
            .identity(Cluster.keypair(new SplittableRandom(-1)))
            .entrypoint(localnet.entrypoint().toString())
            .tvuBind("127.0.0.1:0")
            .shredVersion(localnet.cluster().shredVersion())
            .leaders(SlotLeaders.of(localnet.cluster().schedule()))
            .build());
  }

  private static PacketEngine losing(PacketEngine engine, Predicate<ShredView> isLost) {
    var shred = new ShredView();
    return new ForwardingEngine(engine) {
      @Override
      public PacketPort open(PortOptions options, DatagramHandler handler) {
        return engine.open(
            options,
            (port, datagram) -> {
              if (shred.parse(datagram.toByteArray(), 0, datagram.length()) != ShredRefusal.NONE
                  || !isLost.test(shred)) {
                handler.onDatagram(port, datagram);
              }
            });
      }
    };
  }

  static Outcome run(LocalnetOptions options, long stallNs) throws Exception {
    try (var simulation = new Simulation(options)) {
      simulation.produce(stallNs);
      return simulation.finish();
    }
  }

  /// Runs gossip until `done` holds.
  void discover(BooleanSupplier done) throws Exception {
    while (!done.getAsBoolean()) {
      assertTrue(clock.get() < DISCOVERY_NS, "discovery timed out");
      step();
    }
  }

  /// Waits for discovery and runs all slots. The clock jumps by `stallNs` in slot 2.
  void produce(long stallNs) throws Exception {
    discover(
        () ->
            localnet.validators().stream()
                .allMatch(each -> each.gossip().contacts().size() >= nodes.size() - 1));

    localnet.parts().leaders().start();
    long startNs = clock.get();
    long endNs = startNs + (options.slots() + 10) * options.slotNs();
    while (!localnet.isSettled() && clock.get() < endNs) {
      step();
      if (clock.get() - startNs == options.slotNs() + 6 * STEP_NS) {
        clock.addAndGet(stallNs);
      }
    }
  }

  /// Runs until idle, then advances the clock. Tower votes are left out, so that transaction counts
  /// are exact.
  private void step() throws Exception {
    for (int idle = 0; idle < 2; ) { // an agent may send without reporting work
      int work = localnet.parts().leaders().doWork();
      for (VexorNode node : nodes) {
        work += node.doWork();
      }
      if (options.rules().consensus() == Consensus.ALPENGLOW) {
        work += localnet.parts().voters().orElseThrow().doWork();
      }
      idle = work == 0 ? idle + 1 : 0;
    }
    localnet.poll();
    clock.addAndGet(STEP_NS);
  }

  Outcome finish() {
    close();
    return new Outcome(
        localnet.finish(Optional.empty()), reports.slots, reports.skipped, reports.reasons);
  }

  @Override
  public void close() {
    localnet.close();
    nodes.forEach(VexorNode::close);
  }
}
