package org.vexor.serve.http;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.vexor.solana.http.BodySource;

/// An HTTP response. Immutable, and reusable unless it is streamed.
public final class ServerResponse {
  public static final ServerResponse NOT_FOUND = empty(404);

  static final ServerResponse METHOD_NOT_ALLOWED = empty(405);

  static final ServerResponse INTERNAL_ERROR = empty(500);

  private final int status;
  private final Map<String, String> headers;
  private final byte[] body;
  private final Optional<BodySource> stream;

  private ServerResponse(int status, Map<String, String> headers, byte[] body) {
    this(status, headers, body, Optional.empty());
  }

  private ServerResponse(
      int status, Map<String, String> headers, byte[] body, Optional<BodySource> stream) {
    this.stream = stream;
    this.status = status;
    this.headers = headers;
    this.body = body;
  }

  /// A response without a body.
  public static ServerResponse empty(int status) {
    return new ServerResponse(status, Map.of(), new byte[0]);
  }

  /// A 200 response with a text body and a content type such as `text/plain`.
  public static ServerResponse of(String contentType, String text) {
    return of(contentType, text.getBytes(StandardCharsets.UTF_8));
  }

  /// A 200 response with a binary body. The caller must not modify the array afterwards.
  public static ServerResponse of(String contentType, byte[] body) {
    return new ServerResponse(200, Map.of("Content-Type", contentType), body);
  }

  /// A 200 response with a body of unknown length. The server reads `body` as fast as the client
  /// receives it, and then closes it. Such a response can be sent only once, and only as the result
  /// of a [Responder], not of the filter of [HttpSite#guard].
  public static ServerResponse streamed(String contentType, InputStream body) {
    return streamed(contentType, new byte[0], new StreamSource(body));
  }

  /// Like [#streamed(String, InputStream)], for a body that is `start` and then `rest`.
  public static ServerResponse streamed(String contentType, byte[] start, BodySource rest) {
    return new ServerResponse(200, Map.of("Content-Type", contentType), start, Optional.of(rest));
  }

  /// A copy with another status.
  public ServerResponse withStatus(int newStatus) {
    return new ServerResponse(newStatus, headers, body, stream);
  }

  /// A copy in which the header `name` is set to `value`.
  public ServerResponse withHeader(String name, String value) {
    var newHeaders = new LinkedHashMap<>(headers);
    newHeaders.put(name, value);
    return new ServerResponse(status, newHeaders, body, stream);
  }

  int status() {
    return status;
  }

  /// The headers, without `Content-Length`.
  Map<String, String> headers() {
    return headers;
  }

  Optional<BodySource> stream() {
    return stream;
  }

  byte[] body() {
    return body;
  }
}
