package org.vexor.base.net;

import java.io.IOException;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An HTTP/1.1 proxy without TLS. [#toString] omits the credentials.
///
/// @param host resolved for each connection
/// @param credentials for Basic authentication (RFC 7617)
/// @param isMasqueRelay whether it is this process's relay to a MASQUE proxy
public record HttpProxy(
    String host, int port, Optional<PasswordAuthentication> credentials, boolean isMasqueRelay) {
  private static final int DEFAULT_PORT = 80;
  private static final int FORBIDDEN = 403;
  private static final int UNAVAILABLE = 503;

  /// [URI#getHost] rejects names with an underscore, which are common in Docker Compose.
  private static final Pattern AUTHORITY =
      Pattern.compile("(?:(?<user>[^@]*)@)?(?<host>[\\w.-]+|\\[[^]]+])(?::(?<port>\\d{1,5})?)?");

  public HttpProxy(String host, int port, Optional<PasswordAuthentication> credentials) {
    this(host, port, credentials, /* isMasqueRelay= */ false);
  }

  /// Parses `[http://][NAME:PASSWORD@]HOST[:PORT]`.
  ///
  /// @throws IllegalArgumentException if it is invalid; the message continues a sentence that
  ///   starts with the name of the setting, and does not quote `text`
  public static HttpProxy parse(String text) {
    URI url;
    try {
      url = new URI(text.contains("://") ? text : "http://" + text);
    } catch (URISyntaxException _) { // its message contains the password
      throw new IllegalArgumentException(
          "is not a valid URL; in a password write @ as %40, / as %2F");
    }
    if (!"http".equalsIgnoreCase(url.getScheme())) {
      throw new IllegalArgumentException(
          "must be an http:// URL; proxies with TLS (https://) and SOCKS proxies are not supported");
    }
    Matcher authority = AUTHORITY.matcher(Objects.toString(url.getRawAuthority(), ""));
    boolean isValid = authority.matches();
    int port =
        isValid && authority.group("port") != null
            ? Integer.parseInt(authority.group("port"))
            : DEFAULT_PORT;
    if (!isValid || port > 0xffff) {
      throw new IllegalArgumentException(
          "is not a proxy URL of the form http://[NAME:PASSWORD@]HOST:PORT");
    }
    return new HttpProxy(
        new Target(authority.group("host"), port, Target.Kind.HTTP).host(),
        port,
        Optional.ofNullable(authority.group("user")).map(HttpProxy::decode));
  }

  private static PasswordAuthentication decode(String userInfo) {
    String[] parts = userInfo.replace("+", "%2B").split(":", 2);
    String password = parts.length < 2 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8);
    return new PasswordAuthentication(
        URLDecoder.decode(parts[0], StandardCharsets.UTF_8), password.toCharArray());
  }

  /// The value of the `Proxy-Authorization` header.
  public Optional<String> authorization() {
    return credentials
        .map(login -> login.getUserName() + ":" + new String(login.getPassword()))
        .map(pair -> Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)))
        .map(encoded -> "Basic " + encoded);
  }

  /// Describes a failure of this proxy, or of the connection to it.
  public IOException failure(String reason) {
    return new IOException(describe(reason));
  }

  String describe(String reason) {
    return "HTTP proxy " + this + ": " + reason;
  }

  /// Describes this proxy's refusal of a CONNECT request.
  IOException refusal(Target target, int status) {
    String request = "CONNECT " + target;
    return isMasqueRelay
        ? new IOException(request + ": " + explainMasqueRefusal(status))
        : failure(request + " failed with HTTP " + status);
  }

  /// Explains the status with which a relay to a MASQUE proxy has refused a request.
  public static String explainMasqueRefusal(int status) {
    return switch (status) {
      case FORBIDDEN ->
          "the MASQUE proxy denies access; check its --allow rules and the credentials";
      case UNAVAILABLE -> "the MASQUE proxy is unreachable, or has no route to the server";
      default -> "the MASQUE proxy cannot connect to the server";
    };
  }

  @Override
  public String toString() {
    return new Target(host, port, Target.Kind.HTTP).authority();
  }
}
