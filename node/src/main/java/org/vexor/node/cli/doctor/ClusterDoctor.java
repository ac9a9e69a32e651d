package org.vexor.node.cli.doctor;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;
import org.vexor.runtime.cluster.ClockSkew;
import org.vexor.runtime.cluster.ClusterConfig;
import org.vexor.runtime.cluster.Consensus;
import org.vexor.runtime.cluster.Entrypoints;
import org.vexor.runtime.cluster.EpochFollower;
import org.vexor.runtime.cluster.JoinPlan;
import org.vexor.runtime.cluster.PortCheck;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcClients;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.RpcUrl;

/// Checks what `vexor run` needs from a cluster and from the network path to it: entrypoints, open
/// ports, the clock, RPC methods, gossip, shreds, repair and finalization certificates. It joins
/// the cluster with a temporary identity. Its report contains no secrets, such as an API key in an
/// RPC URL. Not thread-safe.
final class ClusterDoctor {
  private static final Duration PORT_CHECK_TIMEOUT = Duration.ofSeconds(2);

  /// The fix that is suggested when a query to the RPC node fails.
  private static final String RPC_FIX = "check the URL, or set another RPC node with --rpc";

  private static final String[] PORT_CHECKS = {"gossip_port", "tvu_port"};
  private static final String[] JOIN_CHECKS = {"gossip", "shreds", "repair", "certificate"};
  private static final String[] RPC_METHOD_CHECKS = {
    "lookup_tables", "leader_schedule", "validator_set"
  };

  private final ClusterSetup setup;
  private final ClusterConfig config;
  private final Endpoint tvuAddress;
  private final InstantSource wallClock;
  private final LongSupplier clockNs;
  private final ClusterReport report;

  /// An RPC query that returns the text to show in the report.
  private interface RpcQuery {
    String run() throws RpcException;
  }

  /// Creates the checks for one cluster.
  ///
  /// @param clockNs a monotonic clock in nanoseconds
  /// @param report receives the result of each check
  ClusterDoctor(
      ClusterSetup setup, InstantSource wallClock, LongSupplier clockNs, ClusterReport report) {
    this.setup = setup;
    this.config = setup.cluster();
    this.tvuAddress = setup.tvuAddress();
    this.wallClock = wallClock;
    this.clockNs = clockNs;
    this.report = report;
  }

  /// Runs the checks. A check whose prerequisite has failed is reported as skipped.
  ///
  /// @param timeout how long to wait for peers, shreds, a repair response and a finalization
  ///   certificate
  /// @param runningNode the process ID of the configured node if it is running; its ports are then
  ///   left alone
  void examine(Duration timeout, OptionalLong runningNode) throws InterruptedException {
    Optional<Entrypoints.Survey> survey = checkEntrypoints();
    String skipReason =
        runningNode.isPresent()
            ? "the node is running (process %d); see 'vexor status'"
                .formatted(runningNode.getAsLong())
            : "needs an entrypoint";
    Optional<JoinPlan> plan = survey.filter(_ -> runningNode.isEmpty()).map(this::checkPorts);
    if (plan.isEmpty()) {
      report.addSkipped(skipReason, PORT_CHECKS);
    }
    Optional<EpochFollower> follower = checkRpc();
    try {
      if (plan.isEmpty()) {
        report.addSkipped(skipReason, JOIN_CHECKS);
      } else {
        new TrialNode(setup, plan.get(), follower, clockNs).run(timeout, report);
      }
    } catch (PortException e) {
      report.addProblem(
          "gossip",
          String.valueOf(e.getMessage()),
          setup.routes().proxyUsage().hasBoundPorts()
              ? "check --bound-udp and --bound-udp-ports of the proxy"
              : "if a port is in use, stop the running node, or choose free ports with --tvu-bind and --gossip-bind");
      report.addSkipped("needs gossip", "shreds", "repair", "certificate");
    } finally {
      follower.ifPresent(EpochFollower::close);
    }
  }

  /// Reports every check as skipped.
  void skipAll(String reason) {
    report.addSkipped(reason, "entrypoint");
    report.addSkipped(reason, PORT_CHECKS);
    skipRpc(reason);
    report.addSkipped(reason, JOIN_CHECKS);
  }

  private void skipRpc(String reason) {
    report.addSkipped(reason, "rpc", "clock");
    report.addSkipped(reason, RPC_METHOD_CHECKS);
  }

