package org.vexor.gateway.masque;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.vexor.base.text.Urls;
import org.vexor.gateway.config.Choice;
import org.vexor.gateway.config.TomlTable;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.quic.path.RoutePolicy;
import org.vexor.runtime.status.ConfigException;

/// A node's MASQUE settings, from the file and the command line.
///
/// @param host the proxy's name, or its URL, which may contain credentials
/// @param ca PEM file with the CAs of the proxy's certificate
/// @param key the proxy's pinned Ed25519 key, instead of a CA
/// @param auth credentials, in the form of [ProxyAccess]
/// @param http the allowed HTTP versions; empty for all
/// @param echo a UDP echo server for the health check
/// @param bind whether to receive on bound ports, whatever the policy
public record MasqueConfig(
    boolean enabled,
    Optional<String> host,
    int port,
    Optional<Path> ca,
    Optional<String> key,
    Optional<String> auth,
    List<String> http,
    Policy policy,
    Optional<String> echo,
    boolean bind) {
  private static final int HTTPS_PORT = 443;
  private static final Pattern WITH_PORT_OR_PATH = Pattern.compile(":[0-9]+/?$|/");
  private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[.*]|[^:]+):[0-9]+");

  /// The keys of `[masque]`.
  public static final Set<String> KEYS =
      Set.of(
          "enabled",
          "proxy_host",
          "proxy_port",
          "ca",
          "proxy_key",
          "auth",
          "http",
          "policy",
          "echo",
          "bind");

  /// The defaults, with the proxy disabled.
  public static final MasqueConfig DEFAULT =
      new MasqueConfig(
          false,
          Optional.empty(),
          HTTPS_PORT,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          List.of(),
          Policy.DIRECT,
          Optional.empty(),
          false);

  /// When traffic is routed through the proxy.
  public enum Policy {
    /// Connects directly, with failover to the proxy until the direct path recovers.
    DIRECT(RoutePolicy.TUNNEL_IF_DIRECT_FAILS),
    /// Tries both paths, with a head start for the direct one, and uses the first that connects.
    RACE(RoutePolicy.RACE),
    /// [#DIRECT] with bound ports.
    BIND(RoutePolicy.TUNNEL_IF_DIRECT_FAILS),
    /// Sends only through the proxy, and blocks traffic while it is down.
    REQUIRE(RoutePolicy.TUNNEL_ONLY);

    private final RoutePolicy routes;

    Policy(RoutePolicy routes) {
      this.routes = routes;
    }

    /// The corresponding policy for QUIC and UDP paths.
    public RoutePolicy routes() {
      return routes;
    }

    private static Policy parse(String word) {
      return Choice.of("masque policy", word, values(), Policy::word);
    }

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public MasqueConfig {
    http = List.copyOf(http);
  }

  /// Converts the table `[masque]`, with defaults for absent keys.
  ///
  /// @throws ConfigException if a value is invalid
  public static MasqueConfig of(TomlTable table) throws ConfigException {
    return new MasqueConfig(
        table.flag("enabled").orElse(false),
        table.text("proxy_host"),
        table.integer("proxy_port").orElse(HTTPS_PORT),
        table.path("ca"),
        table.text("proxy_key"),
        table.credentials("auth"),
        table.texts("http").orElse(List.of()),
        table.parse("policy", Policy::parse).orElse(DEFAULT.policy),
        table.text("echo"),
        table.flag("bind").orElse(false));
  }

  /// Checks all settings of an enabled proxy and reads their files, without connecting.
  ///
  /// @return empty if the proxy is disabled
  public Optional<ClientOptions> validate() throws ConfigException {
    requireEnabledIfRequired();
    if (!enabled) {
      return Optional.empty();
    }
    ClientOptions options = access().options();
    var _ = echoTarget();
    return Optional.of(options);
  }

  /// Refuses the policy `require` without an enabled proxy.
  public void requireEnabledIfRequired() throws ConfigException {
    if (isRequired() && !enabled) {
      throw new ConfigException(
          "--masque-policy require has no effect without --enable-masque or --proxy, so all traffic would be sent directly; enable the proxy, or remove the policy");
    }
  }

  /// Whether the node receives on public ports of the proxy.
  public boolean hasBoundPorts() {
    return bind || policy == Policy.BIND;
  }

  /// Whether no traffic may bypass the proxy.
  public boolean isRequired() {
    return policy == Policy.REQUIRE;
  }

  /// Describes the settings that have no effect.
  public List<String> warnings() {
    if (!enabled) {
      return equals(DEFAULT)
          ? List.of()
          : List.of("the MASQUE settings have no effect without --enable-masque or --proxy");
    }
    var warnings = new ArrayList<String>();
    if (port != HTTPS_PORT
        && host.filter(name -> !address(name).endsWith(":" + port)).isPresent()) {
      warnings.add(
          "--masque-proxy-port has no effect, because --masque-proxy-host has a port or path");
    }
    if (auth.isPresent() && host.filter(name -> name.contains("@")).isPresent()) {
      warnings.add("the credentials in the proxy's URL have no effect with --masque-auth");
    }
    return warnings;
  }

  /// The client's connection settings.
  ///
  /// @throws ConfigException if the host is missing or the port is invalid
  public ProxyAccess access() throws ConfigException {
    String name =
        host.orElseThrow(
            () ->
                new ConfigException(
                    "no MASQUE proxy address: set --masque-proxy-host HOST or --proxy URL, or proxy_host in [masque]"));
    if (port < 1 || port > 0xffff) {
      throw new ConfigException("MASQUE proxy port " + port + ": must be between 1 and 65535");
    }
    return new ProxyAccess(address(name), ca, key, auth, Optional.empty(), Optional.empty(), http);
  }

  /// Appends the port to a host name, IP address or URL that has no port or path.
  private String address(String name) {
    if (HOST_AND_PORT.matcher(name).matches()) {
      return name;
    }
    if (!name.contains("://") && name.indexOf('@') < 0) {
      boolean isBareIpv6 = name.indexOf(':') >= 0 && !name.startsWith("[");
      return (isBareIpv6 ? "[" + name + "]" : name) + ":" + port;
    }
    String afterUserInfo =
        name.substring(Math.max(name.indexOf("://") + 3, name.lastIndexOf('@') + 1));
    return WITH_PORT_OR_PATH.matcher(afterUserInfo).find() ? name : name + ":" + port;
  }

  /// Omits the credentials.
  @Override
  public String toString() {
    return "MasqueConfig[enabled=%s, host=%s, port=%d, policy=%s]"
        .formatted(enabled, host.map(Urls::redact).orElse(""), port, policy.word());
  }

  /// The echo server of the health check, if one is configured.
  ///
  /// @throws ConfigException if it is not `HOST:PORT`
  public Optional<UdpTarget> echoTarget() throws ConfigException {
    try {
      return echo.map(UdpTarget::of);
    } catch (IllegalArgumentException e) {
      throw new ConfigException("masque echo: " + e.getMessage(), e);
    }
  }
}
