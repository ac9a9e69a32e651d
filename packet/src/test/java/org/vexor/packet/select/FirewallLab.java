package org.vexor.packet.select;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.vexor.packet.Endpoint;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.VirtualHosts;

/// Runs each test on the left host (10.77.0.1) of a new pair, whose interface is `v0`.
abstract class FirewallLab {
  static final Endpoint BIND = Endpoint.parse("0.0.0.0:9004");
  static final Selection AUTOMATIC = Selection.automatic(BIND).withInterface("v0");
  static final Selection IPV6 =
      Selection.automatic(Endpoint.parse("[fd77::1]:9004")).withInterface("v0");

  VirtualHosts hosts;
  private NetworkNamespace namespace;

  @BeforeEach
  void enterHost() {
    hosts = VirtualHosts.create("firewall");
    namespace = NetworkNamespace.enter(hosts.left().path());
  }

  @AfterEach
  void leaveHost() {
    namespace.close();
    hosts.close();
  }

  static void assertProspect(@Nullable String named) {
    assertProspect(AUTOMATIC, named);
  }

  static void assertProspect(Selection selection, @Nullable String named) {
    Prospect prospect = PacketEngines.availability(selection).getFirst();
    assertTrue(
        named == null
            ? prospect instanceof Prospect.Open
            : prospect instanceof Prospect.Closed closed && closed.outcome().contains(named),
        prospect::toString);
  }
}
