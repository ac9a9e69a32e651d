package org.vexor.solana.certificate;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.vexor.base.text.UserFile;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsPublicKey;
import org.vexor.solana.json.JsonInput;

/// Parses the response of RPC getVatActiveSetRankMap, with or without its envelopes.
public final class RankMapJson {

  private static final Set<String> MEMBERS =
      Set.of("rank", "votePubkey", "nodePubkey", "blsPubkeyCompressed", "stake");

  private RankMapJson() {}

  /// Reads a saved response.
  ///
  /// @throws IllegalArgumentException if it is invalid
  public static RankMap read(Path file) throws IOException {
    try (Reader text = UserFile.CLUSTER_DATA.open(file)) {
      return parse(JsonInput.parse(text, MEMBERS::contains, (_, _) -> false));
    }
  }

  /// Parses a response.
  ///
  /// @throws IllegalArgumentException for another format, a gap in the ranks, an invalid key or
  ///   zero stake
  public static RankMap parse(JsonNode json) {
    JsonNode result = JsonInput.result(json);
    JsonNode map = result.has("value") ? result.path("value") : result;
    if (!map.path("epoch").canConvertToLong() || !map.path("validators").isArray()) {
      throw new IllegalArgumentException(
          "not a rank map: expected {\"epoch\", \"validators\": [...]}, as returned by"
              + " getRankMap");
    }
    List<RankedValidator> validators = new ArrayList<>();
    for (JsonNode each : map.path("validators")) {
      if (each.path("rank").asInt(-1) != validators.size()) {
        throw new IllegalArgumentException(
            "found rank " + each.path("rank") + ", expected " + validators.size());
      }
      validators.add(
          new RankedValidator(
              Pubkey.fromBase58(each.path("votePubkey").asText()),
              Pubkey.fromBase58(each.path("nodePubkey").asText()),
              BlsPublicKey.fromBase58(each.path("blsPubkeyCompressed").asText()),
              each.path("stake").asLong()));
    }
    return RankMap.ordered(map.path("epoch").asLong(), validators);
  }
}
