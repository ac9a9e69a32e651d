package org.vexor.node.cli.startup;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.BindException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.vexor.base.net.UnixSocketFile;
import org.vexor.node.cli.files.PathConverter;
import org.vexor.node.settings.Settings;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.source.SourceAddress;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// A local IP address that a command binds, for UDP or TCP.
///
/// @param option the name of the option that sets it
public record ListenAddress(String option, InetAddress address) {
  /// Options whose value is `[ADDR:]PORT`.
  private static final Set<String> WITH_PORT =
      Set.of(
          "--listen",
          "--tvu-bind",
          "--gossip-bind",
          "--votor-bind",
          "--rpc-bind",
          "--grpc",
          "--sse",
          "--metrics");

  /// Options whose value is `ADDR[=PUBLIC]`.
  private static final Set<String> WITHOUT_PORT = Set.of("--bind-address", "--bound-udp");

  /// Options that set only UDP ports of a node, which are native sockets on Linux.
  private static final Set<String> NATIVE_UDP =
      Set.of("--tvu-bind", "--bind-address", "--gossip-bind", "--votor-bind", "--source");

  /// A value whose host is a name, not an IP address: `[SCHEME://]NAME[:PORT][=PUBLIC|?QUERY]`.
  private static final Pattern WITH_HOST_NAME =
      Pattern.compile("(?:\\S+://)?[\\w.-]*[A-Za-z][\\w.-]*(?::\\d+)?(?:[=?].*)?");

  /// Returns the addresses in the options and settings of a parsed command. Malformed values are
  /// skipped, because the command itself reports them.
  static List<ListenAddress> allOf(CommandSpec command) {
    var addresses = new ArrayList<ListenAddress>();
    valuesOf(command)
        .forEach(
            (names, values) -> {
              for (String value : values) {
                parse(names, value)
                    .ifPresent(
                        address -> addresses.add(new ListenAddress(names.getFirst(), address)));
              }
            });
    return addresses;
  }

  /// Whether a parsed command has a listen address that is given as a host name.
  static boolean hasHostName(CommandSpec command) {
    return valuesOf(command).entrySet().stream()
        .filter(option -> option.getKey().stream().anyMatch(ListenAddress::isListenOption))
        .flatMap(option -> option.getValue().stream())
        .filter(value -> UnixSocketFile.pathOf(value).isEmpty())
        .anyMatch(WITH_HOST_NAME.asMatchPredicate());
  }

  private static boolean isListenOption(String name) {
    return WITH_PORT.contains(name) || WITHOUT_PORT.contains(name) || name.equals("--source");
  }

  /// Returns the values of each option, keyed by the option's names.
  private static Map<List<String>, List<String>> valuesOf(CommandSpec command) {
    // Keys that a proxy can reload are not passed as options.
    Map<String, List<String>> configured = new HashMap<>();
    Settings.current(command)
        .ifPresent(
            settings ->
                settings
                    .byKey()
                    .values()
                    .forEach(each -> configured.put(each.option().longestName(), each.values())));
    Map<List<String>, List<String>> values = new LinkedHashMap<>();
    for (OptionSpec option : command.options()) {
      values.put(
          List.of(option.names()),
          option.stringValues().isEmpty()
              ? configured.getOrDefault(option.longestName(), List.of())
              : option.stringValues());
    }
    return values;
  }

  /// Returns the local address in `value`, if the option with these names sets one.
  static Optional<InetAddress> parse(List<String> names, String value) {
    if (UnixSocketFile.pathOf(value).isPresent()) {
      return Optional.empty();
    }
    try {
      if (names.stream().anyMatch(WITH_PORT::contains) && value.contains(":")) {
        return Optional.of(ListenAddress.socketAddress(value).getAddress());
      }
      if (names.stream().anyMatch(WITHOUT_PORT::contains)) {
        return Optional.of(InetAddress.getByName(value.replaceFirst("=.*", "")));
      }
      return names.contains("--source")
              && SourceAddress.parse(value) instanceof SourceAddress.Udp udp
          ? Optional.of(udp.endpoint().address())
          : Optional.empty();
    } catch (IllegalArgumentException | UnknownHostException _) {
      return Optional.empty();
    }
  }

  /// Whether binding `address` fails with EADDRNOTAVAIL: no interface has it, or it is a tentative
  /// IPv6 address. Trying to bind it, unlike listing the interfaces, also respects local routes and
  /// `ip_nonlocal_bind`.
  public static boolean isMissing(InetAddress address) {
    if (address.isAnyLocalAddress() || address.isMulticastAddress()) {
      return false;
    }
    try (DatagramChannel probe = DatagramChannel.open()) {
      probe.bind(new InetSocketAddress(address, 0));
      return false;
    } catch (BindException _) {
      return true;
    } catch (IOException | UnsupportedAddressTypeException _) {
      return false; // Waiting would not help; the listener reports the error.
    }
  }

  /// Whether binding fails where IPv6 is disabled. A native socket can still bind `::` there, and
  /// then receives IPv4.
  boolean needsIpv6() {
    return address instanceof Inet6Address
        && !(address.isAnyLocalAddress() && NATIVE_UDP.contains(option));
  }

  @Override
  public String toString() {
    return NetUtil.toAddressString(address) + " (" + option + ")";
  }

  /// Parses `[ADDR:]PORT`; the default address is 127.0.0.1.
  public static InetSocketAddress socketAddress(String text) {
    return Endpoint.parse(text.contains(":") ? text : "127.0.0.1:" + text).toSocketAddress();
  }

  /// Like [#socketAddress(String)], but reports a malformed address as a usage error of `option`.
  public static InetSocketAddress socketAddress(String option, String text) throws ConfigException {
    return ConfigException.parse(option + " " + text, () -> socketAddress(text));
  }

  /// Parses `unix:PATH`; returns empty for any other address.
  public static Optional<SocketAddress> unixAddress(String option, String text)
      throws ConfigException {
    Optional<String> path = UnixSocketFile.pathOf(text);
    return path.isEmpty()
        ? Optional.empty()
        : Optional.of(UnixDomainSocketAddress.of(PathConverter.convert(option, path.get())));
  }
}
