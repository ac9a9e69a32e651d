package org.vexor.turbine.capture;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayOutputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;

/// Parses a JSON array of datagrams, each of which is an array of numbers from 0 to 255, such as
/// `[[163,7,0],[12,9]]`. It streams tokens, because a tree would allocate an object per byte.
final class JsonBytesReader {
  private static final JsonFactory FACTORY = new JsonFactory();

  private JsonBytesReader() {}

  /// Reads all datagrams.
  ///
  /// @throws MalformedCaptureException at the first unexpected token
  static void read(InputStream in, DatagramSink datagrams) throws IOException {
    try (JsonParser parser = FACTORY.createParser(in)) {
      parse(parser, datagrams);
    } catch (JsonProcessingException | CharConversionException e) {
      // Without the parser's message, which quotes the content.
      throw new MalformedCaptureException(
          e instanceof JsonProcessingException json && json.getLocation() != null
              ? "at " + json.getLocation().offsetDescription() + ": not JSON"
              : "not JSON");
    }
  }

  private static void parse(JsonParser parser, DatagramSink datagrams) throws IOException {
    if (parser.nextToken() != JsonToken.START_ARRAY) {
      throw new MalformedCaptureException("does not start with [");
    }
    while (parser.nextToken() == JsonToken.START_ARRAY) {
      var item = new ByteArrayOutputStream();
      while (parser.nextToken() != JsonToken.END_ARRAY || item.size() == 0) {
        int value = parser.hasToken(JsonToken.VALUE_NUMBER_INT) ? parser.getIntValue() : -1;
        if (value < 0 || value > 255) {
          throw failure(parser, "a number from 0 to 255");
        }
        if (item.size() == ChunkReader.MAX_DATAGRAM_BYTES) {
          throw failure(parser, "the end of the datagram");
        }
        item.write(value);
      }
      datagrams.datagram(item.toByteArray());
    }
    if (!parser.hasToken(JsonToken.END_ARRAY)) {
      throw failure(parser, "an inner array");
    }
    if (parser.nextToken() != null) {
      throw failure(parser, "the end of the file");
    }
  }

  private static MalformedCaptureException failure(JsonParser parser, String expected) {
    return new MalformedCaptureException(
        "at " + parser.currentTokenLocation().offsetDescription() + ": expected " + expected);
  }
}
