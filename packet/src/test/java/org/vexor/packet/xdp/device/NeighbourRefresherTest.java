package org.vexor.packet.xdp.device;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.packet.Endpoint;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Tests [NeighbourRefresher] against a real kernel's neighbor table. The second argument of
/// `refresh` is the elapsed time in seconds. `recordInUse` takes IP addresses, each as its upper
/// and lower 64 bits, and their number.
@RequiresRoot
final class NeighbourRefresherTest {

  @Test
  void refreshesNeighboursInUseEveryThirtySeconds() {
    try (VirtualHosts hosts = VirtualHosts.create("packet-xdp");
        var _ = NetworkNamespace.enter(hosts.left().path());
        var refresher = new NeighbourRefresher()) {
      int interfaceIndex = hosts.left().interfaceIndex();
      Endpoint peer = Endpoint.parse(hosts.right().ipv4() + ":0");
      refresher.recordInUse(new long[] {peer.high(), peer.low(), 0, 0}, 1);
      refresher.refresh(interfaceIndex, 29);
      assertFalse(isResolved(hosts));
      refresher.refresh(interfaceIndex, 30);
      Await.until("the neighbour to be resolved", () -> isResolved(hosts));
      hosts.left().ip("neigh", "flush", "dev", "v0");
      refresher.refresh(interfaceIndex, 60);
      assertFalse(isResolved(hosts), "an unused neighbour must not be refreshed");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"nud permanent", "nud noarp", "nud stale extern_learn"})
  void leavesStaticEntriesUnchanged(String entryState) {
    try (VirtualHosts hosts = VirtualHosts.create("packet-xdp");
        var _ = NetworkNamespace.enter(hosts.left().path());
        var refresher = new NeighbourRefresher()) {
      for (String address : List.of("10.77.0.9", "fd77::9")) {
        String addCommand =
            "neigh add " + address + " lladdr 02:00:00:00:00:09 dev v0 " + entryState;
        hosts.left().ip(addCommand.split(" ", -1));
        String before = hosts.left().ip("neigh", "show", "nud", "all", "to", address);
        Endpoint hop = Endpoint.of(InetAddress.ofLiteral(address), 0);
        refresher.recordInUse(new long[] {hop.high(), hop.low()}, 1);
        refresher.refresh(hosts.left().interfaceIndex(), 30);
        assertEquals(before, hosts.left().ip("neigh", "show", "nud", "all", "to", address));
      }
    }
  }

  private static boolean isResolved(VirtualHosts hosts) {
    return hosts.left().ip("neigh", "show", "to", hosts.right().ipv4()).contains("lladdr");
  }
}
