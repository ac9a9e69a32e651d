package org.vexor.node.cli.gossip;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.vexor.gossip.bootstrap.Bootstrap;
import org.vexor.gossip.crds.IpAddress;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.GossipListener;
import org.vexor.gossip.node.GossipOptions;
import org.vexor.gossip.service.GossipService;
import org.vexor.node.cli.options.ClusterOption;
import org.vexor.node.cli.options.GossipNodeOptions;
import org.vexor.node.cli.options.OptionEffects;
import org.vexor.node.cli.options.Validated;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.json.ContactRow;
import org.vexor.solana.crypto.Keypair;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `vexor spy`: joins gossip for a limited time and lists the nodes.
@Command(
    name = "spy",
    description = {
      "List the nodes in a cluster's gossip.",
      "Example: vexor spy --cluster testnet --seconds 30",
      "The entrypoints must all report the same shred version."
    },
    exitCodeList = {"1:No node was discovered"})
public final class SpyCommand implements Callable<Integer>, Validated, OptionEffects.Conditional {
  /// The timeout of the IP echo request, a TCP query to which an entrypoint responds with the
  /// cluster's shred version and this host's public address.
  private static final int IP_ECHO_TIMEOUT_MS = 3_000;

  private static final int MAX_WATCH_ROWS = 30;

  /// The value of `--shred-version` when the option is not given.
  private static final int UNKNOWN_SHRED_VERSION = -1;

  private static final int EXIT_NO_NODES = 1;

  @Mixin private final ClusterOption cluster = new ClusterOption();

  @Option(
      names = "--entrypoint",
      paramLabel = "HOST:PORT",
      description = "Gossip entrypoint of the cluster to join; repeatable")
  private List<String> entrypoints = List.of();

  @Option(
      names = "--shred-version",
      paramLabel = "VERSION",
      defaultValue = "-1",
      description =
          "Shred version of the cluster (default: the version that the entrypoints report)")
  private int shredVersion;

