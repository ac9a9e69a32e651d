package org.vexor.serve.rpc;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;

/// Parses errors that another node reported as JSON text, and copies them into responses.
public final class ErrorJson {
  private static final JsonMapper MAPPER = new JsonMapper();

  private ErrorJson() {}

  /// Parses JSON text; returns empty if the text is not valid JSON.
  static Optional<JsonNode> read(String json) {
    try {
      return Optional.of(MAPPER.readTree(json));
    } catch (JsonProcessingException e) {
      return Optional.empty();
    }
  }

  /// Sets the `err` member of `target` to the transaction error. An error that is not valid JSON is
  /// stored as a string, and an empty `error` as JSON null.
  public static void put(ObjectNode target, Optional<String> error) {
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
