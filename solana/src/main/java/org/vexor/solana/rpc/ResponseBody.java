package org.vexor.solana.rpc;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import org.vexor.base.MemoryBudget;
import org.vexor.solana.http.Response;

/// Decodes, classifies and parses the body of a response.
final class ResponseBody {
  static final String GZIP = "gzip";

  /// The limit of a response that is parsed, whose tree takes several times its size. Mainnet's
  /// leader schedule has about 3 MB and 440,000 tokens.
  static final int MAX_BYTES = Math.clamp(MemoryBudget.HEAP_BYTES / 16, 12 << 20, 256 << 20);

  /// Bounds the tree of a response with many short values.
  static final int MAX_TOKENS = MAX_BYTES / 16;

  static final String TOO_LARGE =
      "the response exceeds the limit of %d MiB or %d JSON tokens; check the RPC node, or raise -Xmx"
          .formatted(MAX_BYTES >> 20, MAX_TOKENS);

  private static final JsonMapper MAPPER =
      new JsonMapper(
          JsonFactory.builder()
              .streamReadConstraints(
                  StreamReadConstraints.builder().maxTokenCount(MAX_TOKENS).build())
              .build());

  static final int GZIP_BUFFER_BYTES = 16 << 10;

  private ResponseBody() {}

  /// Parses a complete body.
  ///
  /// @throws StreamConstraintsException if it has more than [#MAX_TOKENS]
  static JsonNode parse(byte[] body) throws IOException {
    return MAPPER.readTree(body);
  }

  /// Returns the whole body without its content coding.
  ///
  /// @throws IOException if it has more than [#MAX_BYTES]
  static byte[] decode(Response response) throws IOException {
    if (response.rest().isEmpty()) {
      byte[] body = start(response, MAX_BYTES + 1);
      if (body.length <= MAX_BYTES) {
        return body;
      }
    }
    throw new IOException(TOO_LARGE);
  }

  /// Returns up to `limit` of the bytes that have arrived, without the content coding.
  static byte[] start(Response response, int limit) throws IOException {
    byte[] received = response.start();
    if (!isCompressed(response)) {
      return received.length <= limit ? received : Arrays.copyOf(received, limit);
    }
    var decoded = new ByteArrayOutputStream();
    byte[] buffer = new byte[Math.min(limit, GZIP_BUFFER_BYTES)];
    try (var content = new GZIPInputStream(new ByteArrayInputStream(received), buffer.length)) {
      for (int count = 0; count >= 0 && decoded.size() < limit; ) {
        count = content.read(buffer, 0, Math.min(buffer.length, limit - decoded.size()));
        decoded.write(buffer, 0, Math.max(0, count));
      }
    } catch (EOFException e) {
      if (response.rest().isEmpty()) {
        throw new IOException("the compressed response is incomplete", e);
      }
    }
    return decoded.toByteArray();
  }

  static boolean isCompressed(Response response) {
    return GZIP.equalsIgnoreCase(response.headers().get("Content-Encoding"))
        && response.start().length > 0;
  }

  /// Whether these bytes begin a JSON object.
  static boolean beginsObject(byte[] start) {
    int i = 0;
    while (i < start.length && Character.isWhitespace(start[i])) {
      i++;
    }
    return i < start.length && start[i] == '{';
  }

  /// Whether these bytes begin a success: `result` has a value, and follows the version and at most
  /// this ID.
  static boolean beginsSuccess(JsonMapper mapper, byte[] start, JsonNode id) throws IOException {
    try (JsonParser parser = mapper.createParser(start)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return false;
      }
      boolean hasVersion = false;
      for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        JsonToken value = parser.nextToken();
        if (name.equals("jsonrpc") && parser.getText().equals("2.0")) {
          hasVersion = true;
        } else if (!name.equals("id") || !id.equals(parser.readValueAsTree())) {
          return hasVersion && name.equals("result") && value != JsonToken.VALUE_NULL;
        }
      }
      return false;
    } catch (JacksonException _) {
      return false; // the caller's parser reports the error
    }
  }
}
