package org.vexor.node.cli.send;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.vexor.node.cli.options.IdentityOption;
import org.vexor.node.cli.options.LeaderListOptions;
import org.vexor.node.cli.options.LeaderOptions;
import org.vexor.node.cli.options.MasqueOptions;
import org.vexor.node.cli.options.OptionEffects;
import org.vexor.node.cli.options.Validated;
import org.vexor.node.sending.GossipOnlySender;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.landing.SendOptions;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.landing.Submission;
import org.vexor.tpu.landing.TransactionSubmitter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `vexor send`: sends signed transactions to the leaders. A transaction has "landed" when it is
/// included in a block. The sender is a [TransactionSubmitter] if there is an RPC node, and
/// otherwise a [GossipOnlySender].
@Command(
    name = "send",
    description = {
      "Send signed transactions to the leaders until they land.",
      "Example: vexor send --cluster devnet --commitment finalized transaction.b64",
      "With an RPC node, transactions that have already reached the --commitment level are skipped. Without --cluster, --rpc or --entrypoint, the RPC URL comes from the Solana CLI configuration.",
      "With only --entrypoint, the leaders come from --leader or --leader-schedule. If neither is set, transactions go to at most 16 nodes: voting nodes or, if gossip carries no votes (Alpenglow), nodes with a TPU port.",
      "Without an RPC node, execution results are unknown, so the exit status is 1. Transactions are resent until they appear in turbine blocks. This requires --leader, --leader-schedule or a cluster with a single voting node; otherwise each is sent once to each node."
    },
    exitCodeList = {"1:A transaction failed, or its outcome is unknown"})
public final class SendCommand implements Callable<Integer>, Validated, OptionEffects.Conditional {
  private static final long POLL_INTERVAL_NS = 5_000_000;

  /// Agave queries its long-term storage for each signature in turn, so the history is searched
  /// before sending only for this many transactions.
  private static final int MAX_HISTORY_SEARCH = 16;

  @Spec private CommandSpec spec;

  @Parameters(
      arity = "1..*",
      paramLabel = "FILE|TEXT|-",
      description =
          "Signed transactions: a file, - for standard input, or inline text; binary, base64, base58, hex or a JSON byte array; several on separate lines")
  private List<String> transactionSources = List.of();

  @Option(
      names = "--json",
      description = "Print one JSON line per transaction, with its delivery history")
  private boolean json;

  @Mixin private final IdentityOption identityOption = new IdentityOption();
  @Mixin private final LandingOptions landingOptions = new LandingOptions();
  @Mixin private final LeaderOptions leaderOptions = new LeaderOptions();
  @Mixin private final LeaderListOptions leaderListOptions = new LeaderListOptions();
  @Mixin private final MasqueOptions masqueOptions = new MasqueOptions();

  @Override
  public void checkEffects(OptionEffects effects) {
    effects.warnUnless(
        landingOptions.hasRpc(), "without an RPC node", "--commitment", "--skip-preflight", "--ws");
  }

  @Override
  public List<String> validationWarnings() {
    return landingOptions.hasEntrypoints() && !landingOptions.hasRpc()
        ? List.of(
            "--entrypoint is set without an RPC node, so 'vexor send' cannot learn whether a transaction succeeded, and exits with 1; set --rpc")
        : List.of();
  }

  @Override
  public Integer call() throws ConfigException {
    List<TransactionView> parsedTransactions = new ArrayList<>();
    for (String source : transactionSources) {
      parsedTransactions.addAll(TransactionFiles.transactions(source, System.in));
    }
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter messages = spec.commandLine().getErr();
    landingOptions.applyDefaults(SolanaConfig.ofCurrentUser(spec), masqueOptions, messages);
    OptionEffects.report(spec);
    // Print the delivery steps only if there is exactly one transaction and --json is not set.
    HistoryListener stepListener =
        json || parsedTransactions.size() > 1
            ? HistoryListener.NONE
            : LandingReport.stepPrinter(out);
    if (!landingOptions.hasRpc()) {
      return sendWithoutRpc(parsedTransactions, stepListener, out, messages);
    }
    if (leaderOptions.isSet()) {
      throw new ConfigException(
          "--leader and --leader-schedule cannot be used with an RPC node, which provides the leader schedule; use --entrypoint without --rpc or --cluster");
    }
    try (var _ = landingOptions.applyLeaderList(leaderListOptions, messages);
        RpcClient client = landingOptions.createRpcClient();
        MasqueOptions.Outbound outbound = masqueOptions.open(messages)) {
      ClusterRpc rpc = new ClusterRpc(client);
      try (TransactionSubmitter submitter =
          landingOptions.startSender(
              rpc,
              landingOptions.createLink(messages),
              outbound.egress(),
              identityOption.keypair(),
              stepListener,
              messages::println)) {
        return sendWithRpc(parsedTransactions, rpc, submitter.service(), out);
      }
    } catch (RpcException e) {
      throw new ConfigException(e.getMessage() + "; nothing was sent", e);
    }
  }

