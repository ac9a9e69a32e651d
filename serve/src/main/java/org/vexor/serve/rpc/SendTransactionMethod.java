package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.OptionalInt;
import org.vexor.solana.Base58;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;

/// Implements `sendTransaction`: decodes, sanitizes and submits a transaction. Unless the client
/// skips it, a preflight check verifies the signatures and asks the [RpcSource] to simulate the
/// transaction. Thread-safe.
final class SendTransactionMethod {
  /// The maximum size of a version 1 transaction (SIMD-0385).
  private static final int MAX_BYTES = 4_096;

  /// The maximum size of a legacy or version 0 transaction.
  private static final int MAX_BYTES_BEFORE_V1 = 1_232;

  /// The maximum length of an encoded transaction. It is the length of [#MAX_BYTES] in base58, at
  /// 1.366 characters per byte, rounded up.
  private static final int MAX_CHARACTERS = 5_600;

  private final RpcSource source;

  SendTransactionMethod(RpcSource source) {
    this.source = source;
  }

  RpcOutcome send(RpcParams params) throws RpcParams.Invalid, IOException {
    JsonNode options = params.options(1);
    byte[] bytes = decode(params.text(0, "transaction"), options.path("encoding").asText("base58"));
    TransactionView view = new TransactionView();
    TransactionRefusal refusal = view.parseExact(bytes, 0, bytes.length);
    if (refusal == TransactionRefusal.NONE) {
      refusal = view.sanitize();
    }
    if (refusal != TransactionRefusal.NONE) {
      return RpcOutcome.error(
          RpcOutcome.INVALID_PARAMS, "invalid transaction: failed to sanitize: " + refusal);
    }
    if (view.version() != 1 && bytes.length > MAX_BYTES_BEFORE_V1) {
      return RpcOutcome.error(
          RpcOutcome.INVALID_PARAMS,
          "transaction too large: " + bytes.length + " bytes (max: " + MAX_BYTES_BEFORE_V1 + ")");
    }
    params.checkMinContextSlot(1, Commitment.PROCESSED, source);
    if (!options.path("skipPreflight").asBoolean()) {
      Optional<RpcOutcome> preflightFailure = preflight(view, options);
      if (preflightFailure.isPresent()) {
        return preflightFailure.get();
      }
    }
    Signature signature = Signature.of(bytes, view.signatureOffset(0));
    JsonNode maxRetries = options.path("maxRetries");
    OptionalInt retries =
        maxRetries.canConvertToInt() && maxRetries.intValue() >= 0
            ? OptionalInt.of(maxRetries.intValue())
            : OptionalInt.empty();
    return switch (source.submit(signature, bytes, retries)) {
      case SubmitResult.Accepted() -> RpcOutcome.of(signature.toString());
      case SubmitResult.Refused(String reason) ->
          RpcOutcome.error(RpcOutcome.NODE_UNHEALTHY, "not sent: " + reason);
    };
  }

  private static byte[] decode(String text, String encoding) throws RpcParams.Invalid {
    if (text.length() > MAX_CHARACTERS) {
      throw new RpcParams.Invalid(
          encoding + " encoded transaction too large: " + text.length() + " characters");
    }
    byte[] bytes;
    try {
      bytes =
          switch (encoding) {
            case "base64" -> Base64.getDecoder().decode(text);
            case "base58" -> Base58.decode(text);
            default ->
                throw new RpcParams.Invalid(
                    "unsupported encoding: " + encoding + ". Supported encodings: base58, base64");
          };
    } catch (IllegalArgumentException e) {
      throw new RpcParams.Invalid("invalid " + encoding + " encoding: " + e.getMessage());
    }
    if (bytes.length > MAX_BYTES) {
      throw new RpcParams.Invalid(
          "transaction too large: " + bytes.length + " bytes (max: " + MAX_BYTES + ")");
    }
    return bytes;
  }

  /// Runs the preflight check, and returns its error; empty if the check passes. If no simulation
  /// is available, only the signatures and the blockhash are checked.
  private Optional<RpcOutcome> preflight(TransactionView view, JsonNode options)
      throws IOException {
    Ed25519Verifier verifier = new Ed25519Verifier();
    boolean hasValidSignatures =
        view.verify(
            (bytes, key, signature, message, length) ->
                verifier.verify(bytes, message, length, bytes, signature, bytes, key));
    if (!hasValidSignatures) {
      return Optional.of(preflightFailure("SignatureFailure"));
    }
    Optional<JsonNode> simulationResult = simulate(view, options);
    if (simulationResult.isPresent()) {
      return simulationResult
          .filter(result -> result.hasNonNull("err"))
          .map(SendTransactionMethod::preflightFailure);
    }
    Hash blockhash = Hash.of(view.bytes(), view.blockhashOffset());
    return SystemProgram.advancesNonce(view) || source.isBlockhashValid(blockhash).orElse(true)
        ? Optional.empty()
        : Optional.of(preflightFailure("BlockhashNotFound"));
  }

  /// Simulates the transaction and returns the simulation result. Returns empty if the source
  /// cannot simulate, or if its upstream node does not respond or lacks the method.
  ///
  /// @throws RpcException if the upstream node responds with any other error, or with a rate limit
  private Optional<JsonNode> simulate(TransactionView view, JsonNode options) throws IOException {
    byte[] transaction =
        Arrays.copyOfRange(view.bytes(), view.offset(), view.offset() + view.length());
    ArrayNode simulateParams = JsonNodeFactory.instance.arrayNode();
    simulateParams.add(Base64.getEncoder().encodeToString(transaction));
    ObjectNode config = simulateParams.addObject().put("encoding", "base64");
    config.put("commitment", options.path("preflightCommitment").asText("finalized"));
    if (options.has("minContextSlot")) {
      config.set("minContextSlot", options.get("minContextSlot"));
    }
    try {
      return source
          .call("simulateTransaction", simulateParams)
          .map(response -> response.path("value"));
    } catch (RpcException e) {
      boolean failsRequest =
          e.retryAfter().isPresent()
              || (e.code() != RpcException.NO_ANSWER && e.code() != RpcOutcome.METHOD_NOT_FOUND);
      if (failsRequest) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /// Creates the preflight error for a failure that was found without a simulation.
  ///
  /// @param error the name of the transaction error, such as `BlockhashNotFound`
  private static RpcOutcome preflightFailure(String error) {
    ObjectNode simulationResult = JsonNodeFactory.instance.objectNode().put("err", error);
    simulationResult.putArray("logs");
    simulationResult.putNull("accounts").putNull("returnData").put("unitsConsumed", 0);
    return preflightFailure(simulationResult);
  }

  /// Creates the preflight error for a simulation result that has an `err` member.
  private static RpcOutcome preflightFailure(JsonNode simulationResult) {
    return new RpcOutcome.Failure(
        RpcOutcome.PREFLIGHT_FAILURE,
        "Transaction simulation failed: " + TransactionErrorText.of(simulationResult.path("err")),
        Optional.of(simulationResult));
  }
}
