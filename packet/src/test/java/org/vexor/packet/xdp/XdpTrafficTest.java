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

/// Tests which datagrams use AF_XDP and which use kernel sockets. The peer's kernel verifies every
/// checksum.
@RequiresRoot
final class XdpTrafficTest {
  @ParameterizedTest
  @CsvSource({"NATIVE, false", "NATIVE, true", "GENERIC, false", "GENERIC, true"})
  void resolvedNeighboursBypassKernelInBothDirections(DeviceMode mode, boolean ipv6) {
    try (XdpLab lab = new XdpLab(mode)) {
      PacketPort near = lab.openXdpPort(ipv6 ? "::" : "0.0.0.0", 0);
      PacketPort far =
          lab.openPeerPort(ipv6 ? lab.hosts().right().ipv6() : lab.hosts().right().ipv4(), 0);
      Endpoint nearAddress =
          lab.endpointOf(ipv6 ? lab.hosts().left().ipv6() : lab.hosts().left().ipv4(), near);
      // The first datagram uses the kernel socket, which resolves the neighbor.
      lab.warmUp(near, far.localEndpoint());
      long viaSocket = lab.socketEngine().counters().sent();
      for (int i = 0; i < 200; i++) {
        lab.exchange(near, "forth " + "x".repeat(i * 7) + i, far.localEndpoint());
        lab.exchange(far, "back " + "y".repeat(i * 7) + i, nearAddress);
      }
      assertEquals(viaSocket, lab.socketEngine().counters().sent(), "datagrams sent by the kernel");
      assertEquals(0, lab.socketEngine().counters().received(), "datagrams received by the kernel");
      assertEquals(200, near.counters().received());
    }
  }

