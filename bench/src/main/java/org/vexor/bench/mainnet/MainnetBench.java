package org.vexor.bench.mainnet;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.vexor.bench.process.MeasuredProcess;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.gossip.crds.SocketKey;
import picocli.CommandLine;

/// The main class of `bench/mainnet`. One thread polls the simulated cluster and the node's
/// outputs.
public final class MainnetBench {
  private static final int JOIN_TIMEOUT_MS = 180_000;

  /// Between the node's advertising its TVU and the first slot: one round of contact infos, in
  /// which the validators also add the node to turbine.
  private static final int DISCOVERY_MS = 8_000;

  private static final int PROGRESS_MS = 10_000;
  private static final int MAX_LAG_MS = 1_000;

  private final BenchOptions options;
  private final Timeline timeline;
  private final Network network;
  private final Validators validators = new Validators();
  private final Verdict verdict = new Verdict();
  private final Chain chain;
  private final RepairPeers repair;
  private final GossipPeers gossip;
  private final Turbine turbine;
  private final EventCheck events;
  private final ResourceMeter meter;

  private MainnetBench(BenchOptions options, Timeline timeline, Network network)
      throws IOException {
    this.options = options;
    this.timeline = timeline;
    this.network = network;
    Verdict.line("timeline", timeline.toString());
    Verdict.line("blocks", "loading or generating in " + options.cacheDirectory());
    chain =
        ChainGenerator.load(
            options.cacheDirectory(),
            validators,
            timeline.firstSlot,
            timeline.slotAt(options.deadlineMs()));
    repair = new RepairPeers(network, chain, timeline, validators);
    gossip = new GossipPeers(network, validators, repair, options.entrypoint());
    turbine = new Turbine(network, gossip, chain, timeline, options.loss);
    events = new EventCheck(options.eventsFile(), chain, timeline, verdict);
    meter = new ResourceMeter(timeline);
  }

  public static void main(String[] arguments) throws InterruptedException {
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    var options = new BenchOptions();
    int status;
    try {
      if (CommandLine.printHelpIfRequested(
          new CommandLine(options)
              .setCaseInsensitiveEnumValuesAllowed(true)
              .parseArgs(arguments))) {
        return;
      }
      Timeline timeline = options.timeline();
      try (var network = new Network(timeline)) {
        status = new MainnetBench(options, timeline, network).run();
      }
    } catch (CommandLine.ParameterException | IllegalArgumentException | IOException e) {
      System.err.println("bench/mainnet: " + (e instanceof IOException ? e : e.getMessage()));
      status = 2;
    }
    System.exit(status);
  }

  private int run() throws IOException, InterruptedException {
    try (var echo = IpEchoServer.start(options.entrypoint(), Validators.SHRED_VERSION);
        var rpc = new SimulatedRpc(options.rpc(), validators, timeline, gossip.contacts());
        NodeUnderTest node =
            options.clusterAddress == null
                ? new NodeUnderTest(options, chain, timeline, network, verdict)
                : null) {
      Verdict.line("watched account", TransactionMix.WATCHED.toString());
      Verdict.line(
          "cluster ready",
          "--entrypoint %s --rpc http://%s".formatted(echo.localEndpoint(), options.rpc()));
      if (awaitJoin(node) && produce(node)) {
        reportCluster(rpc);
        events.report();
        if (node != null) {
          node.stopAndReport(events);
        }
        var report = new RepairReport(chain, timeline, events, verdict);
        report.latency(turbine);
        report.catchUp(repair, turbine);
        report.restart(turbine, timeline.nowMs() - gossip.sinceJoinMs());
        report.leaderLoad(repair);
      }
      return verdict.conclude();
    }
  }

  private boolean awaitJoin(@Nullable NodeUnderTest node) throws IOException, InterruptedException {
    long deadlineMs = Timeline.monotonicMs() + JOIN_TIMEOUT_MS;
    while (poll(node)) {
      if (gossip.nodeAddress(SocketKey.TVU).isPresent() && (node == null || node.isReady())) {
        Verdict.line("first start", "ready %d ms after joining".formatted(gossip.sinceJoinMs()));
        return true;
      }
      if (Timeline.monotonicMs() > deadlineMs) {
        verdict.fail(
            "node did not advertise its TVU or open its gRPC port", JOIN_TIMEOUT_MS + " ms");
        break;
      }
    }
    return false;
  }

  /// Production continues past the last checked block until the node has output that block.
  private boolean produce(@Nullable NodeUnderTest node) throws IOException, InterruptedException {
    timeline.startIn(DISCOVERY_MS);
    long lastSlot = timeline.checked(chain).lastKey();
    long nextProgressMs = PROGRESS_MS;
    while (poll(node)) {
      long nowMs = timeline.nowMs();
      if (nowMs >= options.deadlineMs()
          || (events.lastSlot() >= lastSlot && (node == null || node.isComplete()))) {
        return true;
      }
      if (nowMs >= nextProgressMs) {
        nextProgressMs += PROGRESS_MS;
        long slot = timeline.slotAt(nowMs);
        Verdict.line(
            nowMs / 1000 + " s",
            "slot %d, %s"
                .formatted(
                    slot,
                    events.lastSlot() == 0
                        ? "nothing finalized yet"
                        : "finality lag " + (slot - events.lastSlot())));
      }
    }
    return false;
  }

  private boolean poll(@Nullable NodeUnderTest node) throws IOException, InterruptedException {
    Thread.sleep(1);
    gossip.poll();
    turbine.poll();
    network.poll();
    events.poll();
    meter.poll(MeasuredProcess.self());
    return node == null || node.poll(events);
  }

  private void reportCluster(SimulatedRpc rpc) {
    var blocks = chain.produced().headMap(timeline.slotAt(timeline.durationMs)).values();
    Verdict.line(
        "cluster",
        "%d peers, %d validators, %d shreds/s, %d transactions/s"
            .formatted(
                GossipPeers.PEERS,
                Validators.STAKED,
                blocks.stream().mapToLong(Block::sets).sum() * Block.SET_SHREDS / options.seconds,
                blocks.stream().mapToLong(Block::transactions).sum() / options.seconds));
    Verdict.line(
        "simulator",
        "%.2f cores, at most %d ms behind schedule, %d datagrams not sent"
            .formatted(meter.cores(), network.maxLagMs(), network.dropped()));
    if (network.maxLagMs() > MAX_LAG_MS) {
      Verdict.line(
          "WARNING", "the simulator stalled, which can fail a correct node; use an idle host");
    }
    Verdict.line("RPC calls", rpc.summary());
    Verdict.line("repair requests", repair.summary());
  }
}
