package org.vexor.solana.certificate;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.vexor.base.text.UserFile;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsPublicKey;
import org.vexor.solana.internal.JsonInput;

/// Parses the response of RPC getVatActiveSetRankMap, with or without its envelopes.
public final class RankMapJson {

  private RankMapJson() {}

  /// Reads a saved response.
  ///
  /// @throws IllegalArgumentException if it is invalid
  public static RankMap read(Path file) throws IOException {
    return parse(JsonInput.parse(UserFile.CLUSTER_DATA.read(file)));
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
