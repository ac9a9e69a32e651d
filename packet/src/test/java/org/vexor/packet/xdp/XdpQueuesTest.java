package org.vexor.packet.xdp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.vexor.linux.host.HostFiles;
import org.vexor.linux.host.KernelVersion;
import org.vexor.packet.Backend;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Prospect;
import org.vexor.packet.select.Selection;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Tests AF_XDP on interfaces with several receive queues or with jumbo frames.
///
/// The tests join two virtual hosts by a veth pair, named `v0` at both ends. The left host
/// (10.77.0.1) runs the AF_XDP engine, and the right host (10.77.0.2) is its peer.
@RequiresRoot
final class XdpQueuesTest {

  private static PacketEngine openEngine(VirtualHosts hosts) {
    Selection selection =
        Selection.automatic(Endpoint.parse("0.0.0.0:0"))
            .withPreference(BackendPreference.AF_XDP)
            .withInterface("v0");
    return XdpLab.inNamespace(hosts.left(), () -> PacketEngines.open(selection));
  }

  @Test
  void bindsQueuesThatBecomeActive() {
    var linkOptions = VirtualHosts.Options.standard().withQueues(4);
    try (VirtualHosts hosts = VirtualHosts.create("packet-xdp", linkOptions)) {
      hosts.left().run("ethtool", "-L", "v0", "rx", "1", "tx", "1");
      try (PacketEngine xdpEngine = openEngine(hosts)) {
        assertEquals(List.of(0), xdpEngine.report().device().orElseThrow().queues());
        hosts.left().run("ethtool", "-L", "v0", "rx", "4", "tx", "4");
        List<Integer> allQueues = List.of(0, 1, 2, 3);

        Await.drive(
            () -> xdpEngine.report().toText(),
            () ->
                xdpEngine.report().backend() == Backend.AF_XDP
                    && xdpEngine.report().device().orElseThrow().queues().equals(allQueues),
            () -> {
              int _ = xdpEngine.doWork();
            });
      }
    }
  }

  @Test
  void engineGroupDividesQueues() {
    try (var hosts =
        VirtualHosts.create("packet-xdp", VirtualHosts.Options.standard().withQueues(4))) {
      Selection selection = Selection.automatic(Endpoint.parse("0.0.0.0:0")).withInterface("v0");
      List<PacketEngine> group =
          XdpLab.inNamespace(hosts.left(), () -> PacketEngines.openGroup(selection, 2));
      try {
        assertEquals(
            List.of(List.of(0, 1), List.of(2, 3)),
            group.stream().map(engine -> engine.report().device().orElseThrow().queues()).toList());
      } finally {
        group.forEach(PacketEngine::close);
      }
    }
  }

  @Test
  void jumboFramesKeepNativeMode() {
    assumeTrue(
        KernelVersion.read(HostFiles.here()).orElseThrow().isAtLeast(6, 3), "needs Linux 6.3");
    try (var lab =
        new XdpLab(
            VirtualHosts.Options.standard().withMtu(9000),
            options -> options,
            XdpLab.ENGINE_OPTIONS)) {
      PacketPort xdpPort = lab.openXdpPort("10.77.0.1", 0);
      lab.exchange(lab.openPeerPort("10.77.0.2", 0), "x".repeat(1228), xdpPort.localEndpoint());
      assertEquals("native, copy", lab.xdp().report().mode());
      assertEquals(0, XdpLab.socketCounters(xdpPort).received());
    }
  }

  @Test
  void countsFilteredDatagramsOnQueuesWithoutASocket() {
    try (var lab =
        new XdpLab(
            VirtualHosts.Options.standard().withQueues(4),
            options -> options,
            XdpLab.ENGINE_OPTIONS)) {
      PacketPort xdpPort = lab.openXdpPort("10.77.0.1", 0);
      // Make the XDP program drop every datagram that is not a Solana shred of version 1.
      assertTrue(xdpPort.requireShreds(1));
      // Only queue 0 has an AF_XDP socket. Each flow has its own source port, so the flows spread
      // over the four queues.
      for (int flow = 0; flow < 16; flow++) {
        XdpLab.send(lab.openPeerPort("10.77.0.2", 0), "short", xdpPort.localEndpoint());
      }
      lab.await(
          () -> xdpPort.counters().filteredTooShort() == 16,
          "all 16 datagrams are counted as too short");
      assertEquals(List.of(), lab.received());
    }
  }

  private static XdpLab labWithSixteenQueues() {
    return new XdpLab(
        VirtualHosts.Options.standard().withQueues(16),
        options -> options.withQueues(IntStream.range(0, 16).boxed().toList()),
        EngineOptions.DEFAULT.withFrames(1024, 64));
  }

  @Test
  void aBurstOverflowsToTheKernelSocketAndLaterPacketsDoNot() {
    try (XdpLab lab = labWithSixteenQueues()) {
      PacketPort xdpPort = lab.openXdpPort("10.77.0.1", 0);
      PacketPort peer = lab.openPeerPort("10.77.0.2", 0);
      lab.exchange(peer, "first", xdpPort.localEndpoint());
      for (int i = 0; i < 300; i++) {
        XdpLab.send(peer, "burst", xdpPort.localEndpoint());
        int _ = lab.peer().doWork();
      }
      lab.await(() -> xdpPort.counters().received() == 301, "the whole burst");
      long overflow = XdpLab.socketCounters(xdpPort).received();
      assertTrue(overflow > 200);
      for (int i = 0; i < 300; i++) {
        lab.exchange(peer, "later " + i, xdpPort.localEndpoint());
      }
      assertEquals(overflow, lab.xdp().report().kernelCounters().get("ring_overflow_passed"));
    }
  }

