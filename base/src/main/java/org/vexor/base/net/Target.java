package org.vexor.base.net;

import java.net.InetAddress;
import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// The destination of an outbound TCP connection.
///
/// @param host a name or an IP address; brackets around an IPv6 address are removed
/// @param source the local address of a direct connection; if empty, the kernel selects it
public record Target(String host, int port, Kind kind, Optional<InetAddress> source) {
  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)localhost|127(\\.\\d{1,3}){3}|::1|0(:0){6}:1");

  /// What the connection carries, as far as it affects the route.
  public enum Kind {
    /// HTTP or WebSocket without TLS.
    HTTP,
    /// TLS, or any protocol other than HTTP. A proxy relays it with CONNECT.
    STREAM,
    /// An IP echo request, whose response depends on the source address.
    IP_ECHO,
    /// The MASQUE client's own connection, which cannot be routed through its tunnel.
    MASQUE
  }

  public Target {
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
  }

  public Target(String host, int port, Kind kind) {
    this(host, port, kind, Optional.empty());
  }

  /// The server of an `http`, `https`, `ws` or `wss` URL.
  public static Target of(URI url) {
    String scheme = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT);
    boolean isTls = scheme.equals("https") || scheme.equals("wss");
    int port = url.getPort() >= 0 ? url.getPort() : isTls ? HTTPS_PORT : HTTP_PORT;
    return new Target(String.valueOf(url.getHost()), port, isTls ? Kind.STREAM : Kind.HTTP);
  }

  /// Explains why [URI#getHost] is null, as the end of a sentence that starts with the URL's name.
  /// The explanation does not quote the URL.
  public static String describeInvalidHost(URI url) {
    String authority = String.valueOf(url.getRawAuthority());
    return authority.indexOf('_', authority.lastIndexOf('@') + 1) < 0
        ? "has no host"
        : "has an underscore in its host name, which Java does not support in a URL; use the IP"
            + " address, or an alias without underscores";
  }

  /// Whether the host is `localhost` or a loopback address. Does not resolve names.
  public boolean isLoopback() {
    return LOOPBACK.matcher(host).matches();
  }

  /// Whether the host of `HOST:PORT` is `localhost` or a loopback address.
  public static boolean isLoopbackAuthority(String authority) {
    return new Target(authority.replaceFirst(":\\d+$", ""), 0, Kind.STREAM).isLoopback();
  }

  /// `HOST:PORT`, as in a CONNECT request.
  public String authority() {
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
  }

  @Override
  public String toString() {
    return authority();
  }
}
