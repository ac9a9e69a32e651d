package org.vexor.node.localnet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigInteger;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.vexor.localnet.Localnet;
import org.vexor.localnet.bank.Bank;
import org.vexor.localnet.bank.LoadedAddresses;
import org.vexor.localnet.bank.Outcome;
import org.vexor.localnet.chain.ChainView;
import org.vexor.serve.rpc.Commitment;
import org.vexor.serve.rpc.ErrorJson;
import org.vexor.serve.rpc.RpcParams;
import org.vexor.serve.rpc.TransactionDecoder;
import org.vexor.serve.rpc.TransactionErrorText;
import org.vexor.serve.rpc.TransactionStatus;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.codec.WireReader;
import org.vexor.solana.codec.WireWriter;
import org.vexor.solana.rpc.Preflight;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;

/// A localnet's JSON-RPC methods for the statuses, simulation and fees of transactions.
/// Thread-safe.
record TransactionMethods(Localnet localnet) {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /// The maximum number of signatures in a `getSignatureStatuses` call, as in Agave.
  private static final int MAX_SIGNATURES = 256;

  /// The compute units that one system program instruction consumes (Agave's
  /// DEFAULT_COMPUTE_UNITS).
  private static final int COMPUTE_UNITS_PER_INSTRUCTION = 150;

  /// The first byte of a version 1 message, whose signatures follow it on the wire.
  private static final int V1_PREFIX = 0x81;

  Optional<TransactionStatus> status(Signature signature) {
    ChainView chain = localnet.view();
    OptionalLong found = chain.slotOf(signature);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    long slot = found.getAsLong();
    Commitment reached = Commitment.PROCESSED;
    for (Commitment commitment : Commitment.values()) {
      if (slot <= RpcContext.at(chain, commitment).slot()) {
        reached = commitment;
      }
    }
    long confirmations = chain.blocks().latest().height() - chain.blocks().at(slot).height();
    Optional<String> error = localnet.banks().flatMap(banks -> banks.at(slot).error(signature));
    return Optional.of(new TransactionStatus(slot, reached, confirmations, error));
  }

  JsonNode signatureStatuses(RpcParams params) throws RpcParams.Invalid {
    params.requireCount(1, 2);
    if (!params.at(0).isArray()) {
      throw new RpcParams.Invalid("Invalid params: expected an array of signatures");
    }
    if (params.at(0).size() > MAX_SIGNATURES) {
      throw new RpcParams.Invalid("Too many inputs provided; max " + MAX_SIGNATURES);
    }
    // A localnet has no history beyond its recent statuses, so this option is only validated.
    var _ = RpcParams.flag(params.options(1), "searchTransactionHistory");
    RpcContext context =
        RpcContext.at(localnet.view(), params.commitment(1, Commitment.PROCESSED))
            .requireMinSlot(params.options(1));
    ArrayNode statuses = JSON.arrayNode();
    for (JsonNode signature : params.at(0)) {
      status(Base58Params.signature(signature))
          .filter(status -> status.slot() <= context.slot())
          .ifPresentOrElse(status -> statuses.add(statusJson(status)), statuses::addNull);
    }
    return context.wrap(statuses);
  }

  private static ObjectNode statusJson(TransactionStatus status) {
    ObjectNode json = JSON.objectNode().put("slot", status.slot());
    if (status.commitment() == Commitment.FINALIZED) {
      json.putNull("confirmations");
    } else {
      json.put("confirmations", status.confirmations());
    }
    ErrorJson.put(json, status.error());
    json.putObject("status").set(status.error().isPresent() ? "Err" : "Ok", json.get("err"));
    return json.put("confirmationStatus", status.commitment().text());
  }

