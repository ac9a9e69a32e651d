package org.vexor.node.cli.send;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.options.LeaderListOptions;
import org.vexor.node.cli.options.MasqueOptions;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.sending.ClusterLink;
import org.vexor.node.sending.GossipOnlySender;
import org.vexor.node.settings.ShownDefault;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;
import org.vexor.runtime.route.Egress;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.landing.SendOptions;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.landing.TransactionSubmitter;
import org.vexor.tpu.leader.FanOut;
import org.vexor.tpu.leader.LeaderFilter;
import org.vexor.tpu.leader.LeaderList;
import org.vexor.turbine.verify.SlotLeaders;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options shared by the commands that send transactions or votes. This class also creates the
/// RPC client, cluster link and sender of those commands.
///
/// A cluster link joins gossip, and can also receive blocks from turbine. The sender is a
/// [TransactionSubmitter] (named after "landing" a transaction in a block) if there is an RPC node,
/// and otherwise a [GossipOnlySender]. A sender's targets are the nodes that it sends to.
public final class LandingOptions {
  private static final long POLL_INTERVAL_NS = 5_000_000;

  /// The timeout of each of these start-up steps: finding the leaders, discovering nodes in gossip,
  /// and receiving the first block.
  private static final long START_TIMEOUT_NS = 15_000_000_000L;

  /// The delay after which the command prints that it is waiting for the leader schedule or for the
  /// connections to the leaders.
  private static final long WAIT_MESSAGE_DELAY_NS = 700_000_000L;

  /// How long to wait for connections to the leaders. It equals the handshake timeout of Agave's
  /// servers.
  private static final long CONNECT_TIMEOUT_NS = 2_000_000_000L;

  @Mixin private final RpcOptions rpcOptions = new RpcOptions();

  @ShownDefault("2")
  @Option(
      names = "--leaders",
      paramLabel = "N",
      description =
          "Leader fanout: number of current and upcoming leaders to send to, 1 to 16 (default 2; without an RPC node or a leader schedule, the leaders are unknown and the default is 16 nodes)")
  private @Nullable Integer leaderFanout;

  @Option(
      names = "--commitment",
      paramLabel = "LEVEL",
      defaultValue = "confirmed",
      description =
          "Commitment level to wait for: processed, confirmed or finalized; ignored for votes and without an RPC node (default ${DEFAULT-VALUE})")
  private String commitment = "confirmed";

  @Option(
      names = "--strict-leader-keys",
      description =
          "Send only to leaders whose TLS key is their identity key; this excludes Firedancer validators, which use a separate TLS key. Requires an RPC node")
  private boolean strictLeaderKeys;

  @Option(names = "--skip-preflight", description = "Skip the preflight simulation on the RPC node")
  private boolean skipsPreflight;

  @Mixin private final LinkOptions linkOptions = new LinkOptions();

  private Optional<LeaderList> leaderList = Optional.empty();

  /// Opens the leader list that `options` name, and applies it to the senders that are started
  /// later. The options are a separate group, because they do not apply to votes.
  ///
  /// @return the list, which the caller closes; null if none is set
  @Nullable LeaderList applyLeaderList(LeaderListOptions options, PrintWriter messages)
      throws ConfigException {
    leaderList = options.openNonEmpty(messages);
    return leaderList.orElse(null);
  }

  /// Applies `--cluster`. It supplies the entrypoints only if gossip is needed or a bind address is
  /// set, because joining gossip delays the first transaction.
  ///
  /// @throws ConfigException if a localnet does not respond, or gossip would bypass a required
  ///   proxy
  public void applyCluster(boolean needsGossip, MasqueOptions masque) throws ConfigException {
    if (hasEntrypoints()) {
      return;
    }
    List<String> entrypoints = rpcOptions.clusterEntrypoints();
    if (!entrypoints.isEmpty() && (needsGossip || linkOptions.hasBindAddress())) {
      masque.requireDirectGossipAllowed("joining the gossip of --cluster");
      linkOptions.setEntrypoints(entrypoints);
    }
  }

  /// Applies `--cluster` or, if no option selects a cluster, the Solana CLI configuration.
  void applyDefaults(SolanaConfig config, MasqueOptions masque, PrintWriter messages)
      throws ConfigException {
    applyCluster(false, masque);
    if (!hasRpc() && !hasEntrypoints()) {
      rpcOptions.apply(config, messages);
    }
  }

  /// Runs the preflight check on transactions, unless `--skip-preflight` is set.
  ///
  /// @return those that turn out to have landed before, with their statuses if those are known
  Map<Signature, Optional<SignatureStatus>> preflight(
      ClusterRpc clusterRpc, List<byte[]> transactions) throws ConfigException {
    return skipsPreflight ? Map.of() : PreflightErrors.check(clusterRpc, transactions);
  }

