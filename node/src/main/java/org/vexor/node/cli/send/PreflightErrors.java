package org.vexor.node.cli.send;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.rpc.TransactionErrorText;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.solana.transaction.TransactionView;

/// Runs the preflight check for a command, and turns its failures into errors for the user. As in
/// the RPC proxy, nothing is sent without a successful simulation.
final class PreflightErrors {
  private static final int MAX_CONCURRENT_CHECKS = 100;

  /// The fee payer cannot pay, so a leader would drop the transaction too.
  private static final Set<String> FEE_ERRORS =
      Set.of("AccountNotFound", "InsufficientFundsForFee");

  private final Map<Signature, Optional<SignatureStatus>> landed = new ConcurrentHashMap<>();

  private PreflightErrors() {}

  /// Checks well-formed transactions concurrently.
  ///
  /// @return those that have landed before, with their statuses if the history has them
  /// @throws ConfigException for the first one whose request or simulation fails
  static Map<Signature, Optional<SignatureStatus>> check(ClusterRpc rpc, List<byte[]> transactions)
      throws ConfigException {
    var checks = new PreflightErrors();
    var eager = new ClusterRpc(rpc.client().failFastOnRateLimit());
    int concurrency = MAX_CONCURRENT_CHECKS;
    List<byte[]> pending = transactions;
    while (true) {
      List<byte[]> left = checks.checkUntilFailure(eager, pending, concurrency);
      if (left.isEmpty()) {
        return checks.landed;
      }
      // This call waits for the end of a rate limit, so its failure is final.
      Optional<ConfigException> error = checks.errorOf(rpc, left.getFirst());
      if (error.isPresent()) {
        throw error.get();
      }
      if (pending.size() - left.size() < concurrency) {
        concurrency = Math.ceilDiv(concurrency, 2);
      }
      pending = left.subList(1, left.size());
    }
  }

  /// Returns the transactions that have failed or were not checked, in order.
  private List<byte[]> checkUntilFailure(
      ClusterRpc rpc, List<byte[]> transactions, int concurrency) {
    var hasFailed = new AtomicBoolean();
    return transactions.stream()
        .gather(
            Gatherers.mapConcurrent(
                concurrency,
                (byte[] each) -> Optional.of(each).filter(_ -> !passes(rpc, each, hasFailed))))
        .flatMap(Optional::stream)
        .toList();
  }

  private boolean passes(ClusterRpc rpc, byte[] transaction, AtomicBoolean hasFailed) {
    if (!hasFailed.get() && errorOf(rpc, transaction).isEmpty()) {
      return true;
    }
    hasFailed.set(true);
    return false;
  }

  private Optional<ConfigException> errorOf(ClusterRpc rpc, byte[] transaction) {
    var view = new TransactionView();
    var _ = view.parseExact(transaction, 0, transaction.length);
    Signature signature = Signature.of(transaction, view.signatureOffset(0));
    try {
      return failureOf(rpc, signature, transaction)
          .map(failure -> new ConfigException(describe(signature, failure)));
    } catch (RpcException e) {
      return Optional.of(
          new ConfigException(
              "not sent, because the preflight simulation could not be run: "
                  + e.getMessage()
                  + (e.code() == RpcException.METHOD_NOT_FOUND
                      ? "; use another RPC node, or --skip-preflight"
                      : "; try again, or use --skip-preflight"),
              e));
    }
  }

  /// Returns the result of the simulation that forbids sending.
  private Optional<JsonNode> failureOf(ClusterRpc rpc, Signature signature, byte[] transaction)
      throws RpcException {
    Optional<JsonNode> failure = rpc.preflight(transaction);
    String error = failure.map(result -> result.path("err").asText()).orElse("");
    if (failure.isEmpty() || error.equals("SignatureFailure")) {
      return failure;
    }
    // A refusal must not hide that the transaction has landed: the user might sign another.
    if (error.equals("AlreadyProcessed")) {
      landed.put(signature, Optional.empty());
      return Optional.empty();
    }
    if (findInHistory(rpc, signature)) {
      return Optional.empty();
    }
    if (!error.equals("BlockhashNotFound")) {
      return failure;
    }
    // The RPC node may be behind, the blockhash may have expired, or the nonce's authority may not
    // have signed. With the node's own blockhash, only the last of these fails.
    return rpc.preflight(transaction, /* replacesBlockhash= */ true);
  }

  private boolean findInHistory(ClusterRpc rpc, Signature signature) throws RpcException {
    try {
      Optional<SignatureStatus> status =
          rpc.signatureStatuses(List.of(signature), true).values().getFirst();
      status.ifPresent(_ -> landed.put(signature, status));
      return status.isPresent();
    } catch (RpcException e) {
      if (e.lacksHistory()) {
        return false;
      }
      throw e;
    }
  }

  private static String describe(Signature signature, JsonNode failure) {
    // Keep the programs' own log messages, and drop the invocation trace.
    String logs =
        failure
            .path("logs")
            .valueStream()
            .map(JsonNode::asText)
            .filter(line -> !line.startsWith("Program ") || line.startsWith("Program log"))
            .collect(Collectors.joining("; "));
    return "not sent, because the preflight simulation failed: "
        + TransactionErrorText.of(failure.path("err")).replaceFirst("\\.$", "")
        + (logs.isEmpty() ? "" : " (" + logs + ")")
        + "; "
        + advice(failure.path("err"))
        + "; the transaction is "
        + abbreviate(signature);
  }

  private static String advice(JsonNode error) {
    if (error.has("InsufficientFundsForRent")) {
      return "leave that account with no lamports or at least the rent-exempt minimum, which"
          + " 'solana rent BYTES' shows";
    }
    return FEE_ERRORS.contains(error.asText())
        ? "fund the fee payer on this cluster"
        : "use --skip-preflight to send it anyway";
  }

  /// A whole signature looks like a secret key, and would be redacted from an error.
  static String abbreviate(Signature signature) {
    return signature.toString().substring(0, 16) + "...";
  }
}
