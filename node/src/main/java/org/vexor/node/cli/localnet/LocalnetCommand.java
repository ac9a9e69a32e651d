package org.vexor.node.cli.localnet;

import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.vexor.localnet.EngineFactory;
import org.vexor.localnet.Localnet;
import org.vexor.localnet.LocalnetOptions;
import org.vexor.localnet.LocalnetSummary;
import org.vexor.node.cli.options.ClusterOption;
import org.vexor.node.cli.options.HttpOptions;
import org.vexor.node.cli.options.OptionEffects;
import org.vexor.node.cli.startup.AddressWait;
import org.vexor.node.cli.startup.EntrypointPorts;
import org.vexor.node.process.SystemSignal;
import org.vexor.node.settings.ShownDefault;
import org.vexor.packet.PortException;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.solana.vector.Sha256Lanes;
import org.vexor.turbine.tvu.ThreadingMode;
import org.vexor.turbine.tvu.WarmUp;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `vexor localnet`: runs a cluster in this process, and reports its slots and shred counters. The
/// counters "reconcile" if every sent shred is counted as either received or lost, and every
/// received shred as accepted or dropped.
@Command(
    name = "localnet",
    description = {
      "Run a local cluster with JSON-RPC and fault injection.",
      "Example: vexor localnet",
      "Example: vexor localnet --nodes 7 --seconds 20 --loss 0.2",
      "Each validator is the node of 'vexor run' plus block production and voting. Stops after --seconds, Ctrl-C or SIGTERM and prints a summary."
    },
    exitCodeList = {
      "1:No block was produced or no transaction landed; a block is incomplete, different or not finalized on a reachable node; or the shred counters do not reconcile"
    })
public final class LocalnetCommand implements Callable<Integer> {
  private static final long NS_PER_SECOND = 1_000_000_000L;

