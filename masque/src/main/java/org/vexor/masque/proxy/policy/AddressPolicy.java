package org.vexor.masque.proxy.policy;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.vexor.packet.Endpoint;

/// Destination access control. Immutable.
public final class AddressPolicy {
  private static final Verdict ALLOWED = new Verdict.Allowed();

  private final List<Rule> allow;
  private final List<Rule> deny;
  private final OwnAddresses own;

  /// @param allow exceptions to what is denied by default
  /// @param deny takes precedence over everything
  /// @param own the proxy's addresses, which are denied by default because local services trust
  ///   them
  public AddressPolicy(List<Rule> allow, List<Rule> deny, OwnAddresses own) {
    this.allow = List.copyOf(allow);
    this.deny = List.copyOf(deny);
    this.own = own;
  }

  /// A policy with a fixed set of proxy addresses.
  public AddressPolicy(List<Rule> allow, List<Rule> deny, Set<InetAddress> own) {
    this(allow, deny, OwnAddresses.fixed(own));
  }

  /// The current addresses of this host's interfaces.
  ///
  /// @throws IllegalStateException if they cannot be listed, which would leave them unprotected
  public static Set<InetAddress> ownAddresses() {
    try {
      var all = new HashSet<InetAddress>();
      NetworkInterface.networkInterfaces().forEach(each -> each.inetAddresses().forEach(all::add));
      return all;
    } catch (SocketException e) {
      throw new IllegalStateException("cannot list this host's addresses", e);
    }
  }

  /// Checks a resolved address.
  public Verdict judge(InetAddress address, int port) {
    Endpoint target = Endpoint.of(address, port);
    Optional<String> denial = denial(target.high(), target.low(), port);
    return denial.<Verdict>map(Verdict.Denied::new).orElse(ALLOWED);
  }

  /// Whether a port is denied regardless of the address, so that a name need not be resolved.
  public boolean deniesPort(int port) {
    return deny.stream().anyMatch(rule -> rule.matchesEveryHost(port));
  }

  /// Whether a non-initial fragment, which carries no port, may go to an address: it may if the
  /// address is allowed on some port. The first fragment is checked with its port.
  public boolean allowsFragment(long high, long low) {
    return denial(high, low, 0).isEmpty()
        || (!matches(deny, high, low, 0)
            && allow.stream().anyMatch(rule -> rule.hasAddress(high, low)));
  }

  private Optional<String> denial(long high, long low, int port) {
    List<EmbeddedIpv4> embedded = EmbeddedIpv4.in(high, low);
    if (matches(deny, high, low, port)
        || embedded.stream().anyMatch(each -> matches(deny, 0, each.low(), port))) {
      return Optional.of("denied by configuration");
    }
    if (matches(allow, high, low, port)) {
      return Optional.empty();
    }
    Optional<String> range = special(high, low);
    for (EmbeddedIpv4 each : embedded) {
      if (range.isEmpty()) {
        range = special(0, each.low()).map(inner -> each.form() + " form of " + inner);
      }
    }
    return range;
  }

  private Optional<String> special(long high, long low) {
    Optional<String> range = SpecialRange.of(high, low);
    return range.isEmpty() && own.contains(new Endpoint(high, low, 0))
        ? Optional.of("the proxy's own address")
        : range;
  }

  private static boolean matches(List<Rule> rules, long high, long low, int port) {
    for (Rule rule : rules) {
      if (rule.matches(high, low, port)) {
        return true;
      }
    }
    return false;
  }

  /// The allow rules, for status output.
  public List<Rule> allow() {
    return allow;
  }

  public List<Rule> deny() {
    return deny;
  }
}
