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
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpHeaders;
import java.util.zip.GZIPInputStream;
import org.vexor.base.MemoryBudget;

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

  private static final int GZIP_BUFFER_BYTES = 16 << 10;

  private ResponseBody() {}

  /// Parses a complete body.
  ///
  /// @throws StreamConstraintsException if it has more than [#MAX_TOKENS]
  static JsonNode parse(byte[] body) throws IOException {
    return MAPPER.readTree(body);
  }

  /// Removes the content coding. May read from `body`.
  static InputStream decode(HttpHeaders headers, InputStream body) throws IOException {
    return isCompressed(headers) ? new GZIPInputStream(body, GZIP_BUFFER_BYTES) : body;
  }

  /// Removes the content coding of a complete body.
  ///
  /// @throws IOException if it decompresses to more than [#MAX_BYTES]
  static byte[] decode(HttpHeaders headers, byte[] body) throws IOException {
    if (!isCompressed(headers)) {
      return body;
    }
    try (InputStream content = decode(headers, new ByteArrayInputStream(body))) {
      byte[] decoded = content.readNBytes(MAX_BYTES);
      if (content.read() >= 0) {
        throw new IOException(TOO_LARGE);
      }
      return decoded;
    }
  }

  private static boolean isCompressed(HttpHeaders headers) {
    return headers.firstValue("Content-Encoding").filter(GZIP::equalsIgnoreCase).isPresent()
        && !headers.firstValue("Content-Length").orElse("").equals("0");
  }

  /// Whether these bytes begin a JSON object.
  static boolean beginsObject(byte[] start) {
    int i = 0;
    while (i < start.length && Character.isWhitespace(start[i])) {
      i++;
    }
    return i < start.length && start[i] == '{';
  }

  /// Whether a complete body is a well-formed success for this ID, and has nothing else, so that a
  /// client can receive it unchanged.
  static boolean isSuccess(JsonMapper mapper, byte[] body, JsonNode id) throws IOException {
    try (JsonParser parser = mapper.createParser(body)) {
      boolean hasVersion = false;
      boolean hasResult = false;
      boolean hasId = false;
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return false;
      }
      for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        parser.nextToken();
        switch (name) {
          case "jsonrpc" -> hasVersion = parser.getText().equals("2.0");
          case "result" -> hasResult = true;
          case "id" -> hasId = id.equals(parser.readValueAsTree());
          default -> {
            return false;
          }
        }
        parser.skipChildren();
      }
      return hasVersion && hasResult && hasId && parser.nextToken() == null;
    } catch (JacksonException _) {
      return false; // the caller's parser reports the error
    }
  }
}
