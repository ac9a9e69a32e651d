package org.vexor.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.vexor.serve.rpc.TransactionErrorText;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;

/// Tries a transaction before it is sent: a time-out would not say that the payer has nothing.
final class Trial {
  /// What only time tells: a node that lags does not know a new blockhash yet.
  private static final Set<String> LEFT_TO_TIME = Set.of("BlockhashNotFound", "AlreadyProcessed");

  private Trial() {}

  /// Where the node cannot try it, it is sent untried.
  ///
  /// @throws UserException with the reason when it would fail
  static void require(ClusterRpc rpc, byte[] transaction) throws UserException {
    Optional<JsonNode> failure;
    try {
      failure = rpc.trial(transaction);
    } catch (RpcException e) {
      return;
    }
    if (failure.isPresent() && !LEFT_TO_TIME.contains(failure.get().path("err").asText())) {
      // What programs say themselves tells more than who called whom.
      String said =
          failure
              .get()
              .path("logs")
              .valueStream()
              .map(JsonNode::asText)
              .filter(line -> !line.startsWith("Program ") || line.startsWith("Program log"))
              .collect(Collectors.joining("; "));
      throw new UserException(
          "not sent, because the preflight simulation failed: "
              + TransactionErrorText.of(failure.get().path("err"))
              + (said.isEmpty() ? "" : " (" + said + ")")
              + "; use --skip-preflight to send it anyway");
    }
  }
}
