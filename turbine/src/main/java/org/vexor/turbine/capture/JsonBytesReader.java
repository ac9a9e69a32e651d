package org.vexor.turbine.capture;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Parses a JSON array of datagrams, each of which is an array of numbers from 0 to 255, such as
/// `[[163,7,0],[12,9]]`. It streams tokens, because a tree would allocate an object per byte.
final class JsonBytesReader {
  private static final JsonFactory FACTORY = new JsonFactory();

  private JsonBytesReader() {}

  static ParseResult read(byte[] content) {
    try (JsonParser parser = FACTORY.createParser(content)) {
      return parse(parser);
    } catch (IOException e) {
      // Without the parser's message, which quotes the content.
      return new ParseResult.Mismatch(
          e instanceof JsonProcessingException json && json.getLocation() != null
              ? "at " + json.getLocation().offsetDescription() + ": not JSON"
              : "not JSON");
    }
  }

  private static ParseResult parse(JsonParser parser) throws IOException {
    if (parser.nextToken() != JsonToken.START_ARRAY) {
      return new ParseResult.Mismatch("does not start with [");
    }
    List<byte[]> items = new ArrayList<>();
    while (parser.nextToken() == JsonToken.START_ARRAY) {
      var item = new ByteArrayOutputStream();
      while (parser.nextToken() != JsonToken.END_ARRAY || item.size() == 0) {
        int value = parser.hasToken(JsonToken.VALUE_NUMBER_INT) ? parser.getIntValue() : -1;
        if (value < 0 || value > 255) {
          return failure(parser, "a number from 0 to 255");
        }
        item.write(value);
      }
      items.add(item.toByteArray());
    }
    if (items.isEmpty() || !parser.hasToken(JsonToken.END_ARRAY)) {
      return failure(parser, "an inner array");
    }
    return parser.nextToken() == null
        ? new ParseResult.Parsed(items)
        : failure(parser, "the end of the file");
  }

  private static ParseResult failure(JsonParser parser, String expected) {
    return new ParseResult.Mismatch(
        "at " + parser.currentTokenLocation().offsetDescription() + ": expected " + expected);
  }
}
