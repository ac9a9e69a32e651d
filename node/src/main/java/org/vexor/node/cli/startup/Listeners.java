package org.vexor.node.cli.startup;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.vexor.base.net.UnixSocketFile;
import org.vexor.netty.BindErrors;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Model.CommandSpec;

/// Checks that the ports of a command's options are distinct, and free.
public final class Listeners {
  /// A listen address. `option` names the option that set it, for error messages.
  private record Listener(String option, InetSocketAddress address) {
    boolean conflictsWith(Listener other) {
      return address.getPort() == other.address.getPort()
          && ((address.equals(other.address) && !address.getAddress().isMulticastAddress())
              || address.getAddress().isAnyLocalAddress()
              || other.address.getAddress().isAnyLocalAddress());
    }
  }

  private Listeners() {}

  /// Fails if two of the options would bind the same port on overlapping addresses. Options that
  /// are not set or have port 0 are ignored. `--rpc-bind` also occupies the next higher port.
  ///
  /// @param options the names of options whose values have the form `[ADDR:]PORT`
  public static void requireDistinctTcp(CommandSpec command, String... options)
      throws ConfigException {
    requireDistinctTcp(command, Map.of(), options);
  }

  /// Like [#requireDistinctTcp(CommandSpec, String...)], but also fails if one of the options
  /// conflicts with an address in `fixedAddresses`.
  ///
  /// @param fixedAddresses listen addresses that the caller has already determined, by option name;
  ///   used for values that may come from the configuration file
  public static void requireDistinctTcp(
      CommandSpec command, Map<String, InetSocketAddress> fixedAddresses, String... options)
      throws ConfigException {
    List<Listener> listeners = new ArrayList<>();
    fixedAddresses.forEach((option, address) -> listeners.add(new Listener(option, address)));
    for (Listener listener : tcpListeners(command, options)) {
      addIfDistinct("TCP", listeners, listener);
    }
  }

  /// Fails if a port of the options cannot be bound. A command calls this before it changes the
  /// host. The options are as for [#requireDistinctTcp(CommandSpec, String...)].
  public static void requireFreeTcp(CommandSpec command, String... options) throws ConfigException {
    for (Listener listener : tcpListeners(command, options)) {
      requireFreeTcp(listener.option, listener.address);
    }
  }

  /// Fails if the port cannot be bound. An address that the host lacks is skipped, since the
  /// command may assign it.
  public static void requireFreeTcp(String option, InetSocketAddress address)
      throws ConfigException {
    if (ListenAddress.isMissing(address.getAddress())) {
      return;
    }
    try (var socket = new ServerSocket()) {
      socket.bind(address);
    } catch (IOException e) {
      throw new ConfigException(option + ": " + BindErrors.describe(address, e), e);
    }
  }

  /// Fails if two of the addresses, by option name, overlap. Port 0 is ignored. Multicast groups
  /// can share a port, but not with a wildcard address.
  public static void requireDistinctUdp(Map<String, Endpoint> addresses) throws ConfigException {
    // The native backends set IPV6_V6ONLY, so the two families can share a port.
    List<Listener> ipv4 = new ArrayList<>();
    List<Listener> ipv6 = new ArrayList<>();
    for (Map.Entry<String, Endpoint> each : addresses.entrySet()) {
      if (each.getValue().port() != 0) {
        addIfDistinct(
            "UDP",
            each.getValue().isIpv4() ? ipv4 : ipv6,
            new Listener(each.getKey(), each.getValue().toSocketAddress()));
      }
    }
  }

  private static List<Listener> tcpListeners(CommandSpec command, String... options)
      throws ConfigException {
    List<Listener> listeners = new ArrayList<>();
    for (String option : options) {
      if (command.findOption(option).getValue() instanceof String text
          && !(option.equals("--grpc") && UnixSocketFile.pathOf(text).isPresent())) {
        InetSocketAddress address = ListenAddress.socketAddress(option, text);
        if (address.getPort() != 0) {
          listeners.add(new Listener(option, address));
          // As in Agave, the RPC WebSocket listens on the port after the RPC port.
          if (option.equals("--rpc-bind") && address.getPort() < 0xffff) {
            var webSocketAddress =
                new InetSocketAddress(address.getAddress(), address.getPort() + 1);
            listeners.add(new Listener("the WebSocket of --rpc-bind", webSocketAddress));
          }
        }
      }
    }
    return listeners;
  }

  private static void addIfDistinct(String protocol, List<Listener> listeners, Listener listener)
      throws ConfigException {
    for (Listener other : listeners) {
      if (listener.conflictsWith(other)) {
        throw new ConfigException(
            "%s and %s both use %s port %d; change one"
                .formatted(other.option, listener.option, protocol, listener.address.getPort()));
      }
    }
    listeners.add(listener);
  }
}