  @Test
  void anyQueueEndsAWaitAndGetsItsRetainedFramesBack() {
    try (XdpLab lab = labWithSixteenQueues()) {
      List<Long> frames = new ArrayList<>();
      PacketPort xdpPort =
          XdpLab.inNamespace(
              lab.hosts().left(),
              () ->
                  lab.xdp()
                      .open(
                          PortOptions.bind(XdpLab.endpoint("10.77.0.1", 0)),
                          (_, datagram) -> frames.add(datagram.retain())));
      for (int flow = 0; flow < 32; flow++) {
        PacketPort peer = lab.openPeerPort("10.77.0.2", 0);
        for (int i = 0; i < 100; i++) {
          XdpLab.send(peer, "retained", xdpPort.localEndpoint());
          int _ = lab.peer().doWork();
          Await.drive(
              () -> "a datagram",
              () -> !frames.isEmpty(),
              () -> {
                lab.xdp().await(Await.LONG_SLEEP_NS);
                int _ = lab.xdp().doWork();
              });
          lab.xdp().release(frames.removeFirst());
        }
      }
      assertEquals(0, XdpLab.socketCounters(xdpPort).received());
    }
  }

  @Test
  void genericModeNeedsARequestAndRestoresLro() {
    try (var hosts = VirtualHosts.create("packet-xdp")) {
      VirtualHosts.Host host = hosts.left();
      host.ip("link", "add", "name", "m0", "link", "v0", "up", "type", "macvlan");
      // LRO cannot take effect above veth, but the kernel remembers the request.
      host.run("sh", "-c", "ethtool -K m0 lro on || true");
      BooleanSupplier requestsLro =
          () ->
              host.run("ethtool", "-k", "m0").contains("large-receive-offload: off [requested on]");
      Selection automatic = Selection.automatic(Endpoint.parse("0.0.0.0:0")).withInterface("m0");
      Prospect.Closed predicted =
          assertInstanceOf(
              Prospect.Closed.class,
              XdpLab.inNamespace(host, () -> PacketEngines.availability(automatic)).getFirst());
      assertTrue(predicted.remedy().contains("Selection.withPreference(BackendPreference.AF_XDP)"));
      try (PacketEngine engine = XdpLab.inNamespace(host, () -> PacketEngines.open(automatic))) {
        assertEquals(predicted.outcome(), engine.report().attempts().getFirst().outcome());
        assertTrue(requestsLro.getAsBoolean());
      }
      for (Selection request :
          List.of(
              automatic.withPreference(BackendPreference.AF_XDP),
              automatic.withXdpMode(DeviceMode.GENERIC))) {
        try (PacketEngine engine = XdpLab.inNamespace(host, () -> PacketEngines.open(request))) {
          assertTrue(engine.report().notes().toString().contains("turns GRO off"));
          assertFalse(requestsLro.getAsBoolean());
        }
        assertTrue(requestsLro.getAsBoolean());
      }
    }
  }

  @Test
  void overflowThatAFirewallDropsIsCountedOnTheFirstPortOfADualStackPair() {
    try (XdpLab lab = labWithSixteenQueues()) {
      PacketPort xdpPort = lab.openXdpPort("0.0.0.0", 9000);
      PacketPort _ = lab.openXdpPort("::", 9000);
      PacketPort peer = lab.openPeerPort("10.77.0.2", 0);
      var target = lab.endpointOf("10.77.0.1", xdpPort);
      lab.exchange(peer, "first", target);
      lab.hosts()
          .left()
          .run(
              "nft",
              "add table ip t; add chain ip t c { type filter hook input priority 0; policy drop; }");
      for (int i = 0; i < 300; i++) {
        XdpLab.send(peer, "burst", target);
        int _ = lab.peer().doWork();
      }
      lab.await(
          () -> xdpPort.counters().received() + xdpPort.counters().totalDropped() == 301,
          "the counters reconcile");
      assertTrue(lab.xdp().report().notes().toString().contains("open the UDP port"));
    }
  }

  @Test
  void engineGroupBindsQueuesThatBecomeActive() {
    try (var hosts =
        VirtualHosts.create("packet-xdp", VirtualHosts.Options.standard().withQueues(12))) {
      hosts.right().run("ethtool", "-L", "v0", "tx", "2");
      hosts.left().run("ethtool", "-L", "v0", "rx", "2");
      Selection selection = Selection.automatic(Endpoint.parse("0.0.0.0:0")).withInterface("v0");
      List<PacketEngine> group =
          XdpLab.inNamespace(hosts.left(), () -> PacketEngines.openGroup(selection, 2));
      try {
        hosts.left().run("ethtool", "-L", "v0", "rx", "12");
        PacketEngine view = PacketEngines.groupView(group);
        Await.drive(
            () -> view.report().toText(),
            () ->
                view.report().backend() == Backend.AF_XDP
                    && view.report().device().orElseThrow().queues().size() == 12,
            () -> group.forEach(PacketEngine::doWork));
      } finally {
        group.forEach(PacketEngine::close);
      }
    }
  }
}
