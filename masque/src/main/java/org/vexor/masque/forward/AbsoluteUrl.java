package org.vexor.masque.forward;

import java.util.Optional;

/// An absolute-form `http` request target (RFC 9112 §3.2.2), as a client sends it to a forward
/// proxy.
///
/// @param authority `HOST` or `HOST:PORT`, without user information
/// @param path the path, including the query
public record AbsoluteUrl(String authority, String path) {
  private static final String SCHEME = "http://";

  /// Parses a URL; empty if its scheme is not `http`.
  public static Optional<AbsoluteUrl> parse(String url) {
    if (!url.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      return Optional.empty();
    }
    String afterScheme = url.substring(SCHEME.length());
    int fragmentStart = afterScheme.indexOf('#');
    afterScheme = fragmentStart < 0 ? afterScheme : afterScheme.substring(0, fragmentStart);
    int authorityEnd = 0;
    while (authorityEnd < afterScheme.length()
        && afterScheme.charAt(authorityEnd) != '/'
        && afterScheme.charAt(authorityEnd) != '?') {
      authorityEnd++;
    }
    String authority = afterScheme.substring(0, authorityEnd);
    String path = afterScheme.substring(authorityEnd);
    return Optional.of(
        new AbsoluteUrl(
            authority.substring(authority.lastIndexOf('@') + 1),
            path.startsWith("/") ? path : "/" + path));
  }

  /// Converts an authority to `HOST:PORT`, using port 80 if it has no port. Does not validate the
  /// host.
  public static String target(String authority) {
    int colon = authority.lastIndexOf(':');
    if (colon <= authority.lastIndexOf(']')) {
      return authority + ":80";
    }
    return colon == authority.length() - 1 ? authority + "80" : authority;
  }
}
