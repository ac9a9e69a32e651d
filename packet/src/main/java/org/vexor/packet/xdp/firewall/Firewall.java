package org.vexor.packet.xdp.firewall;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkSnapshot;
import org.vexor.packet.Endpoint;
import org.vexor.packet.OptionName;
import org.vexor.packet.PortException;

/// A snapshot of the host's firewall, which decides whether automatic selection may use AF_XDP.
/// AF_XDP bypasses netfilter, so it would receive and send the datagrams that the firewall drops.
/// Immutable.
public final class Firewall {
  private static final String BYPASS = ", or bypass the firewall with ";

  /// Stands for an ephemeral port that is not bound yet.
  private static final int EPHEMERAL_PORT = 49152;

  private final List<Table> tables;
  private final String failure;

  private Firewall(List<Table> tables, String failure) {
    this.tables = tables;
    this.failure = failure;
  }

  /// Reads the rules of the calling thread's network namespace. If that fails, the result refuses
  /// every port.
  public static Firewall read() {
    try {
      return new Firewall(HostTables.read(), "");
    } catch (KernelException e) {
      return new Firewall(List.of(), e.failure());
    } catch (IOException e) {
      return new Firewall(
          List.of(), String.valueOf(e.getMessage()).lines().findFirst().orElse("?"));
    }
  }

  /// Returns whether the rules could be read.
  public boolean isKnown() {
    return failure.isEmpty();
  }

  /// Returns the reason and the fix if the firewall may drop a datagram that `local` receives or
  /// sends on `link`, or if its rules could not be read.
  public Optional<PortException> refusal(NetworkSnapshot network, Link link, Endpoint local) {
    if (!isKnown()) {
      return Optional.of(
          new PortException(
              "cannot read the firewall rules: " + failure,
              "install nftables, and grant CAP_NET_ADMIN as an ambient capability"
                  + BYPASS
                  + OptionName.BACKEND_AF_XDP));
    }
    Endpoint bound = local.port() == 0 ? local.withPort(EPHEMERAL_PORT) : local;
    return droppingRule(true, network, link, bound)
        .map(rule -> inputRefusal(rule, local.port()))
        .or(() -> droppingRule(false, network, link, bound).map(Firewall::outputRefusal));
  }

  /// Returns whether the firewall passes all that any port of an address family sends on `link`.
  public boolean admitsOutput(NetworkSnapshot network, Link link, boolean ipv4) {
    var anyPort = new Endpoint(0, ipv4 ? Endpoint.ipv4Low(0) : 0, 0);
    return isKnown() && droppingRule(false, network, link, anyPort).isEmpty();
  }

  private Optional<String> droppingRule(
      boolean isIncoming, NetworkSnapshot network, Link link, Endpoint local) {
    Link upper = network.link(link.master()).orElse(link);
    boolean isBridge = upper.kind().equals("bridge");
    List<Endpoint> own =
        network.addresses().stream()
            .filter(address -> address.interfaceIndex() == upper.index())
            .map(address -> new Endpoint(address.high(), address.low(), local.port()))
            .filter(address -> local.isAnyLocal() && address.isIpv4() == local.isIpv4())
            .toList();
    return (own.isEmpty() ? List.of(local) : own)
        .stream()
            .map(address -> new RuleMatcher(isIncoming, address, upper.name(), isBridge, "new"))
            .flatMap(this::inEveryState)
            .flatMap(datagram -> tables.stream().flatMap(t -> t.droppingRule(datagram).stream()))
            .findFirst();
  }

  private Stream<RuleMatcher> inEveryState(RuleMatcher first) {
    return tables.stream().anyMatch(table -> table.canUntrack(first))
        ? Stream.of(first, first.inState("established"), first.inState("untracked"))
        : Stream.of(first, first.inState("established"));
  }

  private static PortException inputRefusal(String rule, int port) {
    String target = port == 0 ? "an ephemeral port" : "UDP port " + port;
    String accept =
        "accept it ahead of that rule (`ufw prepend allow %d/udp`, `firewall-cmd --permanent --add-port=%<d/udp && firewall-cmd --reload`)"
            .formatted(port);
    return new PortException(
        "the firewall can drop datagrams to " + target + ": " + rule,
        (port == 0 ? "bind a port that it accepts" : accept) + BYPASS + OptionName.BACKEND_AF_XDP);
  }

  private static PortException outputRefusal(String rule) {
    return new PortException(
        "the firewall can drop or divert outgoing datagrams: " + rule,
        "none if that is intended; otherwise accept outgoing UDP ahead of that rule"
            + BYPASS
            + OptionName.BACKEND_AF_XDP);
  }
}