  @Option(
      names = "--gossip-bind",
      paramLabel = "ADDR:PORT",
      defaultValue = "0.0.0.0:0",
      description = "UDP address for gossip, which peers must reach (default: any free port)")
  private String bindAddress = "";

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "20",
      description = "Duration of node discovery in seconds (default ${DEFAULT-VALUE})")
  private int durationSeconds;

  @Option(
      names = "--until",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Stop early once this many nodes are discovered (default 0, which means no limit)")
  private int targetNodeCount;

  @Option(
      names = "--watch",
      description = "Show up to 30 nodes on standard error every second during discovery")
  private boolean watch;

  @Option(names = "--json", description = "Print the node list as JSON")
  private boolean json;

  @Option(names = "--csv", description = "Print the node list as CSV")
  private boolean csv;

  @Option(
      names = "--filter",
      paramLabel = "TEXT",
      defaultValue = "",
      description =
          "List only nodes whose identity, version, client or addresses contain this text")
  private String filter = "";

  @Option(
      names = "--sort",
      paramLabel = "KEY",
      defaultValue = "IDENTITY",
      description = "Sort the nodes by one of ${COMPLETION-CANDIDATES} (default ${DEFAULT-VALUE})")
  private ContactRow.Order sortOrder = ContactRow.Order.IDENTITY;

  @Option(
      names = "--contacts",
      paramLabel = "FILE",
      description = "File that stores known gossip peers, to speed up the next discovery")
  private @Nullable Path contactsFile;

  /// Never read: a node exits when another process joins gossip with its identity.
  @Option(names = "--identity", hidden = true, paramLabel = "KEYPAIR", description = "Ignored")
  private @Nullable Path ignoredIdentity;

  @Spec private CommandSpec spec;

  SpyCommand() {}

  @Override
  public List<String> validationWarnings() {
    return ignoredIdentity == null
        ? List.of()
        : List.of(
            "--identity has no effect on 'vexor spy', which always uses a temporary identity");
  }

  @Override
  public void checkEffects(OptionEffects effects) {
    validationWarnings().forEach(effects::warn);
  }

  @Override
  public Integer call() throws ConfigException {
    OptionEffects.report(spec);
    if (entrypoints.isEmpty() && !cluster.isSet()) {
      throw new ParameterException(
          spec.commandLine(),
          "no cluster is configured: set --cluster NAME or --entrypoint HOST:PORT");
    }
    if (json && csv) {
      throw new ParameterException(spec.commandLine(), "--json and --csv are mutually exclusive");
    }
    if (durationSeconds < 1) {
      throw new ConfigException(
          "--seconds " + durationSeconds + " is out of range: must be at least 1");
    }
    List<Endpoint> entrypointAddresses =
        GossipNodeOptions.resolveEntrypoints(cluster.entrypoints(entrypoints, List.of()));
    OptionalInt expectedShredVersion =
        shredVersion == UNKNOWN_SHRED_VERSION ? OptionalInt.empty() : OptionalInt.of(shredVersion);
    Endpoint localAddress = GossipNodeOptions.endpoint("--gossip-bind", bindAddress);
    return switch (Bootstrap.discover(
        entrypointAddresses, localAddress, expectedShredVersion, IP_ECHO_TIMEOUT_MS)) {
      case Bootstrap.Outcome.Failed failed -> throw new ConfigException(failed.reason());
      case Bootstrap.Outcome.Learned clusterInfo ->
          spy(entrypointAddresses, localAddress, clusterInfo);
    };
  }

  /// Joins gossip, prints the discovered nodes, and returns the exit status.
  private int spy(
      List<Endpoint> entrypointAddresses,
      Endpoint localAddress,
      Bootstrap.Outcome.Learned clusterInfo)
      throws ConfigException {
    Endpoint advertised = advertisedAddress(localAddress, clusterInfo.address());
    var options =
        GossipOptions.of(
            clusterInfo.shredVersion(),
            Map.of(SocketKey.GOSSIP, advertised),
            TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()),
            entrypointAddresses);
    try (GossipService service =
        GossipService.start(
            PacketEngines.local(EngineOptions.ETHERNET),
            PortOptions.bind(localAddress),
            Keypair.generate(),
            options,
            GossipListener.NONE,
            Optional.ofNullable(contactsFile))) {
      discoverNodes(service);
      print(service, clusterInfo.shredVersion());
      boolean hasPeers = !service.node().contacts().isEmpty();
      if (!hasPeers) {
        reportNoNodes(service.node().port().localEndpoint(), advertised);
      }
      return hasPeers ? 0 : EXIT_NO_NODES;
    } catch (PortException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  /// Explains why no node was discovered. An entrypoint has already responded over TCP, when it was
  /// queried for the shred version and this host's address, so UDP is probably blocked.
  private void reportNoNodes(Endpoint localAddress, Endpoint advertised) {
    PrintWriter err = spec.commandLine().getErr();
    err.println(
        "no gossip response in %d s, although an entrypoint responds over TCP; allow UDP port %d in both directions in firewalls and NAT, and check that peers can reach this host at %s"
            .formatted(
                durationSeconds, localAddress.port(), advertised.address().getHostAddress()));
    err.flush();
  }

  /// Returns the address to advertise in gossip. It is the bind address, except that a wildcard IP
  /// address is replaced with `observedAddress`, at which an entrypoint sees this host.
  private static Endpoint advertisedAddress(Endpoint localAddress, IpAddress observedAddress) {
    return localAddress.isAnyLocal() ? observedAddress.withPort(localAddress.port()) : localAddress;
  }

  /// Waits while gossip discovers nodes: for `--seconds`, or until the number of nodes given with
  /// `--until` is known or the service stops. With `--watch`, redraws the table every second.
  private void discoverNodes(GossipService service) {
    PrintWriter err = spec.commandLine().getErr();
    try {
      for (int second = 1; second <= durationSeconds && service.isRunning(); second++) {
        boolean hasEnoughNodes =
            targetNodeCount > 0 && service.node().contacts().size() >= targetNodeCount;
        if (hasEnoughNodes) {
          return;
        }
        TimeUnit.SECONDS.sleep(1);
        if (watch) {
          err.print("\u001b[H\u001b[J"); // Move the cursor home and clear the screen.
          ContactTable.print(rows(service), MAX_WATCH_ROWS, err);
          err.println(second + " s of " + durationSeconds + "; press Ctrl-C to stop");
          err.flush();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private List<ContactRow> rows(GossipService service) {
    return ContactRow.of(service.node().contacts(), filter, sortOrder, System.currentTimeMillis());
  }

  private void print(GossipService service, int clusterShredVersion) {
    PrintWriter out = spec.commandLine().getOut();
    List<ContactRow> rows = rows(service);
    if (json) {
      out.println(ContactJson.of(clusterShredVersion, rows));
    } else if (csv) {
      ContactCsv.print(rows, out);
    } else {
      ContactTable.print(rows, Integer.MAX_VALUE, out);
    }
    out.flush();
  }
}
