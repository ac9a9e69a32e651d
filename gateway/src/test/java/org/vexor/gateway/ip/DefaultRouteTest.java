package org.vexor.gateway.ip;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.masque.ip.IpRange;
import org.vexor.masque.proxy.policy.Network;

final class DefaultRouteTest {
  private static boolean isDefault(String routes) {
    return DefaultRoute.isSelectedBy(Stream.of(routes.split(" ")).map(Network::parse).toList());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0.0.0.0/0",
        "128.0.0.0/1 0.0.0.0/1",
        "0.0.0.0/1 10.0.0.0/8 128.0.0.0/2 192.0.0.0/2",
        "0.0.0.0/1 128.0.0.0/2 192.0.0.0/3",
        "0.0.0.0/5 8.0.0.0/7 11.0.0.0/8 12.0.0.0/6 16.0.0.0/4 32.0.0.0/3 64.0.0.0/2 128.0.0.0/1",
        "::/0",
        "0:0::/1 8000::/1",
        "192.0.2.0/24 2000::/4 3000::/4"
      })
  void routesThatCoverThePublicAddressesOfAFamilyAreADefaultRoute(String routes) {
    assertTrue(isDefault(routes));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0.0.0.0/1",
        "0.0.0.0/8",
        "128.0.0.0/1",
        "0.0.0.0/2 128.0.0.0/1",
        "0.0.0.0/1 8000::/1",
        "::/3",
        "2000::/4",
        "10.0.0.0/8 fc00::/7"
      })
  void otherRoutesAreNot(String routes) {
    assertFalse(isDefault(routes));
  }

  @ParameterizedTest
  @CsvSource({"0.0.0.0/0, 198.51.100.2", "::/0, 2001:db8::2"})
  void aDefaultRouteMayOmitTheProxy(String route, String proxy) {
    Network address = Network.parse(proxy);
    List<IpRange> routes =
        IpRange.of(Network.parse(route), 0).without(address.high(), address.low());
    assertTrue(DefaultRoute.isCoveredBy(routes));
    assertFalse(DefaultRoute.isCoveredBy(routes.subList(0, 1)));
  }

  @ParameterizedTest
  @CsvSource({"0.0.0.0/0, 198.51.0.0/16", "::/0, 2001:db8::/48"})
  void onlyAdvertisedRoutesMayOmitANetwork(String route, String omitted) {
    IpRange gap = IpRange.of(Network.parse(omitted), 0);
    IpRange all = IpRange.of(Network.parse(route), 0);
    List<IpRange> routes =
        List.of(
            all.without(gap.startHigh(), gap.startLow()).getFirst(),
            all.without(gap.endHigh(), gap.endLow()).getLast());
    assertTrue(DefaultRoute.isCoveredBy(routes));
    assertFalse(
        DefaultRoute.isSelectedBy(
            routes.stream().flatMap(each -> each.networks().stream()).toList()));
  }
}
