package org.vexor.solana.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.vexor.solana.Pubkey;

/// Reads the stake behind each identity, in the forms in which it is found:
///
/// - the answer of RPC getVoteAccounts, also inside its envelope: the stakes of all vote accounts
///   of an identity are added up, delinquent or not
/// - `solana validators --output json`: likewise
/// - `{"<identity>": lamports, ...}`
/// - in files also lines of an identity and its lamports, separated by a space, a comma or `=`
public final class StakesJson {
  private static final List<String> ACCOUNTS = List.of("current", "delinquent");
  private static final String VALIDATORS = "validators";
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private StakesJson() {}

  /// Reads a file.
  ///
  /// @throws IllegalArgumentException naming the fault
  public static Map<Pubkey, Long> read(Path file) throws IOException {
    return parse(Files.readString(file));
  }

  /// Reads the text of one.
  ///
  /// @throws IllegalArgumentException naming the fault
  public static Map<Pubkey, Long> parse(String text) {
    if (!text.stripLeading().startsWith("{")) {
      return StakeLines.parse(text);
    }
    try {
      return parse(MAPPER.readTree(text));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("not JSON: " + e.getOriginalMessage(), e);
    }
  }

  /// Lamports by identity; identities without any are left out.
  ///
  /// @throws IllegalArgumentException naming the fault: another form, a key that is none, a number
  ///   that is no count of lamports
  public static Map<Pubkey, Long> parse(JsonNode json) {
    RpcEnvelope.requireNoError(json);
    JsonNode root = json.has("result") ? json.path("result") : json;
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
