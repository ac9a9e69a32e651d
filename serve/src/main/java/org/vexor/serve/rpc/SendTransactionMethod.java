package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.vexor.base.MemoryBudget;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.Preflight;
import org.vexor.solana.transaction.TransactionView;

/// Implements `sendTransaction` as Agave does (rpc/src/rpc.rs), for the proxy and the localnet. A
/// transaction is submitted only if its preflight simulation succeeded or the client skipped it.
/// Thread-safe.
public final class SendTransactionMethod {
  private static final Set<String> OPTIONS =
      Set.of("encoding", "skipPreflight", "preflightCommitment", "maxRetries", "minContextSlot");

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /// A preflight call holds a connection to the bank, and a batch makes several at a time.
  private static final int MAX_PREFLIGHT_CALLS = MemoryBudget.HTTP_CONNECTIONS.limit() / 2;

  private final CallLimiter<Pubkey> callsByFeePayer = new CallLimiter<>(MAX_PREFLIGHT_CALLS);
  private final Bank bank;
  private final Sender sender;

  /// The node that has the account state.
  @FunctionalInterface
  public interface Bank {
    /// Returns the result of `simulateTransaction` or `getSlot`, or throws its error.
    JsonNode call(String method, ArrayNode params) throws RpcParams.Invalid, IOException;
  }

  /// Sends sanitized transactions to the leaders.
  @FunctionalInterface
  public interface Sender {
    /// Submits a transaction.
    ///
    /// @param retries the maximum number of retries; empty to retry until the transaction expires
    /// @param connection the remote address of the client, if it is known
    SubmitResult submit(
        Signature signature,
        byte[] transaction,
        OptionalInt retries,
        Optional<InetSocketAddress> connection);
  }

  public SendTransactionMethod(Bank bank, Sender sender) {
    this.bank = bank;
    this.sender = sender;
  }

  /// Returns an option of the request that [#prepare] would ignore.
  public static Optional<String> unknownOption(RpcParams params) {
    return params.at(1).properties().stream()
        .map(option -> option.getKey())
        .filter(name -> !OPTIONS.contains(name))
        .findFirst();
  }

  /// Returns the submission of a valid call that needs no call to the bank; otherwise empty.
  public Optional<RpcMethods.Completion> prepareAtOnce(RpcParams params) {
    JsonNode options = params.at(1);
    if (!options.path("skipPreflight").booleanValue()
        || options.hasNonNull("minContextSlot")
        || unknownOption(params).isPresent()) {
      return Optional.empty();
    }
    try {
      return Optional.of(prepare(params));
    } catch (RpcParams.Invalid | IOException _) {
      return Optional.empty(); // the caller's own prepare() handles the error
    }
  }

  /// Runs the checks of a call, and returns its submission.
  public RpcMethods.Completion prepare(RpcParams params) throws RpcParams.Invalid, IOException {
    params.requireCount(1, 2);
    JsonNode options = params.options(1);
    boolean skipsPreflight = RpcParams.flag(options, "skipPreflight");
    Commitment commitment = preflightCommitment(options);
    OptionalLong maxRetries = RpcParams.optionalUnsigned(options.path("maxRetries"), "maxRetries");
    OptionalLong minContextSlot =
        RpcParams.optionalUnsigned(options.path("minContextSlot"), "minContextSlot");
    TransactionView view = TransactionDecoder.decode(params);

    if (!skipsPreflight) {
      ArrayNode simulation = Preflight.params(view.bytes(), context(commitment, minContextSlot));
      Optional<ObjectNode> failure =
          Preflight.failure(
              view, simulationValue(callBank(view, "simulateTransaction", simulation)));
      if (failure.isPresent()) {
        return () ->
            new RpcOutcome.Failure(
                RpcOutcome.PREFLIGHT_FAILURE,
                "Transaction simulation failed: "
                    + TransactionErrorText.of(failure.get().path("err")),
                Optional.of(failure.get()));
      }
    } else if (minContextSlot.isPresent()) {
      var _ =
          callBank(
              view, "getSlot", JSON.arrayNode().add(context(Commitment.PROCESSED, minContextSlot)));
    }

    Signature signature = Signature.of(view.bytes(), view.signatureOffset(0));
    OptionalInt retries =
        maxRetries.orElse(Long.MAX_VALUE) < Integer.MAX_VALUE
            ? OptionalInt.of((int) maxRetries.getAsLong())
            : OptionalInt.empty();
    return () ->
        switch (sender.submit(signature, view.bytes(), retries, params.connection())) {
          case SubmitResult.Accepted() -> RpcOutcome.of(signature.toString());
          case SubmitResult.Refused(String reason) ->
              RpcOutcome.error(RpcOutcome.NODE_UNHEALTHY, "not sent: " + reason);
        };
  }

  private JsonNode callBank(TransactionView view, String method, ArrayNode params)
      throws RpcParams.Invalid, IOException {
    Pubkey feePayer = Pubkey.of(view.bytes(), view.accountOffset(0));
    if (!callsByFeePayer.tryAcquire(feePayer)) {
      throw new CallLimiter.LimitException(MAX_PREFLIGHT_CALLS, "preflight calls");
    }
    try {
      return bank.call(method, params);
    } finally {
      callsByFeePayer.release(feePayer);
    }
  }

  private static Commitment preflightCommitment(JsonNode options) throws RpcParams.Unrecognized {
    String name =
        RpcParams.optionalText(options.path("preflightCommitment"), "preflightCommitment")
            .orElse(Commitment.FINALIZED.text());
    return Commitment.of(name)
        .orElseThrow(
            () ->
                new RpcParams.Unrecognized(
                    "Invalid params: preflightCommitment must be processed, confirmed or finalized"));
  }

  private static ObjectNode context(Commitment commitment, OptionalLong minContextSlot) {
    ObjectNode config = JSON.objectNode().put("commitment", commitment.text());
    minContextSlot.ifPresent(slot -> config.put("minContextSlot", slot));
    return config;
  }

  /// Returns the `value` of a result of `simulateTransaction`.
  public static ObjectNode simulationValue(JsonNode result) throws IOException {
    return Preflight.value(result)
        .orElseThrow(
            () -> new IOException("not sent: the preflight simulation returned no result"));
  }
}
