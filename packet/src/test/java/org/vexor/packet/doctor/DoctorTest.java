package org.vexor.packet.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.linux.bpf.XdpLink;
import org.vexor.linux.bpf.XdpMode;
import org.vexor.linux.xdp.program.XdpFilter;
import org.vexor.packet.Endpoint;
import org.vexor.packet.probe.HostEnvironment;
import org.vexor.packet.select.Selection;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Runs the host checks of [Doctor] on virtual interfaces. `VirtualHosts` creates two network
/// namespaces, left and right, that are connected by the veth pair `v0`.
final class DoctorTest {
  private static final Selection V0_SELECTION =
      Selection.automatic(Endpoint.parse("0.0.0.0:9004")).withInterface("v0");

  /// Runs the doctor on the interface `v0`, and returns the finding with this topic.
  private static Finding find(String topic) {
    List<Finding> findings = new Doctor(HostEnvironment.here()).examine(V0_SELECTION, 1).findings();
    return findings.stream()
        .filter(finding -> finding.topic().equals(topic))
        .findFirst()
        .orElseThrow(() -> new AssertionError(topic + " is not among " + findings));
  }

  @Test
  void reportsMissingInterface() {
    Selection missingInterface = V0_SELECTION.withInterface("no-such-0");
    Diagnosis diagnosis = new Doctor(HostEnvironment.here()).examine(missingInterface, 1);
    Finding result = diagnosis.findings().getLast();
    assertEquals("interface", result.topic());
    assertEquals(State.PROBLEM, result.state());
    assertTrue(result.remedies().getFirst().text().contains("lo"), result::toString);
    assertTrue(diagnosis.choice().isPresent(), "a fallback backend is always available");
  }

  @Test
  @RequiresRoot
  void detectsForeignProgramInBothModes() {
    for (XdpMode mode : List.of(XdpMode.NATIVE, XdpMode.GENERIC)) {
      // The filter simulates a foreign XDP program. It is loaded for one queue, frames of up to
      // 1792 bytes and no multi-buffer support.
      try (VirtualHosts hosts = VirtualHosts.create("doctor");
          var _ = NetworkNamespace.enter(hosts.left().path());
          XdpFilter filter = XdpFilter.load(1, 1792, false);
          XdpLink _ = filter.attach(hosts.left().interfaceIndex(), mode)) {
        Finding result = find("xdp_program");
        assertEquals(State.PROBLEM, result.state());
        int id = filter.program().info().id();
        assertTrue(result.fact().contains("program id " + id + " "), result.fact());
        assertTrue(result.fact().endsWith(mode == XdpMode.NATIVE ? "native mode" : "generic mode"));
      }
    }
  }

  @Test
  @RequiresRoot
  void reportsMtuLinkAndDriver() {
    var jumboOptions = VirtualHosts.Options.standard().withMtu(9000).withQueues(2);
    try (VirtualHosts hosts = VirtualHosts.create("doctor", jumboOptions);
        var _ = NetworkNamespace.enter(hosts.left().path())) {
      assertEquals(State.OK, find("mtu").state(), "veth supports multi-buffer XDP");
      assertEquals("MTU 9000", find("mtu").fact());
      assertTrue(find("driver").fact().startsWith("veth: native XDP"), find("driver").fact());
      assertEquals("2 receive queues of 2", find("queues").fact());
      hosts.left().ip("link", "set", "v0", "down");
      assertEquals("down", find("link").fact());
    }
  }
}
