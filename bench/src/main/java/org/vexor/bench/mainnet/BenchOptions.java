package org.vexor.bench.mainnet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.Endpoint;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The command line of `bench/mainnet`.
@Command(
    name = "bench/mainnet",
    sortOptions = false,
    showEndOfOptionsDelimiterInUsageHelp = true,
    description = "Run 'vexor run' against a simulated mainnet and check its outputs.",
    footer = {
      "Example: bench/mainnet --acceptance --cache /var/tmp/blocks",
      "Exit status: 0 pass, 1 wrong output, 2 usage or setup error, 3 target missed."
    })
final class BenchOptions {
  @Option(names = "--acceptance", description = "Same as --faults epoch,rpc,outage,kill,disk.")
  boolean acceptance;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Run length, 30 to 3600; faults scale with it (default 600).")
  int seconds = 600;

  @Option(
      names = "--warm-up",
      paramLabel = "S",
      description = "Time before the steady state (default: a quarter of the run).")
  int warmUpSeconds;

  @Option(
      names = "--faults",
      split = ",",
      paramLabel = "FAULT",
      description = {
        "epoch: epoch boundary after 20 s",
        "rpc: RPC down for a fifth of the run",
        "outage: all UDP dropped, from half time",
        "kill: SIGKILL and restart of the node",
        "disk: the node's file system frozen for up to 20 s; needs root",
        "gap: 12 slots that no peer sends or serves",
        "purge: an outage whose first third the peers have purged"
      })
  Set<Timeline.Fault> faults = EnumSet.noneOf(Timeline.Fault.class);

  @Option(
      names = "--outage-seconds",
      paramLabel = "S",
      description = "Outage length (default: a twentieth of the run).")
  int outageSeconds;

  @Option(
      names = "--drain-seconds",
      paramLabel = "S",
      description =
          "Timeout for the node to catch up after the run (default 30; 90 with gap or purge).")
  int drainSeconds;

  @Option(
      names = "--loss",
      paramLabel = "P",
      description = "Turbine packet loss, 0.01 to 0.99 (default 0.37).")
  double loss = 0.37;

  @Option(
      names = "--cache",
      paramLabel = "DIR",
      description = "Keep generated blocks in DIR between runs; 400 MB per minute.")
  @Nullable Path cache;

  @Option(
      names = "--logs",
      paramLabel = "DIR",
      description = "Keep node.log and events.jsonl in DIR, appending.")
  @Nullable Path logs;

  @Option(
      names = "--vexor",
      paramLabel = "FILE",
      description = "Launcher of the node (default: this checkout's).")
  String vexor = System.getProperty("vexor.launcher", "./vexor");

  @Option(
      names = "--cluster-only",
      paramLabel = "IPV4",
      description =
          "Start no node; run the cluster on this address of the current network namespace.")
  @Nullable String clusterAddress;

  @Option(
      names = "--events",
      paramLabel = "FILE",
      description = "Events file of the external node; required with --cluster-only.")
  @Nullable Path events;

  /// An empty directory that the script creates and deletes.
  @Option(names = "--work", hidden = true, required = true)
  Path work;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  boolean help;

  @Parameters(paramLabel = "NODE_ARGUMENT", description = "Additional arguments for 'vexor run'.")
  List<String> nodeArguments = new ArrayList<>();

  /// @throws IllegalArgumentException if the options are invalid
  Timeline timeline() {
    if (acceptance) {
      faults.addAll(EnumSet.complementOf(EnumSet.of(Timeline.Fault.GAP, Timeline.Fault.PURGE)));
    }
    require(seconds >= 30 && seconds <= 3600, "--seconds must be between 30 and 3600");
    require(loss >= 0.01 && loss <= 0.99, "--loss must be between 0.01 and 0.99");
    require(
        outageSeconds >= 0 && outageSeconds <= seconds / 2,
        "--outage-seconds must be at most half of --seconds");
    require(drainSeconds >= 0 && drainSeconds <= 600, "--drain-seconds must be at most 600");
    require(
        entrypoint().isIpv4() && !entrypoint().isAnyLocal(),
        "--cluster-only needs one IPv4 address of this host");
    if (clusterAddress != null) {
      require(events != null, "--cluster-only needs --events FILE");
      require(
          !faults.contains(Timeline.Fault.KILL) && !faults.contains(Timeline.Fault.DISK),
          "--cluster-only cannot kill the node or stall its disk; use --faults epoch,rpc,outage");
    }
    var timeline =
        new Timeline(
            seconds * 1000L,
            faults,
            outageSeconds > 0 ? outageSeconds * 1000L : seconds * 50L,
            warmUpSeconds > 0 ? warmUpSeconds * 1000L : seconds * 250L);
    require(
        warmUpSeconds >= 0 && timeline.steady.fromMs() < timeline.steady.toMs(),
        "--warm-up must end before the first fault and the end of the run");
    return timeline;
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  long deadlineMs() {
    int defaultDrain =
        faults.contains(Timeline.Fault.GAP) || faults.contains(Timeline.Fault.PURGE) ? 90 : 30;
    return 1000L * (seconds + (drainSeconds > 0 ? drainSeconds : defaultDrain));
  }

  Endpoint entrypoint() {
    return Endpoint.parse(Objects.requireNonNullElse(clusterAddress, "127.0.0.2") + ":8001");
  }

  Endpoint rpc() {
    return entrypoint().withPort(8899);
  }

  Path cacheDirectory() {
    return cache == null ? work : cache;
  }

  Path logDirectory() throws IOException {
    return Files.createDirectories(logs == null ? work : logs);
  }

  Path eventsFile() throws IOException {
    return events == null ? logDirectory().resolve("events.jsonl") : events;
  }
}
