package org.vexor.solana.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.vexor.base.text.UserFile;
import org.vexor.solana.Pubkey;
import org.vexor.solana.internal.JsonInput;

/// Reads the stake behind each identity, in the forms in which it is found:
///
/// - the answer of RPC getVoteAccounts, also inside its envelope: the stakes of all vote accounts
///   of an identity are added up, delinquent or not
/// - `solana validators --output json`: likewise
/// - `{"<identity>": lamports, ...}`
/// - in files also a table with a column of identities and one of lamports, such as CSV
public final class StakesJson {
  private static final List<String> ACCOUNTS = List.of("current", "delinquent");
  private static final String VALIDATORS = "validators";

  private StakesJson() {}

  /// Reads a file.
  ///
  /// @throws IllegalArgumentException naming the fault
  public static Map<Pubkey, Long> read(Path file) throws IOException {
    return parse(UserFile.CLUSTER_DATA.read(file));
  }

  /// Reads the text of one.
  ///
  /// @throws IllegalArgumentException naming the fault
  public static Map<Pubkey, Long> parse(String text) {
    return text.stripLeading().startsWith("{")
        ? parse(JsonInput.parse(text))
        : StakeLines.parse(text);
  }

  /// Lamports by identity; identities without any are left out.
  ///
  /// @throws IllegalArgumentException naming the fault: another form, a key that is none, a number
  ///   that is no count of lamports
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
        lamports.isTextual() // as some providers do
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
