package org.vexor.gateway.ip;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.vexor.gateway.nft.CommandResult;
import org.vexor.masque.proxy.policy.AddressPolicy;
import org.vexor.masque.proxy.policy.Verdict;

/// The host's DNS configuration. systemd-resolved drops an interface's settings with the interface,
/// so nothing needs to be restored.
public final class NameServers {
  private static final Path RESOLV_CONF = Path.of("/etc/resolv.conf");

  /// The upstream servers of systemd-resolved.
  private static final Path UPSTREAM = Path.of("/run/systemd/resolve/resolv.conf");

  private NameServers() {}

  /// The host's current name servers, without local stubs.
  public static List<InetAddress> ofHost() {
    try (Stream<String> lines =
        Files.lines(Files.exists(UPSTREAM) ? UPSTREAM : RESOLV_CONF, StandardCharsets.ISO_8859_1)) {
      return lines
          .map(line -> line.strip().split("\\s+"))
          .filter(words -> words.length > 1 && words[0].equals("nameserver"))
          .flatMap(words -> literal(words[1]).stream())
          .filter(each -> !each.isLoopbackAddress())
          .toList();
    } catch (IOException _) {
      return List.of(); // a host without DNS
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

  /// Directs all queries to the given servers, through an interface.
  ///
  /// @return a warning if that fails
  static Optional<String> use(String device, List<InetAddress> servers) {
    var command = new ArrayList<>(List.of("resolvectl", "dns", device));
    servers.forEach(each -> command.add(each.getHostAddress()));
    CommandResult result = CommandResult.run("", command);
    if (result.succeeded()) {
      result = CommandResult.run("", List.of("resolvectl", "domain", device, "~."));
    }
    return result.succeeded() || (!ofHost().isEmpty() && servers.containsAll(ofHost()))
        ? Optional.empty()
        : Optional.of(
            "--dns cannot configure systemd-resolved ("
                + result.reason()
                + "); queries still go to the host's name servers. List only the --dns servers in "
                + RESOLV_CONF);
  }
}
