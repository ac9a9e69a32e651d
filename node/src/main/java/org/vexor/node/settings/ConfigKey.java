package org.vexor.node.settings;

import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.OptionSpec;

/// A key of the file, as its users are told of it.
///
/// @param sample a value that shows the form
record ConfigKey(String name, String sample, String says) {
  /// Keys of tables that are read by their owners, where no option says the same.
  static final Map<String, List<ConfigKey>> OF_OWNERS =
      Map.of(
          "masque",
          List.of(
              new ConfigKey(
                  "enabled",
                  "false",
                  "whether what sends (run, send, transfer, tpu send, vote send) has a MASQUE proxy"
                      + " at hand; the keys below say which"),
              new ConfigKey("proxy_host", "\"HOST\"", "the proxy's name or address"),
              new ConfigKey("proxy_port", "443", "its port, of UDP and TCP"),
              new ConfigKey(
                  "ca",
                  "\"FILE\"",
                  "PEM file: authorities of the proxy's certificate (default: the JVM's)"),
              new ConfigKey(
                  "proxy_key",
                  "\"HEX\"",
                  "instead: the Ed25519 key of the proxy's certificate, and no authority"),
              new ConfigKey(
                  "auth",
                  "\"FILE\"",
                  "what the proxy knows you by: a file with 'basic NAME PASSWORD' or 'bearer NAME"
                      + " TOKEN', or NAME:PASSWORD, or bearer:TOKEN"),
              new ConfigKey(
                  "http", "[\"3\", \"2\", \"1.1\"]", "versions of HTTP to use (default: all)"),
              new ConfigKey(
                  "policy",
                  "\"direct\"",
                  "direct: through the proxy to whom the straight way fails; race: both at once;"
                      + " require: nothing past the proxy"),
              new ConfigKey(
                  "echo",
                  "\"HOST:PORT\"",
                  "verify the proxy by something behind it that sends back what it gets")),
          "proxy",
          List.of(
              new ConfigKey(
                  "names",
                  "[\"HOST\"]",
                  "names and addresses that clients know the proxy by, for self_signed"),
              new ConfigKey(
                  "ip_routes", "[]", "what clients of IP tunnels are to send here, as ip_route"),
              new ConfigKey("transports", "[\"udp\", \"tcp\"]", "kinds of tunnels"),
              new ConfigKey(
                  "templates",
                  "[]",
                  "URI templates of UDP tunnels besides the default one; only their paths count"),
              new ConfigKey(
                  "name", "\"vexor\"", "by which it speaks of itself in Proxy-Status and Via"),
              new ConfigKey("packet_bytes", "1452", "largest QUIC packet"),
              new ConfigKey(
                  "drain_seconds", "0", "how long tunnels may go on after it was told to stop")),
          "proxy.limits",
          List.of(
              new ConfigKey("tunnels", "10000", "at a time"),
              new ConfigKey("tunnels_per_client", "10000", "at a time"),
              new ConfigKey("streams_per_connection", "1000", "QUIC's or HTTP/2's own limit"),
              new ConfigKey("connections", "4000", "of each transport"),
              new ConfigKey("connections_per_address", "1000", "of each transport"),
              new ConfigKey("datagrams_per_second", "0", "of one client, both ways; 0: no limit"),
              new ConfigKey("bytes_per_second", "0", "of one client, both ways; 0: no limit"),
              new ConfigKey(
                  "unanswered", "0", "datagrams to a target that never answered; 0: no limit"),
              new ConfigKey(
                  "early_datagrams", "32", "kept for a tunnel while its target is looked up"),
              new ConfigKey("look_ups", "256", "of names, at a time"),
              new ConfigKey("look_up_seconds", "5", "for one name"),
              new ConfigKey("connect_seconds", "10", "for a TCP target to answer"),
              new ConfigKey(
                  "silence_seconds",
                  "30",
                  "after which an HTTP/3 client that acknowledges nothing is given up"),
              new ConfigKey(
                  "idle_seconds",
                  "300",
                  "without a datagram after which a UDP tunnel ends, 120 or more")));

  static ConfigKey of(String name, OptionSpec option) {
    return new ConfigKey(name, sample(option), String.join(" ", option.description()).strip());
  }

  private static String sample(OptionSpec option) {
    if (Setting.isFlag(option)) {
      return "false";
    }
    String label = option.paramLabel();
    boolean number = Number.class.isAssignableFrom(boxed(option.type()));
    String value = Setting.defaultOf(option).orElse(label.replace("\"", ""));
    String quoted = number ? value : "\"" + value + "\"";
    return option.isMultiValue() ? "[" + quoted + "]" : quoted;
  }

  private static Class<?> boxed(Class<?> type) {
    return type.isPrimitive()
        ? java.lang.invoke.MethodType.methodType(type).wrap().returnType()
        : type;
  }
}