  /// Sends without an RPC node, finding the targets through gossip, and returns the exit code.
  private int sendWithoutRpc(
      List<TransactionView> parsedTransactions,
      HistoryListener stepListener,
      PrintWriter out,
      PrintWriter messages)
      throws ConfigException {
    try (var _ = landingOptions.applyLeaderList(leaderListOptions, messages);
        MasqueOptions.Outbound outbound = masqueOptions.open(messages);
        GossipOnlySender gossipOnly =
            landingOptions.startBroadcast(
                leaderOptions.slotLeaders(),
                outbound.egress(),
                identityOption.keypair(),
                stepListener,
                messages)) {
      List<Signature> signatures = firstSignatures(parsedTransactions);
      for (int i = 0; i < parsedTransactions.size(); i++) {
        Submission _ = gossipOnly.submit(signatures.get(i), parsedTransactions.get(i).bytes());
      }
      boolean isSettled = gossipOnly.awaitEndings() == Set.copyOf(signatures).size();
      LandingReport report = new LandingReport(gossipOnly.history(), signatures, Optional.empty());
      printReport(report, signatures, out);
      if (gossipOnly.receivesBlocks() && !gossipOnly.link().hasReceivedBlock()) {
        messages.println(
            "no complete block arrived from turbine; the transactions may still have landed");
      } else if (!gossipOnly.receivesBlocks()) {
        messages.println(
            "cannot confirm the transactions: set --rpc URL, or --leader-schedule FILE with a reachable --tvu-bind");
      } else {
        messages.println(
            isSettled
                ? "the transactions are in blocks, but may have failed; to get their results, send the same bytes with --rpc URL"
                : "a transaction is not in a block that the cluster has built on; check its status");
      }
      return report.isSuccess() ? 0 : 1;
    }
  }

  /// Returns the first signature of each transaction, which identifies it.
  private static List<Signature> firstSignatures(List<TransactionView> parsedTransactions) {
    return parsedTransactions.stream()
        .map(view -> Signature.of(view.bytes(), view.signatureOffset(0)))
        .toList();
  }

  private void printReport(LandingReport report, List<Signature> signatures, PrintWriter out) {
    if (json) {
      report.printJson(out);
      return;
    }
    if (signatures.size() == 1) {
      out.println("signature  " + signatures.getFirst());
    }
    report.printText(out);
  }

  /// Sends the transactions that have not yet landed at the required commitment level, waits for
  /// their outcomes, and returns the exit code.
  private int sendWithRpc(
      List<TransactionView> parsedTransactions,
      ClusterRpc rpc,
      SendTransactionService service,
      PrintWriter out)
      throws ConfigException, RpcException {
    List<Signature> signatures = firstSignatures(parsedTransactions);
    Map<Signature, SignatureStatus> landedStatuses = findLandedStatuses(rpc, signatures);
    for (int i = 0; i < signatures.size(); i++) {
      if (landedStatuses.containsKey(signatures.get(i)) && !parsedTransactions.get(i).verify()) {
        throw new ConfigException(
            "transaction %s has an invalid signature, and another transaction with that ID has landed; nothing was sent"
                .formatted(PreflightErrors.abbreviate(signatures.get(i))));
      }
    }
    SendOptions sendOptions = landingOptions.sendOptions();
    // Simulate all transactions first, so that none has been sent if one of them is refused.
    Map<Signature, Optional<SignatureStatus>> processed =
        landingOptions.preflight(
            rpc,
            IntStream.range(0, signatures.size())
                .filter(i -> !landedStatuses.containsKey(signatures.get(i)))
                .mapToObj(i -> parsedTransactions.get(i).bytes())
                .toList());
    processed.forEach(
        (signature, status) -> status.ifPresent(found -> landedStatuses.put(signature, found)));
    var report =
        new LandingReport(service.history(), signatures, Optional.of(sendOptions.commitment()));
    for (int i = 0; i < parsedTransactions.size(); i++) {
      Signature signature = signatures.get(i);
      SignatureStatus status = landedStatuses.get(signature);

      if (status != null && sendOptions.isSatisfiedBy(status.commitment())) {
        report.landedBefore(signature, status);
      } else {
        service.submit(service.newRequest(signature, parsedTransactions.get(i).bytes()));
        if (status == null && processed.containsKey(signature)) {
          service.onAlreadyProcessed(signature);
        }
      }
    }
    while (service.unconfirmedCount() > 0) {
      LockSupport.parkNanos(POLL_INTERVAL_NS);
    }
    printReport(report, signatures, out);
    return report.isSuccess() ? 0 : 1;
  }

  /// Returns the statuses of the transactions that have already landed, at any commitment level. Of
  /// a larger batch, the preflight check or the proof of expiry finds the old ones.
  private static Map<Signature, SignatureStatus> findLandedStatuses(
      ClusterRpc rpc, List<Signature> signatures) throws RpcException {
    List<Optional<SignatureStatus>> statuses = fetchStatuses(rpc, signatures);
    Map<Signature, SignatureStatus> landedStatuses = new HashMap<>();
    for (int i = 0; i < signatures.size(); i++) {
      Signature signature = signatures.get(i);
      statuses.get(i).ifPresent(status -> landedStatuses.put(signature, status));
    }
    return landedStatuses;
  }

  private static List<Optional<SignatureStatus>> fetchStatuses(
      ClusterRpc rpc, List<Signature> signatures) throws RpcException {
    if (signatures.size() <= MAX_HISTORY_SEARCH) {
      try {
        return rpc.signatureStatuses(signatures, true).values();
      } catch (RpcException e) {
        if (e.code() == RpcException.NO_RESPONSE) {
          throw e;
        }
      }
    }
    return rpc.signatureStatuses(signatures);
  }
}
