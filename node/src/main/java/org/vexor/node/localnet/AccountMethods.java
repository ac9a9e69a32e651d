package org.vexor.node.localnet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import org.vexor.localnet.Localnet;
import org.vexor.localnet.bank.Account;
import org.vexor.localnet.bank.Bank;
import org.vexor.localnet.bank.Outcome;
import org.vexor.serve.rpc.Commitment;
import org.vexor.serve.rpc.RpcOutcome;
import org.vexor.serve.rpc.RpcParams;
import org.vexor.solana.Base58;
import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.Transaction;

/// The JSON-RPC account methods (solana.com/docs/rpc/http), served from a localnet's banks. A bank
/// holds the state of all accounts at one slot. Thread-safe.
record AccountMethods(Localnet localnet) {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  // The limits are Agave's.
  private static final int MAX_ACCOUNTS = 100;
  private static final int MAX_BASE58_BYTES = 128;
  private static final int MAX_DATA_BYTES = 10 << 20;

  private static final Set<String> ENCODINGS =
      Set.of("binary", "base58", "base64", "base64+zstd", "jsonParsed");

  /// The `rentEpoch` of a rent-exempt account: the maximum unsigned 64-bit integer.
  private static final BigInteger RENT_EXEMPT_EPOCH =
      BigInteger.ONE.shiftLeft(Long.SIZE).subtract(BigInteger.ONE);

  /// The `encoding` and `dataSlice` options of a request.
  private record DataFormat(String encoding, long offset, long length) {
    static DataFormat of(JsonNode options, String defaultEncoding) throws RpcParams.Invalid {
      String encoding =
          RpcParams.optionalText(options.path("encoding"), "encoding").orElse(defaultEncoding);
      if (!ENCODINGS.contains(encoding)) {
        throw new RpcParams.Invalid("Invalid params: unknown encoding " + encoding);
      }
      return options.hasNonNull("dataSlice")
          ? new DataFormat(
              encoding,
              RpcParams.unsigned(options.at("/dataSlice/offset"), "dataSlice.offset"),
              RpcParams.unsigned(options.at("/dataSlice/length"), "dataSlice.length"))
          : new DataFormat(encoding, 0, Long.MAX_VALUE);
    }

    /// Encodes account data. Data that cannot be parsed or compressed is returned in base64.
    JsonNode encode(byte[] data) throws RpcParams.Invalid {
      int from = (int) Math.min(offset, data.length);
      byte[] slice =
          Arrays.copyOfRange(data, from, from + (int) Math.min(length, (long) data.length - from));
      if (!encoding.equals("binary") && !encoding.equals("base58")) {
        return JSON.arrayNode().add(Base64.getEncoder().encodeToString(slice)).add("base64");
      }
      if (slice.length > MAX_BASE58_BYTES) {
        throw new RpcParams.Invalid(
            RpcOutcome.error(
                RpcOutcome.INVALID_REQUEST,
                "Encoded binary (base 58) data should be less than %d bytes, please use Base64 encoding."
                    .formatted(MAX_BASE58_BYTES)));
      }
      JsonNode text = JSON.textNode(Base58.encode(slice));
      return encoding.equals("binary") ? text : JSON.arrayNode().add(text).add(encoding);
    }
  }

  JsonNode balance(RpcParams params) throws RpcParams.Invalid {
    RpcContext context = RpcContext.of(localnet.view(), params, 1);
    Optional<Account> account = bank(context).account(Base58Params.pubkey(params.at(0)));
    return context.wrap(JSON.numberNode(account.map(Account::lamports).orElse(0L)));
  }

  JsonNode accountInfo(RpcParams params) throws RpcParams.Invalid {
    RpcContext context = RpcContext.of(localnet.view(), params, 1);
    DataFormat format = DataFormat.of(params.options(1), "binary");
    return context.wrap(accountJson(bank(context), params.at(0), format));
  }

  JsonNode multipleAccounts(RpcParams params) throws RpcParams.Invalid {
    RpcContext context = RpcContext.of(localnet.view(), params, 1);
    Bank bank = bank(context);
    DataFormat format = DataFormat.of(params.options(1), "base64");
    if (!params.at(0).isArray()) {
      throw new RpcParams.Invalid("Invalid params: expected an array of public keys");
    }
    if (params.at(0).size() > MAX_ACCOUNTS) {
      throw new RpcParams.Invalid("Too many inputs provided; max " + MAX_ACCOUNTS);
    }
    ArrayNode accounts = JSON.arrayNode();
    for (JsonNode key : params.at(0)) {
      accounts.add(accountJson(bank, key, format));
    }
    return context.wrap(accounts);
  }

  private static JsonNode accountJson(Bank bank, JsonNode key, DataFormat format)
      throws RpcParams.Invalid {
    Optional<Account> found = bank.account(Base58Params.pubkey(key));
    if (found.isEmpty()) {
      return JSON.nullNode();
    }
    Account account = found.get();
    ObjectNode json = JSON.objectNode().set("data", format.encode(account.data().bytes()));
    return json.put("executable", false)
        .put("lamports", account.lamports())
        .put("owner", account.owner().toString())
        .put("rentEpoch", RENT_EXEMPT_EPOCH)
        .put("space", account.data().length());
  }

  static JsonNode minimumBalance(RpcParams params) throws RpcParams.Invalid {
    params.requireCount(1, 2);
    long length = RpcParams.unsigned(params.at(0), "the data length");
    if (length > MAX_DATA_BYTES) {
      throw new RpcParams.Invalid(RpcOutcome.error(RpcOutcome.INVALID_REQUEST, "Invalid request"));
    }
    return JSON.numberNode(Account.minimumLamports(length));
  }

  JsonNode requestAirdrop(RpcParams params) throws RpcParams.Invalid {
    params.requireCount(2, 3);
    Bank bank = bank(RpcContext.at(localnet.view(), Commitment.PROCESSED));
    Pubkey recipient = Base58Params.pubkey(params.at(0));
    long lamports = RpcParams.unsigned(params.at(1), "lamports");
    if (lamports == 0) {
      throw new RpcParams.Invalid("Invalid params: lamports must be above 0");
    }
    // Simulate the airdrop before submitting it, so that an error can be returned to the caller.
    Transaction airdrop = localnet.gift(recipient, lamports);
    Outcome outcome = bank.simulate(airdrop, _ -> {});
    if (outcome.error().isPresent()) {
      throw airdropFailure(outcome.error().get());
    }
    if (!localnet.submit(airdrop.signatures().getFirst(), airdrop.toByteArray())) {
      throw airdropFailure("too many transactions are pending, or the localnet has stopped");
    }
    return JSON.textNode(airdrop.signatures().getFirst().toString());
  }

  private static RpcParams.Invalid airdropFailure(String reason) {
    return new RpcParams.Invalid(
        RpcOutcome.error(RpcOutcome.INTERNAL_ERROR, "airdrop request failed: " + reason));
  }

  private Bank bank(RpcContext context) throws RpcParams.Invalid {
    return localnet
        .banks()
        .orElseThrow(
            () ->
                new RpcParams.Invalid(
                    RpcOutcome.error(
                        RpcOutcome.METHOD_NOT_FOUND,
                        "Method not found: this localnet has no account state")))
        .at(context.slot());
  }
}
