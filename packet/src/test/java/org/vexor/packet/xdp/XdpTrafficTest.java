package org.vexor.packet.xdp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketPort;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Tests which datagrams use AF_XDP and which use kernel sockets.
///
/// The fixture joins two virtual hosts by a veth pair, named `v0` at both ends. The left host runs
/// the AF_XDP engine. The right host is its peer, whose kernel verifies the checksums of the frames
/// that are sent through AF_XDP.
@RequiresRoot
final class XdpTrafficTest {
  @ParameterizedTest
  @CsvSource({"NATIVE, false", "NATIVE, true", "GENERIC, false", "GENERIC, true"})
  void resolvedNeighboursBypassKernelInBothDirections(DeviceMode mode, boolean ipv6) {
    try (XdpLab lab = new XdpLab(mode)) {
      // Fixed ports make the checksums repeatable. In generic mode, one checksum in 65536 looks
      // partial, and its datagram goes to the kernel socket.
      PacketPort xdpPort = lab.openXdpPort(ipv6 ? "::" : "0.0.0.0", 7000);
      PacketPort peerPort =
          lab.openPeerPort(ipv6 ? lab.hosts().right().ipv6() : lab.hosts().right().ipv4(), 7001);
      Endpoint xdpAddress =
          lab.endpointOf(ipv6 ? lab.hosts().left().ipv6() : lab.hosts().left().ipv4(), xdpPort);
      // The first datagram uses the kernel socket, which resolves the neighbor.
      lab.warmUp(xdpPort, peerPort.localEndpoint());
      long socketDatagrams = lab.socketEngine().counters().sent();
      for (int i = 0; i < 200; i++) {
        lab.exchange(xdpPort, "out " + "x".repeat(i * 7) + i, peerPort.localEndpoint());
        lab.exchange(peerPort, "in " + "y".repeat(i * 7) + i, xdpAddress);
      }
      assertEquals(
          socketDatagrams,
          lab.socketEngine().counters().sent(),
          "datagrams sent through the kernel socket");
      assertEquals(
          0, lab.socketEngine().counters().received(), "datagrams received by kernel sockets");
      assertEquals(200, xdpPort.counters().received());
    }
  }

  @Test
  void genericModeReceivesChecksumThatLooksPartialThroughSocket() {
    try (XdpLab lab = new XdpLab(DeviceMode.GENERIC)) {
      PacketPort xdpPort = lab.openXdpPort("::", 7000);
      // With these ports and this payload, the UDP checksum equals the pseudo-header sum.
      PacketPort peerPort = lab.openPeerPort(lab.hosts().right().ipv6(), 19661);
      Endpoint xdpAddress = lab.endpointOf(lab.hosts().left().ipv6(), xdpPort);
      lab.exchange(peerPort, "datagram", xdpAddress);
      assertEquals(1, XdpLab.socketCounters(xdpPort).received());
      lab.exchange(peerPort, "another datagram", xdpAddress);
      assertEquals(1, XdpLab.socketCounters(xdpPort).received());
    }
  }

