package org.vexor.packet.select;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkSnapshot;
import org.vexor.linux.netlink.OwnAddress;
import org.vexor.linux.netlink.Route;
import org.vexor.linux.netlink.RouteKind;
import org.vexor.packet.Endpoint;
import org.vexor.packet.OptionName;

/// The result of choosing the network interface for AF_XDP. That is the interface that the user
/// named or, without a name, the one on which packets to the bind address are expected to arrive.
sealed interface InterfaceChoice {
  /// An interface was chosen.
  ///
  /// @param reason the reason, for reports
  record Chosen(Link link, String reason) implements InterfaceChoice {}

  /// No interface is usable, or the choice is ambiguous.
  ///
  /// @param outcome the reason, for reports
  /// @param remedy a suggested fix, or empty
  /// @param lacksEthernet whether the interface is known, but has no Ethernet headers
  record None(String outcome, String remedy, boolean lacksEthernet) implements InterfaceChoice {
    public None(String outcome, String remedy) {
      this(outcome, remedy, false);
    }
  }

  /// An IPv4 documentation address (RFC 5737). It normally has no specific route, so looking it up
  /// finds the default route.
  Endpoint ROUTE_PROBE_V4 = Endpoint.parse("192.0.2.1:9");

  /// An IPv6 documentation address (RFC 3849), for finding the default IPv6 route.
  Endpoint ROUTE_PROBE_V6 = Endpoint.parse("[2001:db8::1]:9");

  /// Chooses an interface from the kernel's links, addresses and routes. For the wildcard address
  /// it chooses the interface of the default route or, without such a route, the Ethernet interface
  /// that is up if there is exactly one.
  static InterfaceChoice of(
      NetworkSnapshot network, Endpoint bind, Optional<String> requestedName) {
    Endpoint probeAddress = bind.isIpv4() ? ROUTE_PROBE_V4 : ROUTE_PROBE_V6;
    Route route = network.route(probeAddress.high(), probeAddress.low());
    Optional<Link> defaultRouteLink =
        route.kind() == RouteKind.UNICAST ? network.link(route.interfaceIndex()) : Optional.empty();
    return of(network.links(), network.addresses(), defaultRouteLink, bind, requestedName);
  }

  /// Chooses an interface from the given links and addresses.
  ///
  /// @param addresses the IP addresses that are assigned to the links
  /// @param defaultRouteLink the link of the default route for `bind`'s address family
  static InterfaceChoice of(
      List<Link> links,
      List<OwnAddress> addresses,
      Optional<Link> defaultRouteLink,
      Endpoint bind,
      Optional<String> requestedName) {
    if (requestedName.isPresent()) {
      return byName(links, requestedName.get());
    }
    return bind.isAnyLocal()
        ? byDefaultRoute(links, defaultRouteLink, bind)
        : byAddress(links, addresses, defaultRouteLink, bind);
  }

  private static InterfaceChoice byName(List<Link> links, String name) {
    for (Link link : links) {
      if (link.hasName(name)) {
        // The loopback interface has Ethernet headers, so generic XDP works on it.
        return link.isLoopback()
            ? new Chosen(link, "as requested")
            : requireEthernet(link, "as requested");
      }
    }
    return new None("interface " + name + " does not exist", "choose one of: " + names(links));
  }

  /// Chooses the interface that has the bind address. If that is a loopback or dummy interface and
  /// there is a default route, chooses the interface of the default route instead.
  private static InterfaceChoice byAddress(
      List<Link> links,
      List<OwnAddress> addresses,
      Optional<Link> defaultRouteLink,
      Endpoint bind) {
    String host = bind.address().getHostAddress();
    // On Linux, all of 127.0.0.0/8 is local.
    if (bind.address().isLoopbackAddress()) {
      return new None(
          host + " is a loopback address: its packets reach no network device",
          "bind an address of the interface that receives the packets");
    }
    for (OwnAddress address : addresses) {
      // `high` and `low` are the upper and lower 64 bits of an IP address.
      if (address.high() == bind.high() && address.low() == bind.low()) {
        for (Link link : links) {
          boolean hasAddress = link.index() == address.interfaceIndex();
          if (hasAddress && defaultRouteLink.isPresent() && isLoopbackOrDummy(link)) {
            return requireEthernet(
                defaultRouteLink.get(),
                "it has the default route, and " + host + " is on a loopback or dummy interface");
          }
          if (hasAddress) {
            return requireEthernet(link, "it has the address " + host);
          }
        }
      }
    }
    return new None(
        "no interface has the address " + host, "bind an address that 'ip address' lists");
  }

  private static InterfaceChoice byDefaultRoute(
      List<Link> links, Optional<Link> defaultRouteLink, Endpoint bind) {
    if (defaultRouteLink.isPresent()) {
      return requireEthernet(defaultRouteLink.get(), "it has the default route");
    }
    List<Link> usableLinks =
        links.stream().filter(link -> isEthernet(link) && link.isRunning()).toList();
    if (usableLinks.size() == 1) {
      return requireEthernet(usableLinks.getFirst(), "the only Ethernet interface that is up");
    }
    return new None(
        "the port is bound to all addresses, and there is no default "
            + (bind.isIpv4() ? "IPv4" : "IPv6")
            + " route to select the interface",
        usableLinks.isEmpty()
            ? "bring an interface up: ip link set dev IF up"
            : "select one with " + OptionName.INTERFACE + ": " + names(usableLinks));
  }

  private static InterfaceChoice requireEthernet(Link link, String reason) {
    if (link.isLoopback()) {
      return new None("loopback interface " + link.name() + ": its packets reach no device", "");
    }
    if (!isEthernet(link)) {
      return new None(
          "interface " + link.name() + " (" + reason + ") is not an Ethernet device",
          "bind an address of an Ethernet interface",
          /* lacksEthernet= */ true);
    }
    return new Chosen(link, reason);
  }

  /// Returns whether a link is a loopback or dummy interface. These often hold addresses, such as
  /// anycast addresses, whose packets arrive on another interface.
  private static boolean isLoopbackOrDummy(Link link) {
    return link.isLoopback() || link.kind().equals("dummy");
  }

  private static boolean isEthernet(Link link) {
    // `mac` is negative if the link has no MAC address.
    return !link.isLoopback() && link.mac() >= 0;
  }

  private static String names(List<Link> links) {
    return links.stream().map(Link::name).collect(Collectors.joining(", "));
  }
}