  /// Queries the entrypoints. Returns their responses, or empty if the node could not join.
  private Optional<Entrypoints.Survey> checkEntrypoints() {
    if (config.entrypoints().isEmpty()) {
      report.addSkipped("no entrypoint is configured", "entrypoint");
      return Optional.empty();
    }
    Entrypoints.Survey survey =
        config
            .entrypoints()
            .query(setup.routes().proxyUsage().localAddress(config.gossip(tvuAddress)));
    String fix = "check --entrypoint, DNS, and that outbound TCP to the entrypoints is allowed";
    if (survey.answers().isEmpty()
        || (survey.shredVersion().isEmpty() && setup.shredVersion().isEmpty())) {
      report.addProblem("entrypoint", survey.problem(), fix);
      return Optional.empty();
    }
    if (survey.addresses().isEmpty()
        && !setup.routes().proxyUsage().isAvailable()
        && setup.ports().publicAddress().isEmpty()
        && tvuAddress.isAnyLocal()) {
      report.addProblem(
          "entrypoint",
          "reachable only through an HTTP proxy, which hides this host's address",
          "allow direct outbound TCP to an entrypoint, or set --public-address");
      return Optional.empty();
    }
    int shredVersion = shredVersion(survey);
    if (!survey.versions().isEmpty() && !survey.versions().contains(shredVersion)) {
      report.addProblem(
          "entrypoint",
          "the cluster has shred version %d, not %d"
              .formatted(survey.versions().getFirst(), shredVersion),
          "correct --shred-version, or leave it out");
      return Optional.empty();
    }
    String summary =
        "%d of %d report shred version %d; this host is seen as %s"
            .formatted(
                Collections.frequency(survey.versions(), shredVersion),
                survey.answers().size() + survey.failures().size(),
                shredVersion,
                seenAddress(survey).address().getHostAddress());
    if (survey.failures().isEmpty()) {
      report.addOk("entrypoint", summary);
    } else {
      report.addWarning(
          "entrypoint",
          summary + "; no response from " + String.join(", ", survey.failures()),
          fix);
    }
    return Optional.of(survey);
  }

  private int shredVersion(Entrypoints.Survey survey) {
    return setup.shredVersion().orElseGet(() -> survey.shredVersion().orElseThrow());
  }

  /// This host's address as the entrypoints see it, which may be that of a proxy.
  private static Endpoint seenAddress(Entrypoints.Survey survey) {
    return survey.addresses().isEmpty()
        ? survey.answers().getFirst().answer().address().withPort(0)
        : survey.addresses().getFirst();
  }

  /// Checks that an entrypoint can reach the gossip and TVU ports, and returns the parameters for
  /// joining the cluster.
  private JoinPlan checkPorts(Entrypoints.Survey survey) {
    if (setup.routes().proxyUsage().hasBoundPorts()) {
      report.addSkipped("the node receives on ports of the MASQUE proxy", PORT_CHECKS);
    } else if (survey.addresses().isEmpty()) {
      report.addSkipped("the entrypoints see only a proxy", PORT_CHECKS);
    } else {
      checkPort("gossip_port", config.gossip(tvuAddress), survey);
      checkPort("tvu_port", tvuAddress, survey);
    }
    return new JoinPlan(
        Keypair.generate(),
        shredVersion(survey),
        config.gossip(tvuAddress),
        seenAddress(survey),
        survey.resolved(),
        Optional.empty());
  }

  private void checkPort(String checkName, Endpoint bindAddress, Entrypoints.Survey survey) {
    String port =
        bindAddress.port() == 0 ? "an ephemeral UDP port" : "UDP port " + bindAddress.port();
    switch (PortCheck.of(bindAddress, survey, PORT_CHECK_TIMEOUT)) {
      case PortCheck.Reachable _ -> report.addOk(checkName, "the entrypoint reaches " + port);
      case PortCheck.Unreachable _ ->
          report.addProblem(
              checkName,
              "the entrypoint cannot reach " + port,
              "allow it in the firewall, and forward it if this host is behind NAT");
      case PortCheck.Failed(String reason) -> report.addSkipped(reason, checkName);
    }
  }

