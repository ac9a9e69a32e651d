package org.vexor.node.cli.localnet;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.vexor.localnet.Localnet;
import org.vexor.localnet.bank.Account;
import org.vexor.localnet.bank.Bank;
import org.vexor.localnet.bank.Banks;
import org.vexor.localnet.bank.Outcome;
import org.vexor.serve.rpc.Commitment;
import org.vexor.solana.Base58;
import org.vexor.solana.Pubkey;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;

/// The JSON-RPC account methods (solana.com/docs/rpc/http), served from a localnet's banks. A bank
/// holds the state of all accounts at one slot. Thread-safe.
final class AccountMethods {
  /// The JSON-RPC 2.0 error code for invalid method parameters.
  private static final int INVALID_PARAMS = -32602;

  /// The JSON-RPC 2.0 error code for an internal error.
  private static final int INTERNAL_ERROR = -32603;

  /// The maximum number of keys in a `getMultipleAccounts` request, as in Agave
  /// (rpc-client-api/src/request.rs).
  private static final int MAX_ACCOUNTS = 100;

  /// The `rentEpoch` of a rent-exempt account: the maximum unsigned 64-bit integer.
  private static final BigInteger RENT_EXEMPT_EPOCH =
      BigInteger.ONE.shiftLeft(Long.SIZE).subtract(BigInteger.ONE);

  /// The compute units that one system program instruction consumes (Agave's
  /// DEFAULT_COMPUTE_UNITS).
  private static final int COMPUTE_UNITS_PER_INSTRUCTION = 150;

  private static final JsonMapper MAPPER = new JsonMapper();

  private final Localnet localnet;
  private final Banks banks;
  private final ToLongFunction<Commitment> slotAtCommitment;

  /// Creates the handler.
  ///
  /// @param slotAtCommitment returns the highest slot at a commitment level
  AccountMethods(Localnet localnet, Banks banks, ToLongFunction<Commitment> slotAtCommitment) {
    this.localnet = localnet;
    this.banks = banks;
    this.slotAtCommitment = slotAtCommitment;
  }

  /// Executes an account method and returns its result. Returns empty for any other method.
  ///
  /// @param params the request's array of positional parameters, in the order that the RPC
  ///   documentation gives
  Optional<JsonNode> call(String method, JsonNode params) throws RpcException {
    return switch (method) {
      case "getBalance" -> {
        long slot = requestedSlot(params.path(1));
        Optional<Account> account = banks.at(slot).account(parsePubkey(params.path(0)));
        yield Optional.of(withContext(slot, numberNode(account.map(Account::lamports).orElse(0L))));
      }
      case "getAccountInfo" -> {
        long slot = requestedSlot(params.path(1));
        yield Optional.of(withContext(slot, accountJson(slot, params.path(0), params.path(1))));
      }
      case "getMultipleAccounts" -> Optional.of(multipleAccounts(params.path(0), params.path(1)));
      case "getMinimumBalanceForRentExemption" ->
          Optional.of(numberNode(Account.minimumLamports(Math.max(0, params.path(0).asLong()))));
      case "getFeeForMessage" -> Optional.of(feeForMessage(params));
      case "requestAirdrop" -> Optional.of(requestAirdrop(params));
      case "simulateTransaction" -> Optional.of(simulateTransaction(params));
      default -> Optional.empty();
    };
  }

  /// Returns the highest slot at the commitment level in a request's configuration object. A
  /// missing or unknown level means finalized.
  private long requestedSlot(JsonNode options) {
    String commitmentName = options.path("commitment").asText("finalized").toUpperCase(Locale.ROOT);
    Commitment commitment =
        Arrays.stream(Commitment.values())
            .filter(each -> each.name().equals(commitmentName))
            .findFirst()
            .orElse(Commitment.FINALIZED);
    return slotAtCommitment.applyAsLong(commitment);
  }

  private static JsonNode numberNode(long value) {
    return JsonNodeFactory.instance.numberNode(value);
  }

  private static JsonNode withContext(long slot, JsonNode value) {
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    result.putObject("context").put("slot", slot);
    result.set("value", value);
    return result;
  }

  private static Pubkey parsePubkey(JsonNode text) throws RpcException {
    try {
      return Pubkey.fromBase58(text.asText());
    } catch (IllegalArgumentException e) {
      throw new RpcException("Invalid param: " + e.getMessage(), INVALID_PARAMS);
    }
  }

  private JsonNode multipleAccounts(JsonNode keys, JsonNode options) throws RpcException {
    if (!keys.isArray()) {
      throw new RpcException("Invalid params: expected an array of public keys", INVALID_PARAMS);
    }
    if (keys.size() > MAX_ACCOUNTS) {
      throw new RpcException("Too many inputs provided; max " + MAX_ACCOUNTS, INVALID_PARAMS);
    }
    long slot = requestedSlot(options);
    ArrayNode accountArray = JsonNodeFactory.instance.arrayNode();
    for (JsonNode key : keys) {
      accountArray.add(accountJson(slot, key, options));
    }
    return withContext(slot, accountArray);
  }