  /// Implements `simulateTransaction`, without account states and balances in the result. A
  /// localnet without account state executes nothing, so only signatures and blockhashes fail.
  JsonNode simulate(RpcParams params) throws RpcParams.Invalid {
    RpcContext context = RpcContext.of(localnet.view(), params, 1);
    JsonNode options = params.options(1);
    boolean verifies = RpcParams.flag(options, "sigVerify");
    boolean replacesBlockhash = RpcParams.flag(options, "replaceRecentBlockhash");
    boolean listsInnerInstructions = RpcParams.flag(options, "innerInstructions");
    if (verifies && replacesBlockhash) {
      throw new RpcParams.Invalid("sigVerify may not be used with replaceRecentBlockhash");
    }
    TransactionView view = TransactionDecoder.decode(params);
    LoadedAddresses loaded = loadAddresses(view, context);
    Signature signature = Signature.of(view.bytes(), view.signatureOffset(0));
    ObjectNode value;
    if (verifies && !view.verify()) {
      value = Preflight.unexecuted("SignatureFailure");
    } else if (replacesBlockhash) {
      value = execute(view, context).set("replacementBlockhash", context.latestBlockhash());
    } else if (!SystemProgram.advancesNonce(view)
        && !context.isBlockhashValid(Hash.of(view.bytes(), view.blockhashOffset()))) {
      value = Preflight.unexecuted("BlockhashNotFound");
    } else if (status(signature).filter(status -> status.slot() <= context.slot()).isPresent()) {
      value = Preflight.unexecuted("AlreadyProcessed");
    } else {
      value = execute(view, context);
    }
    if (listsInnerInstructions && value.hasNonNull("fee")) {
      value.putArray("innerInstructions"); // none are recorded
    }
    ObjectNode addresses = value.putObject("loadedAddresses");
    loaded.writable().stream().map(Pubkey::toString).forEach(addresses.putArray("writable")::add);
    loaded.readonly().stream().map(Pubkey::toString).forEach(addresses.putArray("readonly")::add);
    return context.wrap(value);
  }

  /// Resolves a transaction's address table lookups, or rejects the call. A localnet without
  /// account state has no tables.
  LoadedAddresses loadAddresses(TransactionView view, RpcContext context) throws RpcParams.Invalid {
    LoadedAddresses loaded =
        nextBank(context)
            .orElseGet(() -> Bank.genesis(Map.of()))
            .loadAddresses(Transaction.of(view).message());
    if (loaded.error().isPresent()) {
      throw new RpcParams.Invalid(
          "invalid transaction: " + TransactionErrorText.of(JSON.textNode(loaded.error().get())));
    }
    return loaded;
  }

  /// The bank in which a new transaction would execute; empty without account state.
  private Optional<Bank> nextBank(RpcContext context) {
    return localnet.banks().map(banks -> banks.at(context.slot()).next(context.slot() + 1));
  }

  private ObjectNode execute(TransactionView view, RpcContext context) {
    ObjectNode value = Preflight.unexecuted("");
    ArrayNode logs = value.putArray("logs");
    Transaction transaction = Transaction.of(view);
    Outcome outcome =
        nextBank(context)
            .map(next -> next.simulate(transaction, logs::add))
            .orElseGet(() -> new Outcome(true, Optional.empty()));
    ErrorJson.put(value, outcome.error());
    if (outcome.isCharged()) {
      // Nothing is logged if a program is missing, because no instruction runs then.
      int instructions = logs.isEmpty() ? 0 : view.instructionCount();
      value.put("unitsConsumed", COMPUTE_UNITS_PER_INSTRUCTION * instructions);
      value.set("fee", feeJson(transaction.message()));
    }
    return value;
  }

  /// Implements `getFeeForMessage`, whose value is null if the compute budget is invalid.
  JsonNode feeForMessage(RpcParams params) throws RpcParams.Invalid {
    RpcContext context = RpcContext.of(localnet.view(), params, 1);
    byte[] message;
    try {
      message = Base64.getDecoder().decode(params.text(0, "the message"));
    } catch (IllegalArgumentException e) {
      throw new RpcParams.Invalid("invalid base64 encoding: " + e.getMessage());
    }
    return context.wrap(feeJson(parseMessage(message)));
  }

  private static JsonNode feeJson(Message message) {
    OptionalLong fee = Bank.fee(message);
    return fee.isPresent()
        ? JSON.numberNode(new BigInteger(Long.toUnsignedString(fee.getAsLong())))
        : JSON.nullNode();
  }

  /// Parses and sanitizes a message, as part of a transaction with blank signatures.
  private static Message parseMessage(byte[] message) throws RpcParams.Invalid {
    var header = new WireReader(message);
    int first = header.u8();
    // A first byte whose high bit is set is a version prefix, which precedes the signature count.
    int count = first < 0x80 ? first : header.u8();
    byte[] signatures = new byte[count * Signature.LENGTH];
    var wire = new WireWriter(new byte[1 + signatures.length + message.length]);
    if (first == V1_PREFIX) {
      wire.bytes(message).bytes(signatures);
    } else {
      wire.u8(count).bytes(signatures).bytes(message);
    }
    var view = new TransactionView();
    if (view.parseExact(wire.toByteArray(), 0, wire.length()) != TransactionRefusal.NONE
        || view.sanitize() != TransactionRefusal.NONE) {
      throw new RpcParams.Invalid("invalid transaction message");
    }
    return Transaction.of(view).message();
  }
}
