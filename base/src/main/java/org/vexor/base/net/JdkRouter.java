package org.vexor.base.net;

import java.net.Authenticator;
import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.Optional;

/// Routes by the JDK's default [ProxySelector] and [Authenticator], and thus by system properties
/// such as `https.proxyHost`.
public final class JdkRouter implements Router {
  @Override
  public Optional<HttpProxy> route(Target target) {
    ProxySelector selector = ProxySelector.getDefault();
    if (selector == null || target.kind() == Target.Kind.IP_ECHO) {
      return Optional.empty();
    }
    String scheme = target.kind() == Target.Kind.HTTP ? "http" : "https";
    URI url = URI.create(scheme + "://" + target.authority());
    return selector.select(url).stream()
        .findFirst()
        .filter(proxy -> proxy.type() == Proxy.Type.HTTP)
        .map(proxy -> (InetSocketAddress) proxy.address())
        .map(at -> new HttpProxy(at.getHostString(), at.getPort(), credentials(at, url)));
  }

  private static Optional<PasswordAuthentication> credentials(InetSocketAddress proxy, URI url) {
    try {
      return Optional.ofNullable(
          Authenticator.requestPasswordAuthentication(
              proxy.getHostString(),
              proxy.getAddress(),
              proxy.getPort(),
              "http",
              "",
              "basic",
              url.toURL(),
              Authenticator.RequestorType.PROXY));
    } catch (MalformedURLException e) {
      throw new IllegalArgumentException("invalid URL " + url, e);
    }
  }
}
