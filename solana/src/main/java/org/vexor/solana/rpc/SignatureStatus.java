package org.vexor.solana.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import org.apiguardian.api.API;

/// The status of a transaction that is in a block.
///
/// @param slot the block's slot
/// @param error the transaction's error as JSON; empty if it succeeded
/// @param commitment `processed`, `confirmed` or `finalized`
/// @param confirmations the number of blocks on top of it; 0 once it is finalized
@API(status = API.Status.STABLE)
public record SignatureStatus(
    long slot, Optional<String> error, String commitment, long confirmations) {
  static Optional<SignatureStatus> parse(JsonNode node) {
    if (!node.isObject()) {
      return Optional.empty();
    }
    JsonNode error = node.path("err");
    return Optional.of(
        new SignatureStatus(
            node.path("slot").asLong(),
            error.isNull() || error.isMissingNode()
                ? Optional.empty()
                : Optional.of(error.toString()),
            node.path("confirmationStatus").asText("processed"),
            node.path("confirmations").asLong(0)));
  }
}