  /// Runs the checks that need the RPC node. Returns a started [EpochFollower], which keeps the
  /// leader schedule, stakes and validator sets up to date and which the caller must close. Returns
  /// empty if the RPC node does not respond or the leader schedule could not be fetched.
  private Optional<EpochFollower> checkRpc() {
    if (config.rpc().isEmpty()) {
      skipRpc("no RPC node is configured");
      return Optional.empty();
    }
    RpcClients clients = config.rpcClients(wallClock);
    try (RpcClient client = clients.open()) {
      var rpc = new ClusterRpc(client);
      boolean isResponding =
          runCheck(
              "rpc",
              () ->
                  "%s: slot %d, version %s, genesis hash %s"
                      .formatted(
                          config.rpc().stream()
                              .map(RpcUrl::toString)
                              .collect(Collectors.joining(", ")),
                          rpc.slot(),
                          orUnknown(() -> client.call("getVersion").path("solana-core").asText()),
                          orUnknown(() -> rpc.genesisHash().toString())));
      checkClock(client.clockOffset());
      if (!isResponding) {
        report.addSkipped("needs an RPC node", RPC_METHOD_CHECKS);
        return Optional.empty();
      }
      // Warn if any of the configured RPC nodes has failed or lags behind.
      if (!client.problems().isEmpty()) {
        report.addWarning("rpc_failover", String.join("; ", client.problems()), RPC_FIX);
      }
      checkLookupTables(rpc);
      EpochFollower follower = EpochFollower.start(clients.openWithPriority());
      EpochFollower.Known epochState = follower.latestPoll();
      report.addOk(
          "leader_schedule",
          "slot %d, epoch %d; leaders known to slot %d; %d staked identities"
              .formatted(
                  epochState.slot(),
                  epochState.epoch(),
                  epochState.lastSlot(),
                  follower.stakes().size()));
      checkValidatorSet(follower);
      return Optional.of(follower);
    } catch (RpcException e) {
      report.addProblem("leader_schedule", String.valueOf(e.getMessage()), RPC_FIX);
      report.addSkipped("needs the leader schedule", "validator_set");
      return Optional.empty();
    }
  }

  /// Returns the result of an optional RPC query, or `unknown` with the error code if the query
  /// fails. A failure is tolerated because RPC providers may block such methods.
  private static String orUnknown(RpcQuery query) {
    try {
      return query.run();
    } catch (RpcException e) {
      return "unknown (error " + e.code() + ")";
    }
  }

  /// Runs `query` as the check named `name`, reports the result, and returns whether the query
  /// succeeded.
  private boolean runCheck(String name, RpcQuery query) {
    try {
      report.addOk(name, query.run());
      return true;
    } catch (RpcException e) {
      report.addProblem(name, String.valueOf(e.getMessage()), RPC_FIX);
      return false;
    }
  }

  /// Checks that the RPC node serves address lookup tables, which the account filters of
  /// transaction streams need. The query is for a dummy address; only its success matters.
  private void checkLookupTables(ClusterRpc rpc) {
    try {
      var _ = rpc.addressTables(List.of(Pubkey.ZERO));
      report.addOk("lookup_tables", "getMultipleAccounts is available");
    } catch (RpcException e) {
      report.addWarning(
          "lookup_tables", "streams with account filters will fail: " + e.getMessage(), RPC_FIX);
    }
  }

  /// Checks this host's clock against that of the RPC node. `offset` is the difference between the
  /// two, taken from the `Date` header of an HTTP response; empty if there was no such header.
  private void checkClock(Optional<Duration> offset) {
    if (offset.isEmpty()) {
      report.addSkipped("no Date header from the RPC node", "clock");
      return;
    }
    ClockSkew.describe(offset.get())
        .ifPresentOrElse(
            reason -> report.addProblem("clock", reason, ClockSkew.FIX),
            () ->
                report.addOk(
                    "clock",
                    "within %d s of the RPC node's".formatted(offset.get().abs().toSeconds() + 1)));
  }

  /// Checks that the current epoch's validator set is available. It is needed to verify the
  /// certificates of Alpenglow consensus; the older Tower consensus has no certificates.
  private void checkValidatorSet(EpochFollower follower) {
    Optional<RankMap> validatorSet = follower.ranks(follower.latestPoll().slot());
    if (validatorSet.isPresent()) {
      report.addOk(
          "validator_set",
          "%d validators in epoch %d"
              .formatted(validatorSet.get().validators().size(), validatorSet.get().epoch()));
    } else if (follower.clusterParameters().consensus() instanceof Consensus.Tower) {
      report.addSkipped("the cluster runs Tower consensus", "validator_set");
    } else {
      report.addProblem("validator_set", follower.ranksFailure().orElse("not available"), RPC_FIX);
    }
  }
}
