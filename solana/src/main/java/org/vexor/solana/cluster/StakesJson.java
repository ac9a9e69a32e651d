package org.vexor.solana.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.vexor.solana.Pubkey;
import org.vexor.solana.json.JsonInput;

/// Parses stakes by node identity from any of these formats:
///
/// - RPC getVoteAccounts, with or without its envelope; an identity's vote accounts are summed,
///   including delinquent ones
/// - `solana validators --output json`, summed in the same way
/// - `{"<identity>": lamports, ...}`
/// - a text table such as CSV, with identity and lamports columns
public final class StakesJson {
  private static final List<String> ACCOUNTS = List.of("current", "delinquent");
  private static final String VALIDATORS = "validators";

  private StakesJson() {}

  /// Parses JSON or a table.
  ///
  /// @throws IllegalArgumentException if it is invalid
  public static Map<Pubkey, Long> parse(String text) {
    return text.stripLeading().startsWith("{")
        ? parse(JsonInput.parseUnbounded(text))
        : StakeLines.parse(text);
  }

  /// Returns lamports by identity. Identities without stake are omitted.
  ///
  /// @throws IllegalArgumentException for another format, an invalid key or an invalid amount
  public static Map<Pubkey, Long> parse(JsonNode json) {
    JsonNode root = JsonInput.result(json);
    var stakes = new HashMap<Pubkey, Long>();
    if (ACCOUNTS.stream().anyMatch(root::has)) {
      for (String list : ACCOUNTS) {
        for (JsonNode account : root.path(list)) {
          add(stakes, account.path("nodePubkey").asText(), account.path("activatedStake"));
        }
      }
      return stakes;
    }
    if (root.path(VALIDATORS).isArray()) {
      for (JsonNode validator : root.path(VALIDATORS)) {
        add(stakes, validator.path("identityPubkey").asText(), validator.path("activatedStake"));
      }
      return stakes;
    }
    if (!root.isObject()) {
      throw new IllegalArgumentException(
          "no stakes found: expected {\"<identity>\": lamports} or a getVoteAccounts response");
    }
    root.properties().forEach(stake -> add(stakes, stake.getKey(), stake.getValue()));
    return stakes;
  }

  private static void add(Map<Pubkey, Long> stakes, String identity, JsonNode lamports) {
    Pubkey key = Pubkey.fromBase58(identity);
    boolean isNumber =
        lamports.isTextual() // some providers quote numbers
            ? lamports.textValue().matches("[0-9]{1,18}")
            : lamports.isIntegralNumber()
                && lamports.canConvertToLong()
                && lamports.longValue() >= 0;
    if (!isNumber) {
      throw new IllegalArgumentException(
          "stake " + lamports + " of " + key + " is not a valid lamport amount");
    }
    if (lamports.asLong() > 0) {
      stakes.merge(key, lamports.asLong(), Math::addExact);
    }
  }
}
