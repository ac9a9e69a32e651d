package org.vexor.masque.uri;

import io.netty.util.NetUtil;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.vexor.base.text.Urls;

/// The URI template of a proxy, such as
/// `https://proxy.example:4443/.well-known/masque/udp/{target_host}/{target_port}/`. Immutable.
///
/// It must be an absolute RFC 6570 template that uses only simple and query expressions, and only
/// in the path and query (RFC 9298 §2). A variable for which no value is supplied is omitted on
/// expansion.
@API(status = API.Status.STABLE)
public final class UriTemplate {
  /// The variable for the target's host.
  public static final String TARGET_HOST = "target_host";

  /// The variable for the target's UDP port.
  public static final String TARGET_PORT = "target_port";

  /// The default CONNECT-UDP path (RFC 9298 §3).
  public static final String DEFAULT_UDP_PATH =
      "/.well-known/masque/udp/{" + TARGET_HOST + "}/{" + TARGET_PORT + "}/";

  private static final int HTTPS_PORT = 443;
  private static final String SCHEME = "https";
  private static final String HTTPS_PREFIX = SCHEME + "://";

  /// The pattern of an authority, `HOST` or `HOST:PORT`. It accepts underscores, which RFC 3986
  /// §3.2.2 allows and which occur in the host names of containers.
  private static final Pattern AUTHORITY =
      Pattern.compile(
          "(?:\\[(?<address>[0-9A-Fa-f:.]+)]|(?<name>[\\w.~-]+))(?::(?<port>\\d{0,5}))?");

  private static final Set<String> UDP_VARIABLES = Set.of(TARGET_HOST, TARGET_PORT);

  /// The default CONNECT-IP path (RFC 9484 §3).
  public static final String DEFAULT_IP_PATH = "/.well-known/masque/ip/{target}/{ipproto}/";

  private final Set<String> requiredVariables;
  private final String text;
  private final String host;
  private final int port;
  private final String authority;
  private final List<TemplatePart> parts;

  private UriTemplate(
      Set<String> requiredVariables,
      String text,
      String host,
      int port,
      String authority,
      List<TemplatePart> parts) {
    this.requiredVariables = requiredVariables;
    this.text = text;
    this.host = host;
    this.port = port;
    this.authority = authority;
    this.parts = parts;
  }

  /// Parses a CONNECT-UDP template, or a URL of the form `https://HOST:PORT`, to which
  /// [#DEFAULT_UDP_PATH] is appended. The scheme may be omitted.
  ///
  /// @throws IllegalArgumentException if `url` is neither
  public static UriTemplate ofProxy(String url) {
    if (!url.contains("://")) {
      return ofProxy(HTTPS_PREFIX + url);
    }
    if (url.contains("{")) {
      return parse(url);
    }
    String base = url.endsWith("/") ? url.substring(0, url.length() - 1) : url;
    if (isHttps(base) && base.indexOf('/', HTTPS_PREFIX.length()) >= 0) {
      throw invalid(url, "the path lacks {target_host} and {target_port}");
    }
    return parse(base + DEFAULT_UDP_PATH);
  }

  /// Parses a CONNECT-UDP template.
  ///
  /// @throws IllegalArgumentException if it violates RFC 9298 §2
  public static UriTemplate parse(String text) {
    return parse(text, UDP_VARIABLES);
  }

  /// Parses a CONNECT-IP template, whose variables are optional.
  ///
  /// @throws IllegalArgumentException if it violates RFC 9484 §3
  public static UriTemplate parseIp(String text) {
    return parse(text, Set.of());
  }

