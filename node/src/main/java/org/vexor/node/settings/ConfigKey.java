package org.vexor.node.settings;

import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.OptionSpec;

/// A key of the configuration file and its description.
///
/// @param sample the TOML value that the generated configuration template shows: the default, or an
///   upper-case placeholder
public record ConfigKey(String name, String sample, String description) {
  /// The keys that are described here instead of being derived from a command-line option, by table
  /// name. `masque` configures the MASQUE client, and `proxy` and `proxy.limits` configure the
  /// MASQUE proxy server (`vexor proxy`).
  public static final Map<String, List<ConfigKey>> EXPLICIT_KEYS =
      Map.of(
          "masque",
          List.of(
              new ConfigKey(
                  "enabled",
                  "false",
                  "Use a MASQUE proxy for the commands 'run', 'send', 'transfer', 'tpu send' and 'vote send'"),
              new ConfigKey("proxy_host", "\"HOST\"", "HOST, HOST:PORT or URL of the MASQUE proxy"),
              new ConfigKey("proxy_port", "443", "UDP and TCP port of the MASQUE proxy"),
              new ConfigKey(
                  "ca",
                  "\"FILE\"",
                  "PEM file with the CAs of the proxy's certificate (default: the CAs of the JVM and the system)"),
              new ConfigKey(
                  "proxy_key",
                  "\"HEX\"",
                  "Pin the Ed25519 public key of the proxy's certificate instead of trusting the CAs in 'ca'"),
              new ConfigKey(
                  "auth",
                  "\"FILE\"",
                  "Proxy credentials: a file with 'basic NAME PASSWORD' or 'bearer NAME TOKEN', or inline NAME:PASSWORD or bearer:TOKEN"),
              new ConfigKey(
                  "http",
                  "[\"3\", \"2\", \"1.1\"]",
                  "HTTP versions allowed for the connection to the proxy"),
              new ConfigKey(
                  "policy",
                  "\"direct\"",
                  "When to use the proxy: direct (only if the direct path fails), race (try both paths) or require (always)"),
              new ConfigKey(
                  "bind",
                  "false",
                  "Receive on public UDP ports of the proxy (NAT traversal); works with any policy"),
              new ConfigKey(
                  "echo",
                  "\"HOST:PORT\"",
                  "UDP echo server to contact through the proxy as a health check")),
          "proxy",
          List.of(
              new ConfigKey(
                  "names",
                  "[\"HOST\"]",
                  "Additional host names and addresses for the certificate that 'self_signed' generates; same as --cert-name"),
              new ConfigKey(
                  "ip_routes",
                  "[]",
                  "Routes to advertise to IP tunnel clients; same as --ip-route"),
              new ConfigKey(
                  "transports", "[\"udp\", \"tcp\"]", "Protocols that clients may tunnel"),
              new ConfigKey(
                  "templates",
                  "[]",
                  "Additional URI templates for CONNECT-UDP; only the path is matched"),
              new ConfigKey(
                  "name", "\"vexor\"", "Name of the proxy in the Proxy-Status and Via headers"),
              new ConfigKey("packet_bytes", "1452", "Maximum QUIC packet size in bytes"),
              new ConfigKey(
                  "link_mbps",
                  "0",
                  "Known capacity of the path to each client, in Mbit/s; HTTP/3 then ignores loss up to this rate"),
              new ConfigKey(
                  "drain_seconds", "0", "Grace period for open tunnels at shutdown, in seconds")),
          "proxy.limits",
          List.of(
              new ConfigKey("tunnels", "10000", "Maximum number of open tunnels"),
              new ConfigKey(
                  "tunnels_per_client",
                  "7500",
                  "Maximum number of open tunnels per client; by default three quarters of `tunnels`"),
              new ConfigKey(
                  "streams_per_connection",
                  "1000",
                  "Maximum concurrent streams per QUIC or HTTP/2 connection"),
              new ConfigKey(
                  "connections", "4000", "Maximum number of connections, for QUIC and TCP each"),
              new ConfigKey(
                  "connections_per_address",
                  "1000",
                  "Maximum connections per IP address, for QUIC and TCP each"),
              new ConfigKey(
                  "datagrams_per_second",
                  "0",
                  "Datagram rate limit per client, both directions together; 0 is unlimited"),
              new ConfigKey(
                  "bytes_per_second",
                  "0",
                  "Bandwidth limit per client in bytes per second, both directions together; 0 is unlimited"),
              new ConfigKey(
                  "unanswered",
                  "0",
                  "Maximum datagrams to a destination that has never responded; 0 is unlimited"),
              new ConfigKey(
                  "early_datagrams",
                  "32",
                  "Maximum datagrams buffered per tunnel during DNS resolution"),
              new ConfigKey("look_ups", "256", "Maximum concurrent DNS lookups"),
              new ConfigKey("look_up_seconds", "5", "DNS lookup timeout in seconds"),
              new ConfigKey("connect_seconds", "10", "TCP connect timeout in seconds"),
              new ConfigKey(
                  "silence_seconds",
                  "30",
                  "Timeout in seconds for an HTTP/3 client that acknowledges nothing"),
              new ConfigKey(
                  "idle_seconds",
                  "300",
                  "Idle timeout of UDP tunnels and HTTP/2 connections in seconds, at least 120")));

  /// Creates the key `name` with the description of `option`. The sample is the option's default
  /// value or, if it has none, its parameter label.
  static ConfigKey of(String name, OptionSpec option) {
    return new ConfigKey(name, sample(option), String.join(" ", option.description()).strip());
  }

  private static String sample(OptionSpec option) {
    if (Setting.isFlag(option)) {
      return "false";
    }
    String label = option.paramLabel();
    boolean isNumber = Number.class.isAssignableFrom(boxed(option.type()));
    String value = Setting.defaultOf(option).orElse(label.replace("\"", ""));
    String tomlValue = isNumber ? value : "\"" + value + "\"";
    return option.isMultiValue() ? "[" + tomlValue + "]" : tomlValue;
  }

  private static Class<?> boxed(Class<?> type) {
    return type.isPrimitive()
        ? java.lang.invoke.MethodType.methodType(type).wrap().returnType()
        : type;
  }
}
