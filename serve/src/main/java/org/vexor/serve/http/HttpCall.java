package org.vexor.serve.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.Optional;
import java.util.regex.Pattern;

/// An HTTP request that the server has received, with its complete body.
public final class HttpCall {
  /// The scheme and authority of a request target in absolute form (RFC 9112 §3.2.2).
  private static final Pattern ABSOLUTE_FORM_PREFIX = Pattern.compile("(?i)^https?://[^/?]*/?");

  private final String method;
  private final String path;
  private final String query;
  private final HttpHeaders headers;
  private final byte[] body;

  HttpCall(String method, String uri, HttpHeaders headers, byte[] body) {
    this.method = method;
    var decoder = new QueryStringDecoder(ABSOLUTE_FORM_PREFIX.matcher(uri).replaceFirst("/"));
    this.path = decoder.rawPath();
    this.query = decoder.rawQuery();
    this.headers = headers;
    this.body = body;
  }

  /// The method, such as `GET`.
  public String method() {
    return method;
  }

  /// The path, without the query. It is not percent-decoded.
  public String path() {
    return path;
  }

  /// The raw query string; empty if the URI has no query.
  public String query() {
    return query;
  }

  /// The first value of a header; the name is case-insensitive.
  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }

  /// The body, which must not be modified.
  public byte[] body() {
    return body;
  }
}