  private static UriTemplate parse(String text, Set<String> requiredVariables) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) <= ' ' || text.charAt(i) > '~') {
        throw invalid(text, "invalid character " + (int) text.charAt(i) + " at index " + i);
      }
    }
    if (!isHttps(text)) {
      throw invalid(text, "it does not begin with " + HTTPS_PREFIX);
    }
    int pathStart = text.indexOf('/', HTTPS_PREFIX.length());
    if (pathStart < 0) {
      throw invalid(text, "it has no path");
    }
    if (text.indexOf('#') >= 0) {
      throw invalid(text, "it has a fragment");
    }
    String authority = text.substring(HTTPS_PREFIX.length(), pathStart);
    List<TemplatePart> parts = TemplateParser.parse(text, pathStart);
    var variables = new TreeSet<String>();
    parts.forEach(part -> variables.addAll(part.variables()));
    if (!variables.containsAll(requiredVariables)) {
      throw invalid(text, "it needs the variables {target_host} and {target_port}");
    }
    Matcher matcher = AUTHORITY.matcher(authority);
    if (!matcher.matches()) {
      throw invalid(text, "'" + Urls.redact(authority) + "' is not HOST or HOST:PORT");
    }
    String portText = matcher.group("port");
    int port = portText == null || portText.isEmpty() ? HTTPS_PORT : Integer.parseInt(portText);
    String host =
        matcher.group("address") == null ? matcher.group("name") : matcher.group("address");
    if (port < 1 || port > 0xffff || (matcher.group("address") != null && !isIpv6Address(host))) {
      throw invalid(text, "'" + authority + "' is not HOST or HOST:PORT");
    }
    return new UriTemplate(requiredVariables, text, host, port, authority, parts);
  }

  /// Returns whether the text starts with `https://`, in any case (RFC 3986 §3.1).
  private static boolean isHttps(String text) {
    return text.regionMatches(true, 0, HTTPS_PREFIX, 0, HTTPS_PREFIX.length());
  }

  private static boolean isIpv6Address(String host) {
    return NetUtil.isValidIpV6Address(host);
  }

  /// Creates the exception for an invalid template, with any password masked.
  static IllegalArgumentException invalid(String text, String reason) {
    return new IllegalArgumentException(
        "'"
            + Urls.redact(text)
            + "' is not a valid proxy URI template: "
            + reason
            + "; use https://HOST:PORT or https://HOST:PORT/PATH/{target_host}/{target_port}/");
  }

  /// The proxy's host, without brackets.
  public String host() {
    return host;
  }

  /// The proxy's port.
  public int port() {
    return port;
  }

  /// The `:authority` of requests, as written in the template.
  public String authority() {
    return authority;
  }

  /// Returns the `:path` of a CONNECT-UDP request for `target`.
  public String path(UdpTarget target) {
    return expand(Map.of(TARGET_HOST, target.host(), TARGET_PORT, Integer.toString(target.port())));
  }

  /// Expands the template to a `:path`, omitting undefined variables.
  public String expand(Map<String, String> values) {
    var path = new StringBuilder();
    for (TemplatePart part : parts) {
      part.expand(path, values);
    }
    return path.toString();
  }

  /// Matches a request path against this template, and returns the percent-decoded values by
  /// variable name. Returns empty if the path does not match, cannot be decoded, or lacks a
  /// required variable.
  public Optional<Map<String, String>> match(String path) {
    var encoded = new LinkedHashMap<String, String>();
    if (!match(path, encoded)) {
      return Optional.empty();
    }
    var values = new LinkedHashMap<String, String>();
    for (Map.Entry<String, String> entry : encoded.entrySet()) {
      Optional<String> value = PercentCoding.decode(entry.getValue());
      if (value.isEmpty()) {
        return Optional.empty();
      }
      values.put(entry.getKey(), value.get());
    }
    return values.keySet().containsAll(requiredVariables) ? Optional.of(values) : Optional.empty();
  }

  /// Matches the whole path, and stores the percent-encoded variables in `values`. Matching is
  /// greedy and does not backtrack, so a literal that follows an expression must start with a
  /// character that cannot occur in a value.
  private boolean match(String path, Map<String, String> values) {
    int position = 0;
    for (TemplatePart part : parts) {
      position = part.match(path, position, values);
      if (position < 0) {
        return false;
      }
    }
    return position == path.length();
  }

  @Override
  public String toString() {
    return text;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof UriTemplate that && text.equals(that.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }
}