  /// Whether an RPC node is configured.
  boolean hasRpc() {
    return rpcOptions.isSet();
  }

  /// Creates a client for the configured RPC nodes. The caller must close it.
  public RpcClient createRpcClient() throws ConfigException {
    return rpcOptions.createClient();
  }

  /// Returns the leader fanout, key check and commitment level that the options select.
  SendOptions sendOptions() throws ConfigException {
    FanOut fanOut = FanOut.DEFAULT.withLeaders(leaderCount(FanOut.DEFAULT.leaders()));
    return ConfigException.parse(
        "--commitment",
        () ->
            new SendOptions(fanOut, strictLeaderKeys, commitment.toLowerCase(Locale.ROOT))
                .withLeaderFilter(leaderList.isPresent() ? leaderList.get() : LeaderFilter.ALL));
  }

  /// Returns the value of `--leaders`, or `defaultCount` if it is not set.
  private int leaderCount(int defaultCount) throws ConfigException {
    int count = leaderFanout == null ? defaultCount : leaderFanout;
    if (count < 1 || count > FanOut.MAX_LEADERS) {
      throw new ConfigException(
          "--leaders " + count + " is out of range: must be 1 to " + FanOut.MAX_LEADERS);
    }
    return count;
  }

  /// See [RpcOptions#localAddress].
  public Endpoint localAddress() throws ConfigException {
    return rpcOptions.localAddress();
  }

  /// Like [#createGossipLink], but without `--entrypoint`, the options `--gossip-bind` and
  /// `--tvu-bind` cause a warning instead of an error.
  public Optional<ClusterLink> createLink(PrintWriter messages) throws ConfigException {
    if (hasEntrypoints()) {
      return createGossipLink(messages);
    }
    if (linkOptions.hasBindAddress()) {
      ProcessLog.of(messages)
          .warn("--gossip-bind and --tvu-bind have no effect without --entrypoint");
    }
    return Optional.empty();
  }

  /// Creates a cluster link that is not yet started. Returns empty if `--entrypoint` is not set.
  ///
  /// @throws ConfigException if `--gossip-bind` or `--tvu-bind` is set without `--entrypoint`, an
  ///   address is invalid, or the query to the entrypoints fails
  public Optional<ClusterLink> createGossipLink(PrintWriter messages) throws ConfigException {
    return linkOptions.createLink(messages);
  }

