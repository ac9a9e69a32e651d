package org.vexor.serve.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.Optional;

/// A request, whole.
public final class HttpCall {
  private final String method;
  private final String path;
  private final String query;
  private final HttpHeaders headers;
  private final byte[] body;

  HttpCall(String method, String uri, HttpHeaders headers, byte[] body) {
    this.method = method;
    var decoder = new QueryStringDecoder(uri);
    this.path = decoder.rawPath();
    this.query = decoder.rawQuery();
    this.headers = headers;
    this.body = body;
  }

  /// As `GET`.
  public String method() {
    return method;
  }

  /// Without what follows a question mark.
  public String path() {
    return path;
  }

  /// What follows the question mark, as it came; empty without one.
  public String query() {
    return query;
  }

  /// The first header of that name, in any case.
  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }

  /// What came with it; not to be changed.
  public byte[] body() {
    return body;
  }
}