  @Test
  void packetOnRxRingEndsAwait() throws InterruptedException {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE)) {
      PacketPort xdpPort = lab.openXdpPort("0.0.0.0", 0);
      PacketPort peerPort = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      // Loop, because a device state change also ends the wait.
      Thread waitingThread =
          new Thread(
              () -> {
                do {
                  lab.xdp().await(60_000_000_000L);
                } while (lab.xdp().doWork() == 0);
              });
      waitingThread.start();
      XdpLab.send(peerPort, "wake", lab.endpointOf(lab.hosts().left().ipv4(), xdpPort));
      assertEquals(1, peerPort.flush());
      waitingThread.join(10_000);
      assertFalse(waitingThread.isAlive(), "the waiting thread was not woken");
      assertTrue(lab.received().contains("wake"), () -> "received: " + lab.received());
    }
  }

  @Test
  void worksWithBusyPolling() {
    try (XdpLab lab =
        new XdpLab(
            VirtualHosts.Options.standard(),
            options -> options.withMode(DeviceMode.NATIVE).withBusyPoll(20),
            XdpLab.ENGINE_OPTIONS)) {
      PacketPort xdpPort = lab.openXdpPort("0.0.0.0", 0);
      PacketPort peerPort = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      lab.warmUp(xdpPort, peerPort.localEndpoint());
      for (int i = 0; i < 50; i++) {
        lab.exchange(xdpPort, "out " + i, peerPort.localEndpoint());
        lab.exchange(peerPort, "in " + i, lab.endpointOf(lab.hosts().left().ipv4(), xdpPort));
      }
      assertEquals(0, XdpLab.socketCounters(xdpPort).received());
    }
  }

  @Test
  void fallsBackToSocketForLocalMulticastUnresolvedAndOversized() {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE)) {
      PacketPort xdpPort = lab.openXdpPort("0.0.0.0", 0);
      PacketPort boundPort = lab.openXdpPort(lab.hosts().left().ipv4(), 0);
      PacketPort loopbackPort = lab.openXdpPort("127.0.0.1", 0);
      PacketPort peerPort = lab.openPeerPort("0.0.0.0", 0);
      lab.warmUp(xdpPort, lab.endpointOf(lab.hosts().right().ipv4(), peerPort));
      lab.exchange(boundPort, "xdp", lab.endpointOf(lab.hosts().right().ipv4(), peerPort));
      assertEquals(0, XdpLab.socketCounters(boundPort).sent());
      long sentBefore = XdpLab.socketCounters(xdpPort).sent();
      lab.exchange(xdpPort, "to a local address", boundPort.localEndpoint());
      lab.exchange(xdpPort, "to the loopback", loopbackPort.localEndpoint());
      lab.exchange(loopbackPort, "from the loopback", loopbackPort.localEndpoint());
      assertEquals(sentBefore + 2, XdpLab.socketCounters(xdpPort).sent());
      lab.hosts().left().ip("route", "add", "224.0.0.0/4", "dev", "v0");
      XdpLab.send(xdpPort, "multicast", XdpLab.endpoint("224.0.0.251", 5353));
      XdpLab.send(xdpPort, "unresolved", XdpLab.endpoint("10.77.0.99", 9));
      lab.await(
          () -> XdpLab.socketCounters(xdpPort).sent() == sentBefore + 4,
          "the multicast and unresolved datagrams use the kernel socket");
      // A datagram above the MTU goes to the kernel, which fragments it.
      lab.hosts().left().ip("link", "set", "v0", "mtu", "600");
      lab.await(
          () -> {
            long sent = XdpLab.socketCounters(xdpPort).sent();
            lab.exchange(
                xdpPort,
                "w".repeat(1000) + sent,
                lab.endpointOf(lab.hosts().right().ipv4(), peerPort));
            return XdpLab.socketCounters(xdpPort).sent() > sent;
          },
          "a datagram above the MTU uses the kernel socket");
    }
  }

  @Test
  void dispatchesByAddressWhenAddressIsAdded() {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE)) {
      String firstAddress = lab.hosts().left().ipv4();
      String secondAddress = "10.77.0.9";
      PacketPort wildcardPort = lab.openXdpPort("0.0.0.0", 0);
      PacketPort boundPort = lab.openXdpPort(firstAddress, 7000);
      PacketPort peerPort = lab.openPeerPort("0.0.0.0", 0);
      lab.exchange(peerPort, "wildcard, first", lab.endpointOf(firstAddress, wildcardPort));
      lab.exchange(peerPort, "bound, first", lab.endpointOf(firstAddress, boundPort));
      lab.hosts().left().ip("addr", "add", secondAddress + "/24", "dev", "v0");
      try (BatchEngine otherEngine =
          lab.register(
              XdpLab.inNamespace(
                  lab.hosts().left(), () -> new BatchEngine(XdpLab.ENGINE_OPTIONS)))) {
        // `boundPort` has port 7000 only on the first address. A datagram to port 7000 on the
        // second address must reach the kernel socket that is bound there.
        PacketPort otherEnginePort =
            XdpLab.inNamespace(
                lab.hosts().left(), () -> lab.open(otherEngine, secondAddress, 7000));
        lab.exchange(peerPort, "other, second", lab.endpointOf(secondAddress, otherEnginePort));
        assertEquals(1, otherEnginePort.counters().received());
        lab.await(
            () -> {
              long viaXdp =
                  wildcardPort.counters().received()
                      - XdpLab.socketCounters(wildcardPort).received();
              lab.exchange(
                  peerPort,
                  "wildcard, second " + System.nanoTime(),
                  lab.endpointOf(secondAddress, wildcardPort));
              return wildcardPort.counters().received()
                      - XdpLab.socketCounters(wildcardPort).received()
                  > viaXdp;
            },
            "datagrams to the new address arrive through AF_XDP");
        assertEquals(0, XdpLab.socketCounters(boundPort).received());
      }
    }
  }

  @Test
  void servesSeveralQueuesAndPorts() {
    try (XdpLab lab = labWithQueues(List.of(0, 1))) {
      PacketPort[] xdpPorts = new PacketPort[4];
      for (int i = 0; i < xdpPorts.length; i++) {
        xdpPorts[i] = lab.openXdpPort("0.0.0.0", 0);
      }
      for (int flow = 0; flow < 16; flow++) {
        PacketPort peerPort = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
        for (int i = 0; i < xdpPorts.length; i++) {
          String text = "flow " + flow + " to " + i;
          lab.exchange(peerPort, text, lab.endpointOf(lab.hosts().left().ipv4(), xdpPorts[i]));
          lab.exchange(xdpPorts[i], "reply to " + text, peerPort.localEndpoint());
        }
      }
      assertEquals(
          0, lab.socketEngine().counters().received(), "datagrams received by kernel sockets");
      for (PacketPort port : xdpPorts) {
        assertEquals(16, port.counters().received());
      }
    }
  }

  @Test
  void enginesShareInterfaceAndPortByQueue() {
    try (XdpLab lab = labWithQueues(List.of(0))) {
      XdpEngine secondEngine =
          lab.register(
              XdpLab.inNamespace(
                  lab.hosts().left(),
                  () ->
                      XdpEngine.open(
                          XdpLab.smallRingOptions()
                              .withMode(DeviceMode.NATIVE)
                              .withQueues(List.of(1)),
                          new BatchEngine(XdpLab.ENGINE_OPTIONS),
                          XdpLab.ENGINE_OPTIONS)));
      PacketPort firstSharedPort = lab.openSharedXdpPort(lab.xdp(), "0.0.0.0", 7100);
      PacketPort secondSharedPort = lab.openSharedXdpPort(secondEngine, "0.0.0.0", 7100);
      PacketPort unsharedPort = lab.openXdpPort("0.0.0.0", 7200);
      int flows = 24;
      for (int flow = 0; flow < flows; flow++) {
        PacketPort peerPort = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
        lab.exchange(
            peerPort, "shared " + flow, lab.endpointOf(lab.hosts().left().ipv4(), firstSharedPort));
        lab.exchange(
            peerPort, "unshared " + flow, lab.endpointOf(lab.hosts().left().ipv4(), unsharedPort));
      }
      assertEquals(
          flows, firstSharedPort.counters().received() + secondSharedPort.counters().received());
      assertEquals(
          0,
          XdpLab.socketCounters(firstSharedPort).received()
              + XdpLab.socketCounters(secondSharedPort).received());
      assertEquals(flows, unsharedPort.counters().received());
      // Some flows arrived on queue 1, which belongs to the second engine. The unshared port is
      // open only on the first engine, so on queue 1 the XDP program passed datagrams for that port
      // to the kernel.
      long socketDatagrams = XdpLab.socketCounters(unsharedPort).received();
      assertTrue(
          socketDatagrams > 0 && socketDatagrams < flows,
          socketDatagrams + " of " + flows + " arrived through the socket");
      secondEngine.close();
      lab.exchange(
          lab.openPeerPort(lab.hosts().right().ipv4(), 0),
          "after",
          lab.endpointOf(lab.hosts().left().ipv4(), firstSharedPort));
      assertTrue(lab.xdp().report().toText().startsWith("AF_XDP"));
    }
  }

  /// Creates a fixture whose interface has two queues, of which the AF_XDP engine uses the given
  /// ones.
  private static XdpLab labWithQueues(List<Integer> queues) {
    return new XdpLab(
        VirtualHosts.Options.standard().withQueues(2),
        options -> options.withMode(DeviceMode.NATIVE).withQueues(queues),
        XdpLab.ENGINE_OPTIONS);
  }
}
