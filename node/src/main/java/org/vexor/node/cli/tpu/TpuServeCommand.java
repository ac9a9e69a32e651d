package org.vexor.node.cli.tpu;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.options.BackendOptions;
import org.vexor.node.cli.options.Confirmation;
import org.vexor.node.cli.options.GossipNodeOptions;
import org.vexor.node.cli.options.IdentityOption;
import org.vexor.node.cli.options.OptionEffects;
import org.vexor.node.cli.options.Validated;
import org.vexor.node.cli.startup.AddressWait;
import org.vexor.node.process.StopSignal;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortException;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.Selection;
import org.vexor.quic.PortLoops;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.cluster.StakesReader;
import org.vexor.solana.crypto.Keypair;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.Stakes;
import org.vexor.tpu.server.TpuServer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `vexor tpu serve`: a TPU server, the QUIC server on which a validator receives transactions.
/// This one only counts and discards them.
@Command(
    name = "serve",
    description = {
      "Run a TPU QUIC server with Agave's stake-weighted QoS.",
      "Example: vexor tpu serve --listen 127.0.0.1:8009",
      "Counts and discards transactions, and prints a line for each second with traffic, or with --json for every second. Runs until Ctrl-C or SIGTERM, or for --seconds."
    })
final class TpuServeCommand implements Callable<Integer>, Validated, OptionEffects.Conditional {
  private static final long POLL_INTERVAL_NS = 20_000_000;

  private static final int MAX_CORES = 256;

  @Spec private CommandSpec spec;

  @Option(
      names = "--listen",
      required = true,
      paramLabel = "ADDR:PORT",
      description = "UDP listen address; port 0 selects a free port")
  private String listenArgument = "";

  @Option(
      names = "--stakes",
      paramLabel = "FILE",
      description =
          "Stake distribution: JSON from getVoteAccounts or 'solana validators --output json', or 'KEY LAMPORTS' lines; unstaked clients are limited to 200 transactions/s")
  private @Nullable Path stakesFile;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "0",
      description = "Exit after this many seconds (default: run until stopped)")
  private int durationSeconds;

  @Option(
      names = "--connections-per-minute",
      paramLabel = "N",
      defaultValue = "8",
      description =
          "Rate limit for new connections per IP address and minute (default ${DEFAULT-VALUE}, as in Agave)")
  private int connectionsPerMinute;

  @Option(
      names = "--connections-per-peer",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Maximum concurrent connections per peer (default: 16 per staked identity, 8 per unstaked address)")
  private int connectionsPerPeer;

  @Option(
      names = "--cores",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Number of event loops, which share the port with SO_REUSEPORT; each connection stays on one loop (default ${DEFAULT-VALUE})")
  private int cores;

  @Option(names = "--json", description = "Print one JSON object per line")
  private boolean json;

  @Mixin private final IdentityOption identityOption = new IdentityOption();
  @Mixin private final BackendOptions backendOptions = new BackendOptions();

  @Override
  public void checkEffects(OptionEffects effects) {
    effects.warnUnless(backendOptions.mayUseXdp(), "without AF_XDP", "--interface");
    effects.warnUnless(
        cores == 1,
        "with several --cores, which rule out AF_XDP",
        "--interface",
        "--xdp-mode",
        "--queues",
        "--xdp-confirm");
  }

  @Override
  public Integer call() throws ConfigException {
    OptionEffects.report(spec);
    Endpoint listenAddress = GossipNodeOptions.endpoint("--listen", listenArgument);
    Keypair keypair = identityOption.keypair();
    Stakes stakes = readStakes();
    ServerLimits limits = limits();
    Selection selection = selectBackend(listenAddress);
    AddressWait.of(spec).await();
    try (PortLoops loops =
            PortLoops.start(
                "tpu-serve",
                cores,
                () -> Confirmation.open(selection, spec.commandLine().getErr()));
        TpuServer server =
            TpuServer.start(
                loops,
                listenAddress.toSocketAddress(),
                cores,
                keypair,
                limits,
                stakes,
                (_, _) -> {
                  // Discard the transaction; the server has already counted it.
                })) {
      serve(server, keypair);
    } catch (PortException | IllegalStateException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
    return 0;
  }

  /// Validates `--cores` and selects the packet I/O backend. AF_XDP can serve QUIC on only one
  /// core, so with several cores it is rejected, and `--backend auto` selects UDP sockets.
  Selection selectBackend(Endpoint listenAddress) throws ConfigException {
    if (cores < 1 || cores > MAX_CORES) {
      throw new ConfigException("--cores " + cores + ": must be between 1 and " + MAX_CORES);
    }
    Selection selection = backendOptions.selection(listenAddress, EngineOptions.ETHERNET);
    if (cores > 1 && selection.preference() == BackendPreference.AF_XDP) {
      throw new ConfigException(
          "--cores " + cores + ": AF_XDP serves QUIC on one core; use --backend io_uring or udp");
    }
    return cores > 1 && selection.preference() == BackendPreference.AUTO
        ? selection.withPreference(BackendPreference.UDP, "several cores default to UDP sockets")
        : selection;
  }

  private Stakes readStakes() throws ConfigException {
    return ConfigException.parse(
        "--stakes " + stakesFile,
        () -> stakesFile == null ? Stakes.NONE : Stakes.fixed(StakesReader.read(stakesFile)));
  }

  private ServerLimits limits() throws ConfigException {
    if (connectionsPerMinute < 1 || connectionsPerPeer < 0 || durationSeconds < 0) {
      throw new ConfigException(
          "--connections-per-minute must be at least 1; --connections-per-peer and --seconds must not be negative");
    }
    ServerLimits limits =
        ServerLimits.DEFAULT.withNewConnections(
            connectionsPerMinute, ServerLimits.DEFAULT.handshakes().perSecond());
    // 0 keeps the defaults. Any other value limits both staked identities and unstaked IP
    // addresses.
    return connectionsPerPeer == 0
        ? limits
        : limits.withConnectionsPerPeer(connectionsPerPeer, connectionsPerPeer);
  }

  private void serve(TpuServer server, Keypair keypair) {
    PrintWriter out = spec.commandLine().getOut();
    StopSignal stop = StopSignal.install(() -> {});
    var report = new ServeReport(server, keypair.publicKey());
    out.println(json ? report.startJson() : report.startLine());
    out.flush();
    long startNs = System.nanoTime();
    long endNs = startNs + TimeUnit.SECONDS.toNanos(durationSeconds);
    long nextReportNs = startNs + TimeUnit.SECONDS.toNanos(1);
    while (!stop.isRequested() && (durationSeconds == 0 || System.nanoTime() < endNs)) {
      LockSupport.parkNanos(POLL_INTERVAL_NS);
      if (System.nanoTime() >= nextReportNs) {
        nextReportNs += TimeUnit.SECONDS.toNanos(1);
        report.intervalReport(json).ifPresent(out::println);
        out.flush();
      }
    }
    out.println(json ? report.summaryJson() : report.summaryLine());
    out.flush();
    stop.markFinished();
  }

  /// Reads the `--stakes` file for `vexor config check` and returns the stakes. This method checks
  /// no other option.
  @Override
  public List<?> validate() throws ConfigException {
    return List.of(readStakes());
  }
}
