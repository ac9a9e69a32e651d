package org.vexor.gateway.ip;

import static org.vexor.gateway.masque.RequestHealth.DNS_PORT;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.vexor.gateway.host.CommandResult;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.Conntrack;
import org.vexor.masque.proxy.policy.AddressPolicy;
import org.vexor.masque.proxy.policy.Verdict;

/// The host's DNS configuration. An instance keeps it at a tunnel's name servers, and is not
/// thread-safe. systemd-resolved drops an interface's settings with the interface.
public final class NameServers {
  private static final System.Logger LOG = System.getLogger(NameServers.class.getName());
  private static final Path RESOLV_CONF = Path.of("/etc/resolv.conf");

  /// The upstream servers of systemd-resolved.
  private static final Path UPSTREAM = Path.of("/run/systemd/resolve/resolv.conf");

  /// The upstream servers of a local dnsmasq, from NetworkManager and from resolvconf.
  private static final List<Path> FORWARDER_FILES =
      List.of(
          Path.of("/run/NetworkManager/no-stub-resolv.conf"), Path.of("/run/dnsmasq/resolv.conf"));

  private static final InetAddress RESOLVED_STUB = InetAddress.ofLiteral("127.0.0.53");

  private final String device;
  private final List<InetAddress> servers;

  /// The modification time of [#UPSTREAM] when it was last compared; 0 if it was missing.
  private long checkedMs = -1;

  private boolean wasConfigured;

  NameServers(String device, List<InetAddress> servers) {
    this.device = device;
    this.servers = servers;
  }

  /// The host's current name servers, without local stubs.
  public static List<InetAddress> ofHost() {
    return Stream.concat(Stream.of(UPSTREAM, RESOLV_CONF), FORWARDER_FILES.stream())
        .flatMap(file -> read(file).stream())
        .filter(each -> !each.isLoopbackAddress())
        .distinct()
        .toList();
  }

  /// Whether the host's queries go to a local resolver other than systemd-resolved.
  static boolean usesLocalResolver() {
    return listed().stream()
        .anyMatch(each -> each.isLoopbackAddress() && !each.equals(RESOLVED_STUB));
  }

  /// The name servers that the host's programs query.
  static List<InetAddress> listed() {
    return read(RESOLV_CONF);
  }

  private static List<InetAddress> read(Path file) {
    if (!file.toFile().exists()) {
      return List.of();
    }
    try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
      return lines
          .map(line -> line.strip().split("\\s+"))
          .filter(words -> words.length > 1 && words[0].equals("nameserver"))
          .flatMap(words -> literal(words[1]).stream())
          .toList();
    } catch (IOException _) {
      return List.of(); // it is being replaced
    }
  }

  private static Optional<InetAddress> literal(String text) {
    try {
      return Optional.of(InetAddress.ofLiteral(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Those of the host's name servers that have no global address, which a proxy cannot reach.
  static List<InetAddress> privateOfHost() {
    var policy = new AddressPolicy(List.of(), List.of(), Set.of());
    return ofHost().stream()
        .filter(each -> policy.check(each, 0) instanceof Verdict.Denied)
        .toList();
  }

  /// Has systemd-resolved, where it runs, send all queries to the tunnel's name servers.
  ///
  /// @param isGuarded whether [LeakGuard] redirects the queries to other name servers
  /// @return whether another program had changed that
  /// @throws IOException if queries fail or bypass the tunnel
  boolean restore(boolean isGuarded) throws IOException {
    long modifiedMs = UPSTREAM.toFile().lastModified();
    boolean isRestored = false;
    if (modifiedMs != checkedMs && !(wasConfigured && read(UPSTREAM).containsAll(servers))) {
      CommandResult result = configureResolved();
      if (!result.succeeded() && read(RESOLV_CONF).contains(RESOLVED_STUB)) {
        throw new IOException("resolvectl: " + result.reason() + "; check systemd-resolved");
      }
      isRestored = wasConfigured && result.succeeded();
      wasConfigured = result.succeeded();
    }
    checkedMs = modifiedMs;
    List<InetAddress> listed = read(RESOLV_CONF);
    boolean isRedirected = isGuarded && listed.stream().anyMatch(this::isRedirectable);
    for (InetAddress each : isRedirected ? List.<InetAddress>of() : listed) {
      if (!servers.contains(each) && !(wasConfigured && each.equals(RESOLVED_STUB))) {
        throw new IOException(
            "queries go to %s; list only the --dns servers in %s"
                .formatted(each.getHostAddress(), RESOLV_CONF));
      }
    }
    return isRestored;
  }

  /// NAT cannot change the address family.
  private boolean isRedirectable(InetAddress server) {
    return server.isLoopbackAddress()
        || servers.stream()
            .anyMatch(each -> (each instanceof Inet4Address) == (server instanceof Inet4Address));
  }

  private CommandResult configureResolved() {
    var command = new ArrayList<>(List.of("resolvectl", "dns", device));
    servers.forEach(each -> command.add(each.getHostAddress()));
    CommandResult result = CommandResult.run("", command);
    return result.succeeded()
        ? CommandResult.run("", List.of("resolvectl", "domain", device, "~."))
        : result;
  }

  /// Makes the current NAT rules apply to a resolver that keeps its socket. Call it after a
  /// redirection of queries has been installed, changed or removed. It also deletes the flows that
  /// a response has started, and [LeakGuard#lateResponseRules] prevent new ones.
  public static void resetQueryFlows() {
    try {
      Conntrack.deleteUdpFlows(DNS_PORT);
    } catch (KernelException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot reset the DNS flows; restart a resolver that has a fixed source port: "
              + e.getMessage());
    }
  }
}
