package org.vexor.node.cli.send;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.vexor.node.cli.common.UserException;
import org.vexor.serve.rpc.TransactionErrorText;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;

/// Runs the preflight check for a command, and turns its failures into errors for the user.
final class PreflightErrors {
  private static final int MAX_CONCURRENT_CHECKS = 100;

  /// Simulation errors that do not prevent sending. `BlockhashNotFound` can come from a lagging RPC
  /// node that does not know a new blockhash yet. `AlreadyProcessed` means that the transaction is
  /// already in a block.
  private static final Set<String> IGNORED_ERRORS = Set.of("BlockhashNotFound", "AlreadyProcessed");

  /// The fee payer cannot pay, so a leader would drop the transaction too.
  private static final Set<String> FEE_ERRORS =
      Set.of("AccountNotFound", "InsufficientFundsForFee");

  private PreflightErrors() {}

  /// Checks the transactions concurrently. If the RPC node does not offer simulations, only the
  /// signatures are verified.
  ///
  /// @throws UserException for the first one whose request fails, or whose error is not in
  ///   [#IGNORED_ERRORS]
  static void check(ClusterRpc rpc, List<byte[]> transactions) throws UserException {
    var eager = new ClusterRpc(rpc.client().failFastOnRateLimit());
    int concurrency = MAX_CONCURRENT_CHECKS;
    List<byte[]> pending = transactions;
    while (true) {
      List<byte[]> left = checkUntilFailure(eager, pending, concurrency);
      if (left.isEmpty()) {
        return;
      }
      // This call waits for the end of a rate limit, so its failure is final.
      Optional<UserException> error = errorOf(rpc, left.getFirst());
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
  private static List<byte[]> checkUntilFailure(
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

  private static boolean passes(ClusterRpc rpc, byte[] transaction, AtomicBoolean hasFailed) {
    if (!hasFailed.get() && errorOf(rpc, transaction).isEmpty()) {
      return true;
    }
    hasFailed.set(true);
    return false;
  }

  private static Optional<UserException> errorOf(ClusterRpc rpc, byte[] transaction) {
    Optional<JsonNode> failedSimulation;
    try {
      failedSimulation = rpc.preflight(transaction);
    } catch (RpcException e) {
      return e.code() == RpcException.METHOD_NOT_FOUND
          ? Optional.empty()
          : Optional.of(
              new UserException(
                  "not sent, because the preflight simulation could not be run: "
                      + e.getMessage()
                      + "; try again, or use --skip-preflight",
                  e));
    }
    if (failedSimulation.isPresent()
        && !IGNORED_ERRORS.contains(failedSimulation.get().path("err").asText())) {
      // Keep the programs' own log messages, and drop the invocation trace.
      String logs =
          failedSimulation
              .get()
              .path("logs")
              .valueStream()
              .map(JsonNode::asText)
              .filter(line -> !line.startsWith("Program ") || line.startsWith("Program log"))
              .collect(Collectors.joining("; "));
      return Optional.of(
          new UserException(
              "not sent, because the preflight simulation failed: "
                  + TransactionErrorText.of(failedSimulation.get().path("err"))
                      .replaceFirst("\\.$", "")
                  + (logs.isEmpty() ? "" : " (" + logs + ")")
                  + (FEE_ERRORS.contains(failedSimulation.get().path("err").asText())
                      ? "; fund the fee payer on this cluster"
                      : "; use --skip-preflight to send it anyway")));
    }
    return Optional.empty();
  }
}
