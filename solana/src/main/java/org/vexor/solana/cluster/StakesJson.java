package org.vexor.solana.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.vexor.base.text.UserFile;
import org.vexor.solana.Pubkey;
import org.vexor.solana.internal.JsonInput;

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

  private static final Set<String> MEMBERS =
      Set.of("nodePubkey", "identityPubkey", "activatedStake");

  /// How far into a file the opening brace of JSON is looked for.
  private static final int MAX_LEADING_SPACES = 4_096;

  /// A table is held in memory as text. This size is enough for 100,000 validators.
  private static final int MAX_TABLE_CHARS = 8 << 20;

  private StakesJson() {}

  /// Reads a file. A blank file is rejected, because it usually results from a failed download.
  ///
  /// @throws IllegalArgumentException if it is blank, invalid or too large
  public static Map<Pubkey, Long> read(Path file) throws IOException {
    try (var text = new BufferedReader(UserFile.CLUSTER_DATA.open(file))) {
      return startsWithBrace(text)
          ? parse(JsonInput.parse(text, MEMBERS::contains, (_, _) -> false))
          : parse(readTable(text));
    }
  }

  private static boolean startsWithBrace(BufferedReader text) throws IOException {
    text.mark(MAX_LEADING_SPACES + 1);
    int first = text.read();
    for (int i = 0; i < MAX_LEADING_SPACES && first >= 0 && Character.isWhitespace(first); i++) {
      first = text.read();
    }
    text.reset();
    return first == '{';
  }

  private static String readTable(BufferedReader text) throws IOException {
    var table = new StringBuilder();
    char[] chunk = new char[8_192];
    for (int count = text.read(chunk); count >= 0; count = text.read(chunk)) {
      if (table.append(chunk, 0, count).length() > MAX_TABLE_CHARS) {
        throw new IllegalArgumentException(
            "too large: a table may have " + (MAX_TABLE_CHARS >> 20) + " MiB; check the path");
      }
    }
    String result = table.toString();
    if (result.isBlank()) {
      throw new IllegalArgumentException("the file is empty; write {} if no node has stake");
    }
    return result;
  }

  /// Parses JSON or a table.
  ///
  /// @throws IllegalArgumentException if it is invalid
  public static Map<Pubkey, Long> parse(String text) {
    return text.stripLeading().startsWith("{")
        ? parse(JsonInput.parse(text))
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
