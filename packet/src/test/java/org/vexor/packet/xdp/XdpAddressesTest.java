package org.vexor.packet.xdp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.packet.BackendReport.Note;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketPort;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;

/// Tests AF_XDP with destination addresses that belong to an interface other than the receiving
/// one: a service address on the loopback interface, and the address of a bridge.
///
/// The fixture joins two virtual hosts by a veth pair, named `v0` at both ends. The left host
/// (10.77.0.1) runs the AF_XDP engine, and the right host (10.77.0.2) is its peer.
@RequiresRoot
final class XdpAddressesTest {
  private static final String SERVICE_ADDRESS = "10.99.0.1";

  private static XdpLab lab() {
    var lab =
        new XdpLab(
            DeviceMode.NATIVE,
            host -> host.ip("addr", "add", SERVICE_ADDRESS + "/32", "dev", "lo"));
    lab.hosts().right().ip("route", "add", SERVICE_ADDRESS, "via", "10.77.0.1");
    return lab;
  }

  @Test
  void portBoundToServiceAddressUsesXdp() {
    try (XdpLab lab = lab()) {
      PacketPort xdpPort = lab.openXdpPort(SERVICE_ADDRESS, 0);
      PacketPort peerPort = lab.openPeerPort("10.77.0.2", 0);
      lab.exchange(peerPort, "to the service", lab.endpointOf(SERVICE_ADDRESS, xdpPort));
      assertEquals(0, XdpLab.socketCounters(xdpPort).received());
      // Sending uses AF_XDP too: warmUp fails unless a datagram is sent that way.
      lab.warmUp(xdpPort, lab.endpointOf("10.77.0.2", peerPort));
    }
  }

  @Test
  void countsADatagramToAnAmbiguousLinkLocalAddressAsUnreachable() {
    try (XdpLab lab =
            new XdpLab(
                DeviceMode.NATIVE,
                host -> {
                  host.ip("link", "add", "second", "type", "veth", "peer", "name", "third");
                  host.ip("addr", "add", "fe80::7/64", "dev", "second");
                  host.ip("addr", "add", "fe80::8/64", "dev", "third");
                });
        var _ = NetworkNamespace.enter(lab.hosts().left().path())) {
      PacketPort port = lab.openXdpPort("[::]", 0);
      assertTrue(
          port.send(MemorySegment.ofArray(new byte[1]), 0, 1, Endpoint.parse("[fe80::1]:9")));
      Await.until(
          () -> port.flush() == 0 && port.counters().dropped(DropReason.SEND_UNREACHABLE) == 1);
      assertEquals(0, port.counters().sent());
    }
  }

  @Test
  void xdpOnBridgeMemberReceivesForBridgeAddress() {
    try (XdpLab lab =
        new XdpLab(
            DeviceMode.NATIVE,
            host -> {
              host.ip("link", "add", "br0", "type", "bridge");
              host.ip("link", "set", "v0", "master", "br0");
              host.ip("link", "set", "br0", "up");
              host.ip("addr", "del", "10.77.0.1/24", "dev", "v0");
              host.ip("addr", "add", "10.77.0.1/24", "dev", "br0");
              host.awaitRunning("br0");
            })) {
      PacketPort xdpPort = lab.openXdpPort("0.0.0.0", 0);
      PacketPort peerPort = lab.openPeerPort("10.77.0.2", 0);
      lab.exchange(peerPort, "to the bridge", lab.endpointOf("10.77.0.1", xdpPort));
      assertEquals(0, XdpLab.socketCounters(xdpPort).received());
      lab.exchange(xdpPort, "reply", lab.endpointOf("10.77.0.2", peerPort));
    }
  }

  @Test
  void reportsWhyTrafficUsesKernelSockets() {
    try (XdpLab lab = lab()) {
      PacketPort xdpPort = lab.openXdpPort("0.0.0.0", 0);
      PacketPort peerPort = lab.openPeerPort("10.77.0.2", 0);
      // For a wildcard port, AF_XDP receives only on the addresses of v0, so datagrams to the
      // service address arrive through the kernel socket.
      Endpoint to = lab.endpointOf(SERVICE_ADDRESS, xdpPort);
      int programId = programId(lab);
      for (int i = 0; i < 5; i++) {
        long expectedCount = xdpPort.counters().received() + 60;
        lab.await(() -> peerPort.queued() == 0, "the send queue is empty");
        for (int sent = 0; sent < 60; sent++) {
          assertTrue(peerPort.send(MemorySegment.ofArray(new byte[9]), 0, 9, to));
        }
        lab.await(
            () -> xdpPort.counters().received() >= expectedCount, "the datagrams are received");
      }
      lab.await(
          () -> notes(lab).contains("arrive through kernel sockets"),
          "the report has a note about kernel sockets");
      assertTrue(notes(lab).contains("v0 does not have, such as " + SERVICE_ADDRESS), notes(lab));
      assertEquals(programId, programId(lab), "the XDP program must not be replaced");
    }
  }

  private static String notes(XdpLab lab) {
    List<Note> notes = lab.xdp().report().notes();
    return notes.toString();
  }

  private static int programId(XdpLab lab) {
    String link = lab.hosts().left().ip("-d", "link", "show", "v0");
    String id = link.replaceAll("(?s).*prog/xdp id (\\d+).*", "$1");
    return Integer.parseInt(id);
  }
}
