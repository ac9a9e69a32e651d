package org.vexor.gateway.masque;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.vexor.base.text.Urls;
import org.vexor.gateway.config.ConfigKey;
import org.vexor.gateway.config.Key;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.quic.path.RoutePolicy;
import org.vexor.runtime.status.ConfigException;

/// A node's MASQUE settings: the keys of `[masque]`, and the options that override them.
@Key.Table("masque")
public record MasqueConfig(
    @Key(
            name = "enabled",
            option = "--enable-masque",
            help =
                "Use the MASQUE proxy at --masque-proxy-host; --proxy implies this (default: off)",
            keyHelp =
                "Use a MASQUE proxy for the commands 'run', 'send', 'transfer', 'tpu send' and 'vote send'")
        boolean enabled,
    @Key(
            name = "proxy_host",
            option = "--masque-proxy-host",
            label = "HOST|URL",
            sample = "\"HOST\"",
            help =
                "Host name of the MASQUE proxy, or https://NAME:PASSWORD@HOST:PORT; with --enable-masque, an alternative to --proxy",
            keyHelp = "HOST, HOST:PORT or URL of the MASQUE proxy")
        Optional<String> host,
    @Key(
            name = "proxy_port",
            option = "--masque-proxy-port",
            label = "PORT",
            defaultValue = "" + HTTPS_PORT,
            help = "UDP and TCP port of --masque-proxy-host (default: 443)",
            keyHelp = "UDP and TCP port of the MASQUE proxy")
        int port,
    @Key(
            name = "ca",
            option = "--masque-ca",
            label = "FILE",
            help =
                "PEM file with the CAs of the MASQUE proxy's certificate (default: the CAs of the JVM and the system)",
            keyHelp =
                "PEM file with the CAs of the proxy's certificate (default: the CAs of the JVM and the system)")
        Optional<Path> ca,
    @Key(
            name = "proxy_key",
            option = "--masque-proxy-key",
            label = "HEX",
            help =
                "Pin the Ed25519 public key of the MASQUE proxy's certificate instead of using --masque-ca",
            keyHelp =
                "Pin the Ed25519 public key of the proxy's certificate instead of trusting the CAs in 'ca'")
        Optional<String> key,
    @Key(
            name = "auth",
            option = "--masque-auth",
            label = "FILE|NAME:PASSWORD",
            secret = true,
            sample = "\"FILE\"",
            help =
                "MASQUE credentials: a file with 'basic NAME PASSWORD' or 'bearer NAME TOKEN', or inline NAME:PASSWORD or bearer:TOKEN (visible in ps)",
            keyHelp =
                "Proxy credentials: a file with 'basic NAME PASSWORD' or 'bearer NAME TOKEN', or inline NAME:PASSWORD or bearer:TOKEN")
        Optional<String> auth,
    @Key(
            name = "http",
            sample = "[\"3\", \"2\", \"1.1\"]",
            help = "HTTP versions allowed for the connection to the proxy")
        List<String> http,
    @Key(
            name = "policy",
            option = "--masque-policy",
            label = "direct|race|require",
            defaultValue = "direct",
            noun = "masque policy",
            help =
                "When to use the MASQUE proxy: direct (only if the direct path fails), race (try both paths) or require (always) (default: require with --proxy, otherwise direct)",
            keyHelp =
                "When to use the proxy: direct (only if the direct path fails), race (try both paths) or require (always)")
        Policy policy,
    @Key(
            name = "bind",
            option = "--masque-bind",
            help =
                "Receive on public UDP ports of the MASQUE proxy (NAT traversal); works with any --masque-policy, and applies only to 'vexor run' (default: off)",
            keyHelp =
                "Receive on public UDP ports of the proxy (NAT traversal); works with any policy")
        boolean bind,
    @Key(
            name = "echo",
            option = "--masque-echo",
            label = "HOST:PORT",
            help = "UDP echo server to contact through the MASQUE proxy as a health check",
            keyHelp = "UDP echo server to contact through the proxy as a health check")
        Optional<String> echo) {
  private static final int HTTPS_PORT = 443;
  private static final Pattern WITH_PORT_OR_PATH = Pattern.compile(":[0-9]+/?$|/");
  private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[.*]|[^:]+):[0-9]+");

  /// The defaults, with the proxy disabled.
  public static final MasqueConfig DEFAULT = ConfigKey.createDefault(MasqueConfig.class);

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

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public MasqueConfig {
    http = List.copyOf(http);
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
    return ConfigException.parse("masque echo", () -> echo.map(UdpTarget::of));
  }
}
