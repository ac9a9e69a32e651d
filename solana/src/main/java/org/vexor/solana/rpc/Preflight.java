package org.vexor.solana.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.vexor.solana.transaction.TransactionView;

/// Agave's preflight check (rpc/src/rpc.rs): a simulation, and the verification of all signatures.
/// The caller makes the call of `simulateTransaction`.
public final class Preflight {
  /// The members of a simulation result that are null in a preflight error.
  private static final List<String> UNREPORTED_MEMBERS =
      List.of(
          "accounts",
          "innerInstructions",
          "replacementBlockhash",
          "preBalances",
          "postBalances",
          "preTokenBalances",
          "postTokenBalances",
          "loadedAddresses");

  private Preflight() {}

  /// Returns the parameters of the simulation.
  ///
  /// @param config its commitment and minimum context slot
  public static ArrayNode params(byte[] transaction, ObjectNode config) {
    return JsonNodeFactory.instance
        .arrayNode()
        .add(Base64.getEncoder().encodeToString(transaction))
        .add(config.put("encoding", "base64"));
  }

  /// Returns the `value` of the simulation's result; empty if it is missing or malformed.
  public static Optional<ObjectNode> value(JsonNode result) {
    return result.path("value") instanceof ObjectNode value && value.has("err")
        ? Optional.of(value)
        : Optional.empty();
  }

  /// Returns the data of the preflight error; empty if the check has passed. As in Agave, an
  /// invalid signature takes precedence over the simulation's `value`.
  public static Optional<ObjectNode> failure(TransactionView transaction, ObjectNode value) {
    if (!transaction.verify()) {
      return Optional.of(unexecuted("SignatureFailure"));
    }
    UNREPORTED_MEMBERS.forEach(value::putNull);
    return Optional.of(value).filter(_ -> value.hasNonNull("err"));
  }

  /// Returns the simulation result of a transaction that failed before its execution.
  ///
  /// @param error the name of the transaction error, such as `BlockhashNotFound`
  public static ObjectNode unexecuted(String error) {
    ObjectNode result = JsonNodeFactory.instance.objectNode().put("err", error);
    result.putArray("logs");
    result.put("unitsConsumed", 0).put("loadedAccountsDataSize", 0);
    result.putNull("returnData").putNull("fee");
    UNREPORTED_MEMBERS.forEach(result::putNull);
    return result;
  }
}
