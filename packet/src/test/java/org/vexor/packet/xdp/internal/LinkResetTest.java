package org.vexor.packet.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.vexor.linux.netlink.NetworkReader;
import org.vexor.linux.process.NetworkNamespace;
import org.vexor.packet.Endpoint;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

@RequiresRoot
final class LinkResetTest {
  @Test
  void aStartWaitsForTheResetThatThePreviousExitCaused() {
    LinkReset.install(
        new LinkReset.Guard() {
          @Override
          public boolean hasReset(String name) {
            return name.equals("v0");
          }
        });
    try (var hosts = VirtualHosts.create("link-reset");
        var _ = NetworkNamespace.enter(hosts.left().path())) {
      hosts.left().ip("address", "flush", "dev", "v0");
      hosts.left().ip("address", "add", "fd77::9/64", "dev", "v0", "nodad");
      CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS)
          .execute(() -> hosts.left().ip("address", "add", "10.77.0.1/24", "dev", "v0"));

      Selection selection = Selection.automatic(Endpoint.parse("10.77.0.1:9000"));
      assertEquals(1, PacketEngines.xdpOptions(selection, 1).size());
    } finally {
      LinkReset.install(new LinkReset.Guard() {});
    }
  }

  /// A bridge stands in for the bond.
  @Test
  void aStartDoesNotWaitForADeadMemberWhileAnotherWorks() {
    var stillDown = new ArrayList<String>();
    LinkReset.install(
        new LinkReset.Guard() {
          @Override
          public boolean hasReset(String name) {
            return name.equals("dead");
          }

          @Override
          public void onStillDown(String name) {
            stillDown.add(name);
          }
        });
    try (var hosts = VirtualHosts.create("link-reset");
        var _ = NetworkNamespace.enter(hosts.left().path());
        NetworkReader reader = NetworkReader.open()) {
      hosts.left().ip("link", "add", "br0", "up", "type", "bridge");
      hosts.left().ip("address", "add", "10.78.0.1/24", "dev", "br0");
      hosts.left().ip("link", "set", "v0", "master", "br0");
      hosts.left().ip("link", "add", "dead", "up", "master", "br0", "type", "veth");

      LinkReset.awaitEarlierResets(reader::read, true);
      assertEquals(List.of(), stillDown);
    } finally {
      LinkReset.install(new LinkReset.Guard() {});
    }
  }

  @Test
  void anAttachEndsWhenTheCarrierAndTheAddressAreBack() {
    try (var hosts = VirtualHosts.create("link-reset");
        var _ = NetworkNamespace.enter(hosts.left().path())) {
      var reset = new LinkReset("v0");
      reset.attach(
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
