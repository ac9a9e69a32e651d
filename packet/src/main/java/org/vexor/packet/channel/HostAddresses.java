package org.vexor.packet.channel;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.stream.Stream;
import org.vexor.packet.Endpoint;

/// Lists the local addresses of the calling thread's network namespace.
final class HostAddresses {
  /// The file that lists the IPv6 addresses of the calling thread's network namespace. The JDK
  /// reads `/proc/net` instead, which describes the main thread's namespace and so is wrong if only
  /// the calling thread has entered another one.
  private static final Path THREAD_IF_INET6 = Path.of("/proc/thread-self/net/if_inet6");

  private static final int IPV6_HEX_DIGITS = 32;

  private HostAddresses() {}

  /// Returns the local addresses that have the same address family as `bind`, each with the port of
  /// `bind`. Link-local addresses are excluded. The result is empty if the addresses cannot be
  /// listed.
  static Set<Endpoint> of(Endpoint bind) {
    Set<Endpoint> addresses = new HashSet<>();
    try (Stream<InetAddress> hostAddresses =
        !bind.isIpv4() && Files.isReadable(THREAD_IF_INET6)
            ? Files.readAllLines(THREAD_IF_INET6).stream().map(HostAddresses::parse)
            : NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses)) {
      hostAddresses
          .filter(address -> !address.isLinkLocalAddress())
          .map(address -> Endpoint.of(address, bind.port()))
          .filter(address -> address.isIpv4() == bind.isIpv4())
          .forEach(addresses::add);
    } catch (IOException e) {
      return addresses;
    }
    return addresses;
  }

  /// Parses the address in a line of `if_inet6`, whose fields are address, interface index, prefix
  /// length, scope, flags and interface name.
  private static InetAddress parse(String line) {
    try {
      return InetAddress.getByAddress(HexFormat.of().parseHex(line, 0, IPV6_HEX_DIGITS));
    } catch (IOException e) {
      throw new IllegalStateException("no IPv6 address in " + line, e);
    }
  }
}
