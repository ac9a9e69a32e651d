package org.vexor.packet.xdp.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.linux.netlink.NetworkReader;
import org.vexor.packet.Endpoint;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

@RequiresRoot
final class LinkResetTest {
  private final List<String> resets = new ArrayList<>();
  private final Map<String, Boolean> faulty = new ConcurrentHashMap<>();

  /// Installs a guard by which the previous process has reset `v0`.
  @BeforeEach
  void installGuard() {
    ProcessGuard.install(
        new ResetGuard() {
          @Override
          public boolean hasReset(String name) {
            return name.equals("v0");
          }

          @Override
          public void onReset(String name) {
            resets.add(name);
          }

          @Override
          public void setFaulty(String name, boolean isFaulty) {
            faulty.put(name, isFaulty);
          }

          @Override
          public boolean isFaulty(String name) {
            return faulty.getOrDefault(name, false);
          }
        });
  }

  @AfterEach
  void removeGuard() {
    ProcessGuard.install(ResetGuard.NONE);
  }

  @Test
  void aStartWaitsForTheResetThatThePreviousExitCaused() {
    try (var hosts = VirtualHosts.create("link-reset");
        var _ = NetworkNamespace.enter(hosts.left().path())) {
      hosts.left().ip("address", "flush", "dev", "v0");
      hosts.left().ip("address", "add", "fd77::9/64", "dev", "v0", "nodad");
      CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS)
          .execute(() -> hosts.left().ip("address", "add", "10.77.0.1/24", "dev", "v0"));

      Selection selection = Selection.automatic(Endpoint.parse("10.77.0.1:9000"));
      assertEquals(1, PacketEngines.xdpOptions(selection, 1).size());
    }
  }

  /// A bridge stands in for the bond.
  @Test
  void aStartWaitsForAMemberAlthoughAnotherWorks() {
    try (var hosts = VirtualHosts.create("link-reset");
        var _ = NetworkNamespace.enter(hosts.left().path());
        NetworkReader reader = NetworkReader.open()) {
      hosts.left().ip("link", "add", "br0", "up", "type", "bridge");
      hosts.left().ip("address", "add", "10.78.0.1/24", "dev", "br0");
      hosts
          .left()
          .ip("link", "add", "m0", "up", "master", "br0", "type", "veth", "peer", "name", "p0");
      hosts.left().ip("link", "set", "p0", "up");
      hosts.left().ip("link", "set", "v0", "master", "br0");
      hosts.right().ip("link", "set", "v0", "down");
      CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS)
          .execute(() -> hosts.right().ip("link", "set", "v0", "up"));

      ProcessGuard.awaitEarlierResets(true);
      assertTrue(reader.read().link("v0").orElseThrow().hasCarrier());
    }
  }

  @Test
  void aLinkWithTheDefaultRouteNeedsNoAddress() {
    try (var hosts = VirtualHosts.create("link-reset");
        var _ = NetworkNamespace.enter(hosts.left().path())) {
      hosts.left().ip("address", "flush", "dev", "v0");
      hosts.left().ip("route", "add", "default", "dev", "v0");

      ProcessGuard.awaitEarlierResets(true);
      assertEquals(Map.of("v0", false), faulty);
    }
  }

  @Test
  void anAttachWithoutACarrierCountsAsAReset() {
    try (var hosts = VirtualHosts.create("link-reset");
        var _ = NetworkNamespace.enter(hosts.left().path())) {
      hosts.right().ip("link", "set", "v0", "down");
      new LinkReset("v0").attach(ProcessGuard.get(), () -> {});
      assertEquals(List.of("v0"), resets);
    }
  }

  @Test
  void aFaultyLinkIsWatchedInItsNamespace() {
    try (var hosts = VirtualHosts.create("link-reset");
        var _ = NetworkNamespace.enter(hosts.left().path())) {
      faulty.put("v0", true);
      hosts.left().ip("address", "flush", "dev", "v0");
      ProcessGuard.awaitEarlierResets(true);
      assertEquals(Map.of("v0", true), faulty);

      hosts.left().ip("address", "add", "10.77.0.1/24", "dev", "v0");
      Await.until("the link's recovery", () -> faulty.equals(Map.of("v0", false)));
    }
  }

  @Test
  void anAttachEndsWhenTheCarrierAndTheAddressAreBack() {
    try (var hosts = VirtualHosts.create("link-reset");
        var _ = NetworkNamespace.enter(hosts.left().path())) {
      var reset = new LinkReset("v0");
      reset.attach(
          ResetGuard.NONE,
          () -> {
            hosts.right().ip("link", "set", "v0", "down");
            hosts.left().ip("address", "del", "10.77.0.1/24", "dev", "v0");
            assertEquals(List.of("address 10.77.0.1", "carrier"), reset.missing());
            hosts.right().ip("link", "set", "v0", "up");
            CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS)
                .execute(() -> hosts.left().ip("address", "add", "10.77.0.1/24", "dev", "v0"));
          });
      assertEquals(List.of(), reset.missing());
    }
  }
}
