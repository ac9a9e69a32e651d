package org.vexor.masque.http;

import io.netty.handler.codec.Headers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Converts between Netty's headers and request or response heads, for both HTTP/2 and HTTP/3 (RFC
/// 9113 §8.3, RFC 9114 §4.3).
public final class HeaderSections {
  private static final String METHOD = ":method";
  private static final String SCHEME = ":scheme";
  private static final String AUTHORITY = ":authority";
  private static final String PATH = ":path";
  private static final String PROTOCOL = ":protocol";
  private static final String STATUS = ":status";

  private HeaderSections() {}

  /// Adds a request's pseudo-headers and fields to `headers`.
  ///
  /// @return `headers`
  public static <H extends Headers<CharSequence, CharSequence, ?>> H put(
      RequestHead head, H headers) {
    headers.set(METHOD, head.method());
    headers.set(AUTHORITY, head.authority());
    if (!head.isConnectTcp()) {
      headers.set(SCHEME, head.scheme());
      headers.set(PATH, head.path());
    }
    head.protocol().ifPresent(protocol -> headers.add(PROTOCOL, protocol));
    head.fields().lines().forEach(line -> headers.add(line.getKey(), line.getValue()));
    return headers;
  }

  /// Adds a response's status and fields to `headers`.
  ///
  /// @return `headers`
  public static <H extends Headers<CharSequence, CharSequence, ?>> H put(
      ResponseHead head, H headers) {
    headers.set(STATUS, Integer.toString(head.status()));
    head.fields().lines().forEach(line -> headers.add(line.getKey(), line.getValue()));
    return headers;
  }

  /// Converts Netty's headers to a request head. A missing `:method`, `:scheme`, `:authority` or
  /// `:path` becomes an empty string.
  public static RequestHead request(Headers<CharSequence, CharSequence, ?> headers) {
    return new RequestHead(
        stringOrEmpty(headers.get(METHOD)),
        Optional.ofNullable(headers.get(PROTOCOL)).map(CharSequence::toString),
        stringOrEmpty(headers.get(SCHEME)),
        stringOrEmpty(headers.get(AUTHORITY)),
        stringOrEmpty(headers.get(PATH)),
        fields(headers));
  }

  /// Converts Netty's headers to a response head. Returns empty if `:status` is missing or invalid.
  public static Optional<ResponseHead> response(Headers<CharSequence, CharSequence, ?> headers) {
    String status = stringOrEmpty(headers.get(STATUS));
    return status.matches("[1-9][0-9][0-9]")
        ? Optional.of(new ResponseHead(Integer.parseInt(status), fields(headers)))
        : Optional.empty();
  }

  private static String stringOrEmpty(@Nullable CharSequence value) {
    return value == null ? "" : value.toString();
  }

  private static FieldLines fields(Headers<CharSequence, CharSequence, ?> headers) {
    List<Map.Entry<String, String>> lines = new ArrayList<>(headers.size());
    for (Map.Entry<CharSequence, CharSequence> header : headers) {
      String name = header.getKey().toString();
      if (!name.startsWith(":")) {
        lines.add(Map.entry(name, header.getValue().toString()));
      }
    }
    return FieldLines.of(lines);
  }
}