  @Test
  void packetOnRxRingEndsAwait() throws InterruptedException {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE)) {
      PacketPort near = lab.openXdpPort("0.0.0.0", 0);
      PacketPort far = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      // Loop, because a device state change also ends the wait.
      Thread sleeping =
          new Thread(
              () -> {
                do {
                  lab.xdp().await(60_000_000_000L);
                } while (lab.xdp().doWork() == 0);
              });
      sleeping.start();
      XdpLab.send(far, "wake", lab.endpointOf(lab.hosts().left().ipv4(), near));
      assertEquals(1, far.flush());
      sleeping.join(10_000);
      assertFalse(sleeping.isAlive(), "still asleep");
      assertTrue(lab.received().contains("wake"), () -> "what woke it: " + lab.received());
    }
  }

  @Test
  void worksWithBusyPolling() {
    try (XdpLab lab =
        new XdpLab(
            VirtualHosts.Options.standard(),
            options -> options.withMode(DeviceMode.NATIVE).withBusyPoll(20),
            XdpLab.FRAMES)) {
      PacketPort near = lab.openXdpPort("0.0.0.0", 0);
      PacketPort far = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      lab.warmUp(near, far.localEndpoint());
      for (int i = 0; i < 50; i++) {
        lab.exchange(near, "forth " + i, far.localEndpoint());
        lab.exchange(far, "back " + i, lab.endpointOf(lab.hosts().left().ipv4(), near));
      }
      assertEquals(0, XdpLab.socketCounters(near).received());
    }
  }

  @Test
  void fallsBackToSocketForLocalMulticastUnresolvedAndOversized() {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE)) {
      PacketPort near = lab.openXdpPort("0.0.0.0", 0);
      PacketPort bound = lab.openXdpPort(lab.hosts().left().ipv4(), 0);
      PacketPort loopback = lab.openXdpPort("127.0.0.1", 0);
      PacketPort far = lab.openPeerPort("0.0.0.0", 0);
      lab.warmUp(near, lab.endpointOf(lab.hosts().right().ipv4(), far));
      lab.exchange(bound, "rings", lab.endpointOf(lab.hosts().right().ipv4(), far));
      assertEquals(0, XdpLab.socketCounters(bound).sent());
      long before = XdpLab.socketCounters(near).sent();
      lab.exchange(near, "to an own address", bound.localEndpoint());
      lab.exchange(near, "to the loopback", loopback.localEndpoint());
      lab.exchange(loopback, "from the loopback", loopback.localEndpoint());
      assertEquals(before + 2, XdpLab.socketCounters(near).sent());
      lab.hosts().left().ip("route", "add", "224.0.0.0/4", "dev", "v0");
      XdpLab.send(near, "multicast", XdpLab.endpoint("224.0.0.251", 5353));
      XdpLab.send(near, "nobody", XdpLab.endpoint("10.77.0.99", 9));
      lab.await(
          () -> XdpLab.socketCounters(near).sent() == before + 4, "multicast and a dead address");
      // A datagram above the MTU goes to the kernel, which fragments it.
      lab.hosts().left().ip("link", "set", "v0", "mtu", "600");
      lab.await(
          () -> {
            long sent = XdpLab.socketCounters(near).sent();
            lab.exchange(
                near, "w".repeat(1000) + sent, lab.endpointOf(lab.hosts().right().ipv4(), far));
            return XdpLab.socketCounters(near).sent() > sent;
          },
          "what is too large for a frame");
    }
  }

  @Test
  void dispatchesByAddressWhenAddressIsAdded() {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE)) {
      String first = lab.hosts().left().ipv4();
      String second = "10.77.0.9";
      PacketPort any = lab.openXdpPort("0.0.0.0", 0);
      PacketPort bound = lab.openXdpPort(first, 7000);
      PacketPort far = lab.openPeerPort("0.0.0.0", 0);
      lab.exchange(far, "any by first", lab.endpointOf(first, any));
      lab.exchange(far, "bound by first", lab.endpointOf(first, bound));
      lab.hosts().left().ip("addr", "add", second + "/24", "dev", "v0");
      try (BatchEngine other =
          lab.register(XdpLab.in(lab.hosts().left(), () -> new BatchEngine(XdpLab.FRAMES)))) {
        // A datagram to the same port number on another address must reach the socket that is bound
        // there.
        PacketPort others = XdpLab.in(lab.hosts().left(), () -> lab.open(other, second, 7000));
        lab.exchange(far, "others by second", lab.endpointOf(second, others));
        assertEquals(1, others.counters().received());
        lab.await(
            () -> {
              long viaXdp = any.counters().received() - XdpLab.socketCounters(any).received();
              lab.exchange(far, "any by second " + System.nanoTime(), lab.endpointOf(second, any));
              return any.counters().received() - XdpLab.socketCounters(any).received() > viaXdp;
            },
            "the new address is taken");
        assertEquals(0, XdpLab.socketCounters(bound).received());
      }
    }
  }

  @Test
  void servesSeveralQueuesAndPorts() {
    try (XdpLab lab = queues(List.of(0, 1))) {
      PacketPort[] near = new PacketPort[4];
      for (int i = 0; i < near.length; i++) {
        near[i] = lab.openXdpPort("0.0.0.0", 0);
      }
      for (int flow = 0; flow < 16; flow++) {
        PacketPort far = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
        for (int i = 0; i < near.length; i++) {
          String text = "flow " + flow + " to " + i;
          lab.exchange(far, text, lab.endpointOf(lab.hosts().left().ipv4(), near[i]));
          lab.exchange(near[i], "answer to " + text, far.localEndpoint());
        }
      }
      assertEquals(0, lab.socketEngine().counters().received(), "datagrams received by the kernel");
      for (PacketPort port : near) {
        assertEquals(16, port.counters().received());
      }
    }
  }

  @Test
  void enginesShareInterfaceAndPortByQueue() {
    try (XdpLab lab = queues(List.of(0))) {
      XdpEngine second =
          lab.register(
              XdpLab.in(
                  lab.hosts().left(),
                  () ->
                      XdpEngine.open(
                          XdpLab.rings().withMode(DeviceMode.NATIVE).withQueues(List.of(1)),
                          new BatchEngine(XdpLab.FRAMES),
                          XdpLab.FRAMES)));
      PacketPort a = lab.openSharedXdpPort(lab.xdp(), "0.0.0.0", 7100);
      PacketPort b = lab.openSharedXdpPort(second, "0.0.0.0", 7100);
      PacketPort alone = lab.openXdpPort("0.0.0.0", 7200);
      int flows = 24;
      for (int flow = 0; flow < flows; flow++) {
        PacketPort far = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
        lab.exchange(far, "shared " + flow, lab.endpointOf(lab.hosts().left().ipv4(), a));
        lab.exchange(far, "alone " + flow, lab.endpointOf(lab.hosts().left().ipv4(), alone));
      }
      assertEquals(flows, a.counters().received() + b.counters().received());
      assertEquals(0, XdpLab.socketCounters(a).received() + XdpLab.socketCounters(b).received());
      assertEquals(flows, alone.counters().received());
      // These datagrams arrived on the second engine's queue. That engine does not have the port,
      // so they were passed to the kernel socket.
      long viaSocket = XdpLab.socketCounters(alone).received();
      assertTrue(viaSocket > 0 && viaSocket < flows, viaSocket + " of " + flows + " by the kernel");
      second.close();
      lab.exchange(
          lab.openPeerPort(lab.hosts().right().ipv4(), 0),
          "after",
          lab.endpointOf(lab.hosts().left().ipv4(), a));
      assertTrue(lab.xdp().report().toText().startsWith("AF_XDP"));
    }
  }

  private static XdpLab queues(List<Integer> queues) {
    return new XdpLab(
        VirtualHosts.Options.standard().withQueues(2),
        options -> options.withMode(DeviceMode.NATIVE).withQueues(queues),
        XdpLab.FRAMES);
  }
}
