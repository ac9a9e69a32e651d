package org.vexor.gateway.outbound;

import java.net.InetAddress;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;

/// What the environment says of proxies, as curl and Go read it. Any thread.
final class ProxyVariables {
  private static final List<String> NAMES = List.of("https_proxy", "http_proxy", "all_proxy");

  private final Map<String, String> environment;
  private final List<String> excepted;

  /// Those of an environment; what they say is looked at when it is needed.
  ProxyVariables(Map<String, String> environment) {
    this.environment = Map.copyOf(environment);
    excepted =
        Arrays.stream(value("no_proxy").orElse("").split("[,\\s]+"))
            .filter(each -> !each.isEmpty())
            .map(each -> each.toLowerCase(Locale.ROOT).replaceFirst("^\\*?\\.", ""))
            .toList();
  }

  private Optional<String> value(String name) {
    return Optional.ofNullable(environment.get(name))
        .or(() -> Optional.ofNullable(environment.get(name.toUpperCase(Locale.ROOT))))
        .filter(value -> !value.isBlank());
  }

  /// Whether any names a proxy.
  boolean areSet() {
    return NAMES.stream().anyMatch(name -> value(name).isPresent());
  }

  /// The proxy on the way to a URL.
  ///
  /// @throws IllegalArgumentException when its variable names none that can be used
  Optional<NamedProxy> to(URI url) {
    if (isExcepted(url)) {
      return Optional.empty();
    }
    String scheme = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT);
    String own = scheme.equals("https") || scheme.equals("wss") ? "https_proxy" : "http_proxy";
    String variable = value(own).isPresent() ? own : "all_proxy";
    try {
      return value(variable).map(String::strip).map(NamedProxy::parse);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          variable.toUpperCase(Locale.ROOT) + " " + e.getMessage(), e);
    }
  }

  private boolean isExcepted(URI url) {
    String host = String.valueOf(url.getHost()).toLowerCase(Locale.ROOT);
    String place = host + ":" + url.getPort();
    return excepted.stream()
        .anyMatch(
            each ->
                each.equals("*")
                    || host.equals(each)
                    || place.equals(each)
                    || host.endsWith("." + each)
                    || place.endsWith("." + each)
                    || (each.indexOf('/') > 0 && isIn(host, each)));
  }

  /// Whether a host that is named by its address belongs to a network.
  private static boolean isIn(String host, String network) {
    try {
      Endpoint address = Endpoint.of(InetAddress.ofLiteral(host.replaceAll("[\\[\\]]", "")), 0);
      return Network.parse(network).contains(address.high(), address.low());
    } catch (IllegalArgumentException _) {
      return false; // a name, or no network
    }
  }
}