  /// Opens a sender that finds its targets through gossip alone, without an RPC node.
  ///
  /// @param schedule the leader schedule, if one is configured
  /// @param egress the network paths to send on: direct, or through a MASQUE proxy
  /// @param identity the key with which the sender authenticates its QUIC connections
  /// @param listener is notified of each delivery step of a transaction
  /// @throws ConfigException if `--entrypoint` is not set, `--strict-leader-keys` is set, or no
  ///   target is found
  GossipOnlySender startBroadcast(
      Optional<SlotLeaders> schedule,
      Egress egress,
      Keypair identity,
      HistoryListener listener,
      PrintWriter messages)
      throws ConfigException {
    if (!hasEntrypoints()) {
      throw new ConfigException(
          "no cluster is configured: set --cluster NAME, --rpc URL or --entrypoint HOST:PORT");
    }
    if (strictLeaderKeys) {
      throw new ConfigException(
          "--strict-leader-keys requires an RPC node: set --rpc URL, or omit the option");
    }
    int maxTargets =
        leaderCount(schedule.isPresent() ? FanOut.DEFAULT.leaders() : FanOut.MAX_LEADERS);
    var sendOptions =
        new SendOptions(
            FanOut.DEFAULT.withLeaders(maxTargets),
            false,
            "confirmed",
            true,
            sendOptions().leaderFilter());
    GossipOnlySender sender;
    try {
      sender =
          GossipOnlySender.join(
              new GossipOnlySender.Dependencies(
                  linkOptions.createLinkWithoutRpc(messages),
                  schedule,
                  sendOptions,
                  linkOptions.defaultBindAddress().toSocketAddress(),
                  egress,
                  identity,
                  listener),
              Duration.ofNanos(START_TIMEOUT_NS));
    } catch (PortException | IllegalStateException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
    boolean _ = await(sender::connect, CONNECT_TIMEOUT_NS);
    if (sender.leaders().isEmpty()) {
      sender.close();
      throw new ConfigException(
          leaderList
              .map(list -> "no node that the " + list + " allows was found in gossip")
              .orElseGet(() -> noTargetMessage(sender.link())));
    }
    return sender;
  }

  private static String noTargetMessage(ClusterLink link) {
    int voterCount = link.voters().all().size();
    int tpuNodeCount = link.tpuNodes().size();
    String hint = ": set --rpc URL, --leader PUBKEY or --leader-schedule FILE";
    return voterCount > 0
        ? "none of the " + voterCount + " voting nodes advertises a TPU port" + hint
        : tpuNodeCount == 0
            ? "no node in gossip advertises a TPU port" + hint
            : "cannot identify the leader among "
                + tpuNodeCount
                + " nodes, because gossip carries no votes (as on Alpenglow)"
                + hint;
  }

  /// Whether gossip entrypoints are configured.
  public boolean hasEntrypoints() {
    return linkOptions.hasEntrypoints();
  }

  /// Starts a sender that uses an RPC node, and waits until it knows at least one leader. If there
  /// is a cluster link, this method then waits for the leaders to appear in gossip and, if the link
  /// receives blocks, for the first block. Finally it waits for the connections to the leaders.
  /// Each of these later waits has a timeout, after which the sender is used anyway.
  ///
  /// @param clusterLink the cluster link, if any; closing the returned sender closes it
  /// @param egress the network paths to send on: direct, or through a MASQUE proxy
  /// @param identity the key with which the sender authenticates its QUIC connections
  /// @param listener is notified of each delivery step of a transaction
  /// @param warnings receives messages about slow start-up steps, and the sender's later warnings
  /// @throws ConfigException if the sender cannot be started, or no leader is known before the
  ///   timeout
  public TransactionSubmitter startSender(
      ClusterRpc clusterRpc,
      Optional<ClusterLink> clusterLink,
      Egress egress,
      Keypair identity,
      HistoryListener listener,
      Consumer<String> warnings)
      throws ConfigException {
    TransactionSubmitter sender =
        createSubmitter(clusterRpc, clusterLink, egress, identity, listener, warnings);
    SendTransactionService service = sender.service();
    sender.subscribeSlots();
    try {
      sender.start();
    } catch (PortException e) {
      sender.close();
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
    if (!await(() -> !service.plan().targets().isEmpty(), WAIT_MESSAGE_DELAY_NS)) {
      warnings.accept("waiting for the leader schedule from " + rpcOptions.primaryUrl());
    }
    if (!await(() -> !service.plan().targets().isEmpty())) {
      sender.close();
      throw new ConfigException(
          sender.rpcFailure().or(service.plan()::problem).orElse("no leader is known"));
    }
    if (clusterLink.isPresent()
        && !await(() -> clusterLink.get().hasContactInfoFor(service.plan().targets()))) {
      warnings.accept(
          "the next leaders are not in gossip yet; using their addresses from the RPC node");
    }
    if (clusterLink.isPresent() && !await(clusterLink.get()::hasReceivedBlock)) {
      warnings.accept(
          "no complete block from turbine yet; using the RPC node for transaction status");
    }
    // Wait for the connections, or the first transactions would miss their slots during the
    // handshakes. The wait is limited, because a leader may be unresponsive.
    if (!await(service::isConnected, WAIT_MESSAGE_DELAY_NS)) {
      warnings.accept("connecting to the next leaders");
      boolean _ = await(service::isConnected, CONNECT_TIMEOUT_NS - WAIT_MESSAGE_DELAY_NS);
    }
    return sender;
  }

  private TransactionSubmitter createSubmitter(
      ClusterRpc clusterRpc,
      Optional<ClusterLink> clusterLink,
      Egress egress,
      Keypair identity,
      HistoryListener listener,
      Consumer<String> warnings)
      throws ConfigException {
    try {
      InetSocketAddress bindAddress = localAddress().toSocketAddress();
      // The argument 1 is the number of local UDP ports to send from.
      return new TransactionSubmitter(
          clusterRpc,
          clusterLink,
          loops -> egress.leaders(loops, bindAddress, 1, identity),
          sendOptions(),
          listener,
          warnings);
    } catch (IOException | IllegalStateException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  /// Like [#await(BooleanSupplier, long)], with the timeout of a start-up step.
  private static boolean await(BooleanSupplier condition) {
    return await(condition, START_TIMEOUT_NS);
  }

  /// Polls `condition` until it is true, and returns false if the timeout expires first.
  public static boolean await(BooleanSupplier condition, long timeoutNs) {
    long startNs = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - startNs > timeoutNs) {
        return false;
      }
      LockSupport.parkNanos(POLL_INTERVAL_NS);
    }
    return true;
  }
}
