package org.vexor.serve.rpc;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;

/// Copies a transaction error into a response, in the form in which the executing node reported it.
final class ErrorJson {
  private static final JsonMapper MAPPER = new JsonMapper();

  private ErrorJson() {}

  /// Parses JSON; empty if it is invalid.
  static Optional<JsonNode> read(String json) {
    try {
      return Optional.of(MAPPER.readTree(json));
    } catch (JsonProcessingException e) {
      return Optional.empty();
    }
  }

  /// Sets the field `err` to the parsed error, to the error as a string if it is not valid JSON, or
  /// to null if there is no error.
  static void put(ObjectNode target, Optional<String> error) {
    if (error.isEmpty()) {
      target.putNull("err");
      return;
    }
    try {
      target.set("err", MAPPER.readTree(error.get()));
    } catch (JsonProcessingException e) {
      target.put("err", error.get());
    }
  }
}
