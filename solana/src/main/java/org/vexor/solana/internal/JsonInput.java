package org.vexor.solana.internal;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.UncheckedIOException;

/// Parses saved JSON-RPC responses and the JSON output of the Solana CLI. Thread-safe.
public final class JsonInput {
  /// Loaded only for files: creating a mapper dominates the start-up of a short command.
  private static final class Strict {
    private static final JsonMapper MAPPER =
        JsonMapper.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();
  }

  private JsonInput() {}

  /// Parses exactly one JSON value without duplicate keys.
  ///
  /// @throws IllegalArgumentException with the line of the error
  public static JsonNode parse(String text) {
    if (text.isBlank()) {
      throw new IllegalArgumentException("not JSON: the file is empty");
    }
    try (JsonParser parser = Strict.MAPPER.createParser(text)) {
      JsonNode tree = Strict.MAPPER.readTree(parser);
      if (parser.nextToken() != null) {
        throw new JsonParseException(parser, "more than one value; keep only one in the file");
      }
      return tree;
    } catch (JsonProcessingException e) {
      String line = e.getLocation() == null ? "" : "line " + e.getLocation().getLineNr() + ": ";
      // Jackson's advice on its parser features is of no use to the file's author.
      String why = e.getOriginalMessage().replaceFirst(": (enable `|maybe a ).*", "");
      throw new IllegalArgumentException(line + "not JSON: " + why, e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The result in a JSON-RPC response, or `json` itself if it has no envelope.
  ///
  /// @throws IllegalArgumentException if it is an error response
  public static JsonNode result(JsonNode json) {
    JsonNode error = json.path("error");
    if (error.isObject() && error.has("message") && !json.has("result")) {
      throw new IllegalArgumentException(
          "the content is an RPC error response: %s (code %s); fetch it again, or use another RPC node"
              .formatted(error.path("message").asText(), error.path("code").asText()));
    }
    return json.has("result") ? json.path("result") : json;
  }
}