  private static final long MAX_WARM_UP_NS = 2 * NS_PER_SECOND;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "5",
      description = "Number of validators, 2 to 50 (default ${DEFAULT-VALUE})")
  private int nodeCount;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description = "Duration of block production in seconds (default: until Ctrl-C)")
  private long durationSeconds;

  @Option(
      names = "--tps",
      paramLabel = "N",
      defaultValue = "200",
      description =
          "Number of generated transfer transactions per second, 0 to 10000 (default ${DEFAULT-VALUE})")
  private int transfersPerSecond;

  @Option(
      names = "--loss",
      paramLabel = "FRACTION",
      defaultValue = "0",
      description =
          "Fraction of turbine shreds to drop as injected packet loss, 0 to 1 (default 0)")
  private double lossFraction;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Seed for identities, stakes, leader schedule, transfers and packet loss (default ${DEFAULT-VALUE})")
  private long seed;

  @ShownDefault("8899")
  @Option(
      names = "--rpc-port",
      paramLabel = "PORT",
      description =
          "JSON-RPC port on loopback, with WebSocket on the next port; 0 disables both (default: 8899, or the next two free ports)")
  private @Nullable Integer rpcPort;

  @Mixin private RulesOptions rulesOptions = new RulesOptions();

  @Mixin private HttpOptions httpOptions = new HttpOptions();

  @Option(names = "--json", description = "Print one JSON object per line")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws ConfigException {
    OptionEffects.report(spec);
    LocalnetOptions options = options();
    AddressWait.of(spec).await();
    return run(options);
  }

  /// Validates the options, and returns the configuration of the cluster.
  LocalnetOptions options() throws ConfigException {
    requireRange("--nodes", nodeCount, 2, LocalnetOptions.MAX_NODES);
    requireRange("--tps", transfersPerSecond, 0, LocalnetOptions.MAX_TRANSACTIONS_PER_SECOND);
    boolean runsUntilStopped = !spec.commandLine().getParseResult().hasMatchedOption("--seconds");
    long slotNs = rulesOptions.slotNs();
    if (!runsUntilStopped) {
      requireRange(
          "--seconds", durationSeconds, 1, LocalnetOptions.MAX_SLOTS * slotNs / NS_PER_SECOND);
    }
    if (!(lossFraction >= 0 && lossFraction <= 1)) {
      throw new ConfigException(
          "--loss " + lossFraction + " is out of range: must be 0 to 1, such as 0.2");
    }
    long slotCount =
        runsUntilStopped
            ? LocalnetOptions.MAX_SLOTS
            : Math.ceilDiv(durationSeconds * NS_PER_SECOND, slotNs);
    return LocalnetOptions.DEFAULT
        .withNodes(nodeCount)
        .withSlots(slotCount)
        .withSlotNs(slotNs)
        .withTransactionsPerSecond(transfersPerSecond)
        .withLoss(lossFraction)
        .withSeed(seed)
        .withQuic()
        .withRules(rulesOptions.rules(nodeCount));
  }

  private int run(LocalnetOptions options) throws ConfigException {
    PrintWriter out = spec.commandLine().getOut();
    LocalnetOutput output = LocalnetOutput.of(out, json, isTerminal());
    output.prepare(options);
    var clusterStatus = new LocalnetStatus(output);
    EntrypointPorts.Opened<Localnet> entrypoint = open(options, clusterStatus);
    Localnet localnet = entrypoint.gossip();
    installSignalHandlers(localnet::stop);

    LocalnetSummary summary;
    MonitoringSources monitoring = LocalnetMonitoring.of(localnet, clusterStatus);
    try (var _ = entrypoint.ipEcho();
        OptionalRpcServer rpcServer =
            rpcPort == null
                ? OptionalRpcServer.openOnFreePair(
                    ClusterOption.LOCALNET_RPC_PORT, localnet, monitoring)
                : OptionalRpcServer.open(rpcPort, localnet, monitoring);
        var _ = httpOptions.serve(monitoring, spec.commandLine().getErr())) {
      output.start(options, localnet);
      rpcServer.address().ifPresent(output::rpc);
      warmUp();
      summary = localnet.run();
    } catch (ConfigException e) {
      discard(localnet);
      throw e;
    }
    List<String> failures = LocalnetVerdict.failures(summary, transfersPerSecond);
    output.end(summary, failures);
    out.flush();
    return failures.isEmpty() ? 0 : 1;
  }

  /// Warms up the JIT compiler on the shred receive path, so that the first slots do not run in the
  /// interpreter. They need not wait for hashing in vector lanes.
  private static void warmUp() {
    long startNs = System.nanoTime();
    long _ =
        WarmUp.runBriefly(ThreadingMode.SHARED, () -> System.nanoTime() - startNs > MAX_WARM_UP_NS);
    Thread.ofPlatform().daemon().name("warm-up").start(() -> Sha256Lanes.calibrate(() -> false));
  }

  /// Starts the nodes, and the IP echo server from which joining nodes learn the shred version.
  private static EntrypointPorts.Opened<Localnet> open(
      LocalnetOptions options, LocalnetStatus status) throws ConfigException {
    try {
      return new EntrypointPorts<>(
              () ->
                  new Localnet(
                      options,
                      EngineFactory.best(),
                      System::nanoTime,
                      System::currentTimeMillis,
                      status),
              Localnet::entrypoint,
              localnet -> localnet.cluster().shredVersion(),
              LocalnetCommand::discard)
          .open(EntrypointPorts.EPHEMERAL_ATTEMPTS);
    } catch (IOException e) {
      throw new ConfigException(
          e.getMessage() + "; widen net.ipv4.ip_local_port_range, or close TCP connections", e);
    } catch (PortException | IllegalStateException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  /// Closes a localnet that has not run. After `stop`, `run` closes the nodes and produces no
  /// block.
  private static void discard(Localnet localnet) {
    localnet.stop();
    LocalnetSummary _ = localnet.run();
  }

  /// Makes Ctrl-C and SIGTERM stop the cluster instead of the JVM, so that the command can print
  /// its summary and set the exit status.
  private static void installSignalHandlers(Runnable stop) {
    SystemSignal.on("INT", stop);
    SystemSignal.on("TERM", stop);
  }

  private static boolean isTerminal() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
  }

  private static void requireRange(String option, long value, long min, long max)
      throws ConfigException {
    if (value < min || value > max) {
      throw new ConfigException(
          option + " " + value + " is out of range: must be " + min + " to " + max);
    }
  }
}
