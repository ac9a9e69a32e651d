package org.vexor.base.net;

import java.io.IOException;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/// An HTTP/1.1 proxy without TLS. [#toString] omits the credentials.
///
/// @param host resolved for each connection
/// @param credentials for Basic authentication (RFC 7617)
public record HttpProxy(String host, int port, Optional<PasswordAuthentication> credentials) {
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
    if (url.getHost() == null
        || !"http".equalsIgnoreCase(url.getScheme())
        || url.getPort() > 0xffff) {
      throw new IllegalArgumentException(
          "is not a proxy URL of the form http://[NAME:PASSWORD@]HOST:PORT");
    }
    Target server = Target.of(url);
    return new HttpProxy(
        server.host(),
        server.port(),
        Optional.ofNullable(url.getRawUserInfo()).map(HttpProxy::decode));
  }

  private static PasswordAuthentication decode(String userInfo) {
    String[] parts = userInfo.replace("+", "%2B").split(":", 2);
    String password = parts.length < 2 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8);
    return new PasswordAuthentication(
        URLDecoder.decode(parts[0], StandardCharsets.UTF_8), password.toCharArray());
  }

  /// The value of the `Proxy-Authorization` header.
  Optional<String> authorization() {
    return credentials
        .map(login -> login.getUserName() + ":" + new String(login.getPassword()))
        .map(pair -> Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)))
        .map(encoded -> "Basic " + encoded);
  }

  /// Describes a failure of this proxy, or of the connection to it.
  public IOException failure(String reason) {
    return new IOException("HTTP proxy " + this + ": " + reason);
  }

  @Override
  public String toString() {
    return new Target(host, port, Target.Kind.HTTP).authority();
  }
}
