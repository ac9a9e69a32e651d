package org.vexor.solana.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.vexor.base.MemoryBudget;

/// Parses saved JSON-RPC responses and the JSON output of the Solana CLI. Thread-safe.
public final class JsonInput {
  /// Loaded only for files, to keep it out of the start-up of a short command.
  private static final class Strict {
    private static final JsonFactory FACTORY =
        JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(
                StreamReadConstraints.builder().maxStringLength(maxStringLength()).build())
            .build();

    /// Jackson buffers a string several times over before the size of the tree is checked.
    private static int maxStringLength() {
      return (int)
          Math.min(StreamReadConstraints.DEFAULT_MAX_STRING_LEN, MemoryBudget.HEAP_BYTES / 32);
    }
  }

  private JsonInput() {}

  /// Parses exactly one JSON value without duplicate keys.
  ///
  /// @throws IllegalArgumentException with the line of the error
  public static JsonNode parse(String text) {
    return parse(text, MemoryBudget.HEAP_BYTES);
  }

  /// Like [#parse(String)], without a limit for the size of the result.
  public static JsonNode parseUnbounded(String text) {
    return parse(text, Long.MAX_VALUE);
  }

  private static JsonNode parse(String text, long heapBytes) {
    try {
      return parse(new StringReader(text), heapBytes, _ -> true, (_, _) -> false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Like [#parse(String)], but holds only the parts that the caller needs in memory.
  ///
  /// @param keepsMember selects, by name, the members of objects that are elements of an array
  /// @param consumesElement receives the name of each array with each of its elements, and returns
  ///   true to leave that element out of the result
  /// @throws IllegalArgumentException also if the result would be too large
  public static JsonNode parse(
      Reader text, Predicate<String> keepsMember, BiPredicate<String, JsonNode> consumesElement)
      throws IOException {
    return parse(text, MemoryBudget.HEAP_BYTES, keepsMember, consumesElement);
  }

  /// Like [#parse(Reader, Predicate, BiPredicate)], with the size limit for a heap of `heapBytes`.
  public static JsonNode parse(
      Reader text,
      long heapBytes,
      Predicate<String> keepsMember,
      BiPredicate<String, JsonNode> consumesElement)
      throws IOException {
    try (JsonParser parser = Strict.FACTORY.createParser(text)) {
      if (parser.nextToken() == null) {
        throw new IllegalArgumentException("not JSON: the file is empty");
      }
      JsonNode tree = new PrunedJson(parser, heapBytes, keepsMember, consumesElement).read();
      if (parser.nextToken() != null) {
        throw new JsonParseException(parser, "more than one value; keep only one in the file");
      }
      return tree;
    } catch (JsonProcessingException e) {
      String line = e.getLocation() == null ? "" : "line " + e.getLocation().getLineNr() + ": ";
      // Jackson's advice on its parser features is of no use to the file's author.
      String reason = e.getOriginalMessage().replaceFirst(": (enable `|maybe a ).*", "");
      throw new IllegalArgumentException(line + "not JSON: " + reason, e);
    }
  }

  /// Converts an array of numbers from 0 to 255. Errors do not quote it, since it may be a key.
  ///
  /// @throws IllegalArgumentException if an element is anything else
  public static byte[] bytes(JsonNode array) {
    byte[] bytes = new byte[array.size()];
    for (int i = 0; i < bytes.length; i++) {
      JsonNode number = array.path(i);
      if (!number.isInt() || number.intValue() < 0 || number.intValue() > 255) {
        throw new IllegalArgumentException("element " + i + " is not a number from 0 to 255");
      }
      bytes[i] = (byte) number.intValue();
    }
    return bytes;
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
