package org.vexor.masque.forward;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.RequestHead;

/// Validates and serializes the head (request line and header fields) of an HTTP request that a
/// proxy forwards to an origin server.
public final class OriginHead {
  private static final String CONTENT_LENGTH = "content-length";
  private static final String TRANSFER_ENCODING = "transfer-encoding";

  /// The maximum number of digits in a `Content-Length`, chosen so that the value fits in a `long`.
  private static final int MAX_LENGTH_DIGITS = 18;

  /// The fields that are never copied from the received message: the hop-by-hop fields (RFC 9110
  /// §7.6.1), `Trailer`, and `Host`, which the proxy writes itself.
  private static final Set<String> UNFORWARDED_FIELDS =
      Set.of("connection", "keep-alive", "te", "trailer", TRANSFER_ENCODING, "upgrade", "host");

  private OriginHead() {}

  /// Returns the fields that a proxy may forward. It removes the hop-by-hop fields, the fields that
  /// `Connection` lists, `Trailer`, `Host` and all `Proxy-` fields. `Content-Length` is kept even
  /// if `Connection` lists it, because the origin server would otherwise parse the body as another
  /// request.
  public static FieldLines endToEnd(FieldLines fields) {
    var connectionOptions = new HashSet<String>();
    for (String line : fields.values("connection")) {
      Arrays.stream(line.split(",", -1))
          .map(name -> name.strip().toLowerCase(Locale.ROOT))
          .filter(name -> !name.equals(CONTENT_LENGTH))
          .forEach(connectionOptions::add);
    }
    return FieldLines.of(
        fields.lines().stream()
            .filter(
                line ->
                    !UNFORWARDED_FIELDS.contains(line.getKey())
                        && !connectionOptions.contains(line.getKey()))
            .filter(line -> !line.getKey().startsWith("proxy-"))
            .toList());
  }

  /// Returns `fields` with an additional `Via` field, or unchanged if `via` is empty.
  static FieldLines withVia(FieldLines fields, String via) {
    return via.isEmpty() ? fields : fields.with("via", via);
  }

  /// Serializes an HTTP/1.1 request head, adding `Host` and `Connection: close`.
  ///
  /// @param fields the header fields, which must not include `Host` or `Connection`
  public static String text(String method, AbsoluteUrl url, FieldLines fields) {
    var text = new StringBuilder(method).append(' ').append(url.path());
    text.append(" HTTP/1.1\r\nHost: ").append(url.authority());
    // HTTP/2 and HTTP/3 split cookies into several fields; HTTP/1.1 allows one (RFC 9113 §8.2.3).
    List<String> cookies = fields.values("cookie");
    FieldLines outputFields =
        cookies.size() > 1
            ? fields.without("cookie").with("cookie", String.join("; ", cookies))
            : fields;
    for (Map.Entry<String, String> line : outputFields.lines()) {
      text.append("\r\n");
      boolean capitalizeNext = true;
      for (char c : line.getKey().toCharArray()) {
        text.append(
            capitalizeNext
                ? Character.toUpperCase(c)
                : c); // some old servers require capitalized names
        capitalizeNext = c == '-';
      }
      text.append(": ").append(line.getValue());
    }
    return text.append("\r\nConnection: close\r\n\r\n").toString();
  }

  /// Validates a request, and returns the reason why it must not be forwarded, or empty if it may
  /// be. A request is rejected if its body framing is ambiguous or unsupported, or if it contains
  /// characters that allow header injection (RFC 9112 §6.3, §11.2). The authority is not checked.
  public static Optional<String> validationError(RequestHead head) {
    List<String> lengths = head.fields().values(CONTENT_LENGTH);
    List<String> codings = head.fields().values(TRANSFER_ENCODING);
    if (!lengths.isEmpty() && !codings.isEmpty()) {
      return Optional.of("the request has both Content-Length and Transfer-Encoding");
    }
    if (lengths.size() > 1 || !lengths.stream().allMatch(OriginHead::isValidContentLength)) {
      return Optional.of("invalid content-length");
    }
    if (codings.size() > 1 || !codings.stream().allMatch("chunked"::equalsIgnoreCase)) {
      return Optional.of("only the chunked transfer coding is supported");
    }
    boolean hasValidCharacters =
        isToken(head.method())
            && head.path().chars().allMatch(c -> c > ' ' && c != 0x7f && c <= 0xff)
            && head.fields().lines().stream()
                .allMatch(line -> isToken(line.getKey()) && isValidFieldValue(line.getValue()));
    return hasValidCharacters ? Optional.empty() : Optional.of("invalid characters in the request");
  }

  private static boolean isValidContentLength(String text) {
    return !text.isEmpty()
        && text.length() <= MAX_LENGTH_DIGITS
        && text.chars().allMatch(c -> c >= '0' && c <= '9');
  }

  private static boolean isToken(String text) {
    return !text.isEmpty()
        && text.chars()
            .allMatch(
                c ->
                    (c >= '0' && c <= '9')
                        || (c >= 'a' && c <= 'z')
                        || (c >= 'A' && c <= 'Z')
                        || "!#$%&'*+-.^_`|~".indexOf(c) >= 0);
  }

  private static boolean isValidFieldValue(String text) {
    return text.chars().allMatch(c -> (c >= ' ' && c != 0x7f && c <= 0xff) || c == '\t');
  }
}