  private JsonNode accountJson(long slot, JsonNode key, JsonNode options) throws RpcException {
    Optional<Account> found = banks.at(slot).account(parsePubkey(key));
    if (found.isEmpty()) {
      return JsonNodeFactory.instance.nullNode();
    }
    Account account = found.get();
    byte[] data = applyDataSlice(account.data().bytes(), options.path("dataSlice"));
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    String encoding = options.path("encoding").asText("");
    // Without an encoding, the data is a bare base58 string, as in Agave. If the request names any
    // encoding other than base58, the data is returned in base64.
    switch (encoding) {
      case "" -> json.put("data", Base58.encode(data));
      case "base58" -> json.putArray("data").add(Base58.encode(data)).add(encoding);
      default -> json.putArray("data").add(Base64.getEncoder().encodeToString(data)).add("base64");
    }
    return json.put("executable", false)
        .put("lamports", account.lamports())
        .put("owner", account.owner().toString())
        .put("rentEpoch", RENT_EXEMPT_EPOCH)
        .put("space", account.data().length());
  }

  private static byte[] applyDataSlice(byte[] data, JsonNode slice) {
    if (slice.isMissingNode()) {
      return data;
    }
    int from = Math.clamp(slice.path("offset").asLong(), 0, data.length);
    int length = Math.clamp(slice.path("length").asLong(), 0, data.length - from);
    return Arrays.copyOfRange(data, from, from + length);
  }

  /// Returns the result of `getFeeForMessage`. The fee depends on the number of required
  /// signatures, which is the first byte of the message header.
  private JsonNode feeForMessage(JsonNode params) throws RpcException {
    byte[] message = decodeBase64(params.path(0));
    // A first byte whose high bit is set is a version prefix, which precedes the header.
    int headerOffset = message.length > 0 && message[0] < 0 ? 1 : 0;
    if (message.length <= headerOffset) {
      throw new RpcException("Invalid params: no message", INVALID_PARAMS);
    }
    return withContext(
        requestedSlot(params.path(1)),
        numberNode(Byte.toUnsignedInt(message[headerOffset]) * Bank.LAMPORTS_PER_SIGNATURE));
  }

  private static byte[] decodeBase64(JsonNode text) throws RpcException {
    try {
      return Base64.getDecoder().decode(text.asText());
    } catch (IllegalArgumentException e) {
      throw new RpcException("invalid base64 encoding: " + e.getMessage(), INVALID_PARAMS);
    }
  }

  private static byte[] decodeBase58(JsonNode text) throws RpcException {
    try {
      return Base58.decode(text.asText());
    } catch (IllegalArgumentException e) {
      throw new RpcException("invalid base58 encoding: " + e.getMessage(), INVALID_PARAMS);
    }
  }

  private JsonNode requestAirdrop(JsonNode params) throws RpcException {
    JsonNode lamports = params.path(1);
    if (!lamports.canConvertToLong() || lamports.asLong() <= 0) {
      throw new RpcException("Invalid params: lamports must be above 0", INVALID_PARAMS);
    }
    // Localnet.gift() builds the airdrop transaction. Simulate it before submitting it, so that an
    // error can be returned to the caller.
    Transaction airdrop = localnet.gift(parsePubkey(params.path(0)), lamports.asLong());
    Outcome outcome =
        banks.at(slotAtCommitment.applyAsLong(Commitment.PROCESSED)).simulate(airdrop, _ -> {});
    if (outcome.error().isPresent()) {
      throw new RpcException("airdrop request failed: " + outcome.error().get(), INTERNAL_ERROR);
    }
    if (!localnet.submit(airdrop.signatures().getFirst(), airdrop.toByteArray())) {
      throw new RpcException(
          "airdrop request failed: too many transactions are pending, or the localnet has stopped",
          INTERNAL_ERROR);
    }
    return JsonNodeFactory.instance.textNode(airdrop.signatures().getFirst().toString());
  }

  private JsonNode simulateTransaction(JsonNode params) throws RpcException {
    boolean isBase64 = params.path(1).path("encoding").asText().equals("base64");
    byte[] bytes = isBase64 ? decodeBase64(params.path(0)) : decodeBase58(params.path(0));
    TransactionView view = new TransactionView();
    if (view.parseExact(bytes, 0, bytes.length) != TransactionRefusal.NONE
        || view.sanitize() != TransactionRefusal.NONE) {
      throw new RpcException("invalid transaction: failed to sanitize", INVALID_PARAMS);
    }
    Transaction transaction = Transaction.of(view);
    long slot = slotAtCommitment.applyAsLong(Commitment.PROCESSED);
    ObjectNode value = JsonNodeFactory.instance.objectNode();
    ArrayNode logs = JsonNodeFactory.instance.arrayNode();
    Outcome outcome = banks.at(slot).simulate(transaction, logs::add);
    value.set("err", errorJson(outcome));
    value.set("logs", logs);
    value.putNull("accounts").putNull("returnData");
    value.put(
        "unitsConsumed",
        COMPUTE_UNITS_PER_INSTRUCTION * transaction.message().instructions().size());
    return withContext(slot, value);
  }

  /// Returns the error of `outcome`, which is JSON text, as a JSON node; a null node on success.
  private static JsonNode errorJson(Outcome outcome) {
    try {
      return MAPPER.readTree(outcome.error().orElse("null"));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("not JSON: " + outcome, e);
    }
  }
}
