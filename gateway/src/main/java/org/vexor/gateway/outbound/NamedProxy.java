package org.vexor.gateway.outbound;

import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// A proxy that speaks HTTP/1.1 without TLS, as `java.net.http` takes them. Printed without its
/// secret.
///
/// @param address a name is looked up when it is connected to
public record NamedProxy(InetSocketAddress address, Optional<PasswordAuthentication> login) {
  private static final int HTTP_PORT = 80;

  /// From `[http://][NAME:PASSWORD@]HOST[:PORT]`.
  ///
  /// @throws IllegalArgumentException when it is none, without its credentials
  static NamedProxy parse(String text) {
    URI url;
    try {
      url = new URI(text.contains("://") ? text : "http://" + text);
    } catch (URISyntaxException _) {
      // Its message would have the password in it.
      throw new IllegalArgumentException(
          "is not a valid URL; in a password write @ as %40, / as %2F");
    }
    if (url.getHost() == null || !"http".equalsIgnoreCase(url.getScheme())) {
      throw new IllegalArgumentException(
          "is not a proxy URL of the form http://[NAME:PASSWORD@]HOST:PORT");
    }
    return new NamedProxy(
        InetSocketAddress.createUnresolved(
            url.getHost(), url.getPort() < 0 ? HTTP_PORT : url.getPort()),
        Optional.ofNullable(url.getRawUserInfo()).map(NamedProxy::login));
  }

  private static PasswordAuthentication login(String user) {
    String[] parts = user.replace("+", "%2B").split(":", 2);
    String password = parts.length < 2 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8);
    return new PasswordAuthentication(
        URLDecoder.decode(parts[0], StandardCharsets.UTF_8), password.toCharArray());
  }

  Proxy way() {
    return new Proxy(Proxy.Type.HTTP, address);
  }

  @Override
  public String toString() {
    return address.getHostString() + ":" + address.getPort();
  }
}
