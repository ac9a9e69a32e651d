package org.vexor.solana.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/// Reads the parts of a JSON value that the caller needs into a tree of bounded size. Not
/// thread-safe.
final class PrunedJson {
  /// The tree may take a quarter of the heap, and at least this: several times any cluster's data.
  private static final long MIN_LIMIT_BYTES = 48L << 20;

  private static final int NUMBER_BYTES = 24;

  /// The size of a string, a container or a member, without its content.
  private static final int NODE_BYTES = 72;

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final JsonParser parser;
  private final long maxBytes;
  private final Predicate<String> keepsMember;
  private final BiPredicate<String, JsonNode> consumesElement;
  private long bytes;

  /// See [JsonInput#parse(java.io.Reader, long, Predicate, BiPredicate)] for the parameters.
  PrunedJson(
      JsonParser parser,
      long heapBytes,
      Predicate<String> keepsMember,
      BiPredicate<String, JsonNode> consumesElement) {
    this.parser = parser;
    maxBytes = Math.max(MIN_LIMIT_BYTES, heapBytes / 4);
    this.keepsMember = keepsMember;
    this.consumesElement = consumesElement;
  }

  /// Reads the value at the parser's current token.
  JsonNode read() throws IOException {
    return value("", false);
  }

  private JsonNode value(String name, boolean isElement) throws IOException {
    JsonToken token = parser.currentToken();
    charge(token == JsonToken.VALUE_NUMBER_INT ? NUMBER_BYTES : NODE_BYTES);
    return switch (token) {
      case START_OBJECT -> object(isElement);
      case START_ARRAY -> array(name);
      case VALUE_STRING -> {
        charge(parser.getTextLength());
        yield JSON.textNode(parser.getText());
      }
      case VALUE_NUMBER_INT ->
          switch (parser.getNumberType()) {
            case INT -> JSON.numberNode(parser.getIntValue());
            case LONG -> JSON.numberNode(parser.getLongValue());
            default -> JSON.numberNode(parser.getBigIntegerValue());
          };
      case VALUE_NUMBER_FLOAT -> JSON.numberNode(parser.getDoubleValue());
      case VALUE_TRUE, VALUE_FALSE -> JSON.booleanNode(parser.getBooleanValue());
      default -> JSON.nullNode();
    };
  }

  private ObjectNode object(boolean isElement) throws IOException {
    ObjectNode object = JSON.objectNode();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String name = parser.currentName();
      charge(NODE_BYTES + name.length());
      var _ = parser.nextToken();
      long bytesBefore = bytes;
      JsonNode value = value(name, false);
      if (!isElement || keepsMember.test(name)) {
        object.set(name, value);
      } else {
        bytes = bytesBefore;
      }
    }
    return object;
  }

  private ArrayNode array(String name) throws IOException {
    ArrayNode array = JSON.arrayNode();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      long bytesBefore = bytes;
      JsonNode element = value("", true);
      if (consumesElement.test(name, element)) {
        bytes = bytesBefore;
      } else {
        array.add(element);
      }
    }
    return array;
  }

  private void charge(long size) {
    bytes += size;
    if (bytes > maxBytes) {
      throw new IllegalArgumentException(
          "line %d: too many values: they exceed the limit of %d MiB of memory; check the path, or raise -Xmx"
              .formatted(parser.currentLocation().getLineNr(), maxBytes >> 20));
    }
  }
}
