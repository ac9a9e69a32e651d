package org.vexor.gateway.outbound;

import java.io.IOException;
import java.net.Authenticator;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Chooses the way of each connection: by the proxy that the environment names, otherwise as the
/// JVM would, and by the program's own proxy to whom that fails. Any thread; where there is such a
/// proxy, a choice may take as long as the straight way is tried.
public final class HttpWays extends ProxySelector {
  /// The JDK sends Basic to no proxy through which it will speak TLS, unless it is told to.
  private static final String WITHOUT_BASIC = "jdk.http.auth.tunneling.disabledSchemes";

  private final ProxyVariables variables;
  private final Optional<ProxySelector> usual;
  private final StraightWay straight = new StraightWay();
  private volatile Optional<Future<? extends HttpDetour>> detour = Optional.empty();

  HttpWays(ProxyVariables variables, Optional<ProxySelector> usual) {
    this.variables = variables;
    this.usual = usual;
  }

  /// Makes all HTTP of this process go by them.
  public static void install(Map<String, String> environment) {
    if (System.getProperty(WITHOUT_BASIC) == null) {
      System.setProperty(WITHOUT_BASIC, "");
    }
    var ways =
        new HttpWays(
            new ProxyVariables(environment), Optional.ofNullable(ProxySelector.getDefault()));
    ProxySelector.setDefault(ways);
    Authenticator.setDefault(ways.new Logins());
  }

  /// Those of this process; empty in a program that did not [#install] any.
  public static Optional<HttpWays> installed() {
    return ProxySelector.getDefault() instanceof HttpWays ways
        ? Optional.of(ways)
        : Optional.empty();
  }

  /// What does not get out straight goes by this one from now on.
  ///
  /// @param coming waited for by who needs it; where it fails, nobody has it
  public void detour(Future<? extends HttpDetour> coming) {
    detour = Optional.of(coming);
  }

  /// Everything goes straight again.
  public void noDetour() {
    detour = Optional.empty();
  }

  /// @throws IllegalArgumentException when the environment names a proxy that cannot be used
  @Override
  public List<Proxy> select(@Nullable URI url) {
    if (url == null) {
      throw new IllegalArgumentException("cannot select a proxy for a null URI");
    }
    return named(url)
        .map(proxy -> List.of(proxy.way()))
        .or(() -> usual.map(way -> way.select(url)))
        .orElse(List.of(Proxy.NO_PROXY));
  }

  private Optional<NamedProxy> named(URI url) {
    boolean isHttp = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT).startsWith("http");
    if (!isHttp || url.getHost() == null || isHere(url.getHost())) {
      return Optional.empty();
    }
    return variables.to(url).or(() -> around(url));
  }

  private static boolean isHere(String host) {
    String name = host.replaceAll("[\\[\\]]", "");
    return name.equalsIgnoreCase("localhost") || name.startsWith("127.") || name.equals("::1");
  }

  /// The program's own proxy, where it is needed.
  private Optional<NamedProxy> around(URI url) {
    return detour.flatMap(coming -> around(url, coming));
  }

  private Optional<NamedProxy> around(URI url, Future<? extends HttpDetour> coming) {
    // One that is not there yet cannot be the only way: a program does not start without that.
    if (coming.isDone() && await(coming).filter(HttpDetour::isOnly).isPresent()) {
      return await(coming).map(HttpDetour::proxy);
    }
    int port = url.getPort() >= 0 ? url.getPort() : "https".equals(url.getScheme()) ? 443 : 80;
    StraightWay.Judgement judgement = straight.to(url.getHost(), port);
    if (judgement.isFree() && !judgement.isNews()) {
      return Optional.empty();
    }
    Optional<? extends HttpDetour> own = await(coming).filter(HttpDetour::isUsable);
    if (judgement.isNews()) {
      own.ifPresent(
          way -> way.turned(url.getHost() + ":" + port, !judgement.isFree(), judgement.trouble()));
    }
    return judgement.isFree() ? Optional.empty() : own.map(HttpDetour::proxy);
  }

  private static Optional<? extends HttpDetour> await(Future<? extends HttpDetour> coming) {
    try {
      return Optional.of(coming.get());
    } catch (ExecutionException _) {
      return Optional.empty(); // whoever started it says why
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  @Override
  public void connectFailed(@Nullable URI url, @Nullable SocketAddress proxy, IOException e) {
    // Whoever connects tells of it.
  }

  /// What each of the proxies wants to know.
  private final class Logins extends Authenticator {
    @Override
    protected @Nullable PasswordAuthentication getPasswordAuthentication() {
      if (getRequestorType() != RequestorType.PROXY || getRequestingURL() == null) {
        return null;
      }
      return named(URI.create(getRequestingURL().toString()))
          .flatMap(NamedProxy::login)
          .orElse(null);
    }
  }
}
