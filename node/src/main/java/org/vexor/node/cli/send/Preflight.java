package org.vexor.node.cli.send;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.vexor.node.cli.common.UserException;
import org.vexor.serve.rpc.TransactionErrorText;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;

/// Runs the preflight simulation: the RPC node simulates a transaction before it is sent. This
/// reports errors, such as an unfunded fee payer, that would otherwise appear as a timeout.
final class Preflight {
  /// Simulation errors that do not prevent sending. `BlockhashNotFound` can come from a lagging RPC
  /// node that does not know a new blockhash yet. `AlreadyProcessed` means that the transaction is
  /// already in a block.
  private static final Set<String> IGNORED_ERRORS = Set.of("BlockhashNotFound", "AlreadyProcessed");

  private Preflight() {}

  /// Simulates a transaction. Does nothing if the RPC node does not offer the method.
  ///
  /// @throws UserException if the request fails, or the simulation reports an error that is not in
  ///   [#IGNORED_ERRORS]
  static void check(ClusterRpc rpc, byte[] transaction) throws UserException {
    Optional<JsonNode> failedSimulation;
    try {
      failedSimulation = rpc.simulateTransaction(transaction);
    } catch (RpcException e) {
      if (e.code() == RpcException.METHOD_NOT_FOUND) {
        return;
      }
      throw new UserException(
          "not sent, because the preflight simulation could not be run: "
              + e.getMessage()
              + "; try again, or use --skip-preflight",
          e);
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
      throw new UserException(
          "not sent, because the preflight simulation failed: "
              + TransactionErrorText.of(failedSimulation.get().path("err"))
              + (logs.isEmpty() ? "" : " (" + logs + ")")
              + "; use --skip-preflight to send it anyway");
    }
  }
}
