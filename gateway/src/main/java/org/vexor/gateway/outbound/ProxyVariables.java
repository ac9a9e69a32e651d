package org.vexor.gateway.outbound;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.vexor.base.net.HttpProxy;
import org.vexor.base.net.Target;
import org.vexor.packet.Endpoint;
import org.vexor.packet.Subnet;

/// The proxy environment variables, as curl and Go interpret them. Thread-safe.
final class ProxyVariables {
  private final Map<String, String> environment;
  private final List<String> exclusions;

  /// Proxy URLs are validated when they are first used.
  ProxyVariables(Map<String, String> environment) {
    this.environment = Map.copyOf(environment);
    exclusions =
        Arrays.stream(value("no_proxy").orElse("").split("[,\\s]+"))
            .filter(each -> !each.isEmpty())
            .map(each -> each.toLowerCase(Locale.ROOT).replaceFirst("^\\*?\\.", ""))
            .toList();
  }

  /// The lower-case variable has precedence. An empty variable counts as unset.
  private Optional<String> value(String name) {
    return Stream.of(name, name.toUpperCase(Locale.ROOT))
        .map(spelling -> environment.getOrDefault(spelling, ""))
        .filter(value -> !value.isBlank())
        .findFirst();
  }

  /// The proxy for a target, unless `NO_PROXY` excludes it.
  ///
  /// @throws IllegalArgumentException if the variable is invalid
  Optional<HttpProxy> proxyFor(Target target) {
    if (isExcluded(target)) {
      return Optional.empty();
    }
    String preferred = target.kind() == Target.Kind.HTTP ? "http_proxy" : "https_proxy";
    String variable = value(preferred).isPresent() ? preferred : "all_proxy";
    try {
      return value(variable).map(String::strip).map(HttpProxy::parse);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          variable.toUpperCase(Locale.ROOT) + " " + e.getMessage(), e);
    }
  }

  private boolean isExcluded(Target target) {
    String host = target.host().toLowerCase(Locale.ROOT);
    String authority = target.authority().toLowerCase(Locale.ROOT);
    return exclusions.stream()
        .anyMatch(
            each ->
                each.equals("*")
                    || host.equals(each)
                    || each.equals("[" + host + "]")
                    || authority.equals(each)
                    || host.endsWith("." + each)
                    || authority.endsWith("." + each)
                    || (each.indexOf('/') > 0 && isInNetwork(host, each)));
  }

  /// Whether `host` is an IP address in a CIDR block, whose host bits are ignored.
  private static boolean isInNetwork(String host, String network) {
    try {
      Endpoint address = Endpoint.of(InetAddress.ofLiteral(host), 0);
      return Subnet.parse(network).contains(address.high(), address.low());
    } catch (IllegalArgumentException _) {
      return false; // a host name, or not a CIDR block
    }
  }
}
