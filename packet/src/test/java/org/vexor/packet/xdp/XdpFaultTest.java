package org.vexor.packet.xdp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.linux.bpf.AttachedXdp;
import org.vexor.linux.bpf.XdpMode;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketPort;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;
import org.vexor.testkit.net.VirtualHosts.Host;

/// Tests runtime failures of AF_XDP: ports stay open, traffic falls back to kernel sockets, the
/// report shows the state, and AF_XDP recovers automatically.
///
/// The fixture connects two virtual hosts by a veth pair, named `v0` at both ends. The left host
/// runs the AF_XDP engine, and the right host is its peer. [VirtualHosts#cut] deletes the pair, and
/// [VirtualHosts#join] recreates it.
@RequiresRoot
final class XdpFaultTest {
  @Test
  void recoversAfterLinkFlap() {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE)) {
      PacketPort xdpPort = lab.openXdpPort("0.0.0.0", 0);
      PacketPort peerPort = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      Endpoint xdpAddress =
          XdpLab.endpoint(lab.hosts().left().ipv4(), xdpPort.localEndpoint().port());
      lab.exchange(xdpPort, "before", peerPort.localEndpoint());
      for (Host linkEnd : new Host[] {lab.hosts().left(), lab.hosts().right()}) {
        linkEnd.ip("link", "set", "v0", "down");
        lab.await(() -> !isXdpActive(lab), "fallback after link down in " + linkEnd.namespace());
        BackendReport report = lab.xdp().report();
        assertEquals(Backend.UDP, report.backend());
        String outcome = report.attempts().getFirst().outcome();
        assertTrue(outcome.contains("v0"), outcome);
        assertFalse(report.attempts().getFirst().remedy().isEmpty());
        linkEnd.ip("link", "set", "v0", "up");
        lab.await(() -> isXdpActive(lab), "AF_XDP active after link up in " + linkEnd.namespace());
        lab.exchange(xdpPort, "outbound " + linkEnd.namespace(), peerPort.localEndpoint());
        lab.exchange(peerPort, "inbound " + linkEnd.namespace(), xdpAddress);
      }
    }
  }

  @Test
  void recoversAfterDeviceIsRecreated() {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE)) {
      PacketPort xdpPort = lab.openXdpPort("0.0.0.0", 0);
      PacketPort peerPort = lab.openPeerPort("0.0.0.0", 0);
      Endpoint peerAddress =
          XdpLab.endpoint(lab.hosts().right().ipv4(), peerPort.localEndpoint().port());
      Endpoint xdpAddress =
          XdpLab.endpoint(lab.hosts().left().ipv4(), xdpPort.localEndpoint().port());
      lab.exchange(xdpPort, "before", peerAddress);
      lab.exchange(peerPort, "reply", xdpAddress);
      lab.hosts().cut();
      lab.await(() -> !isXdpActive(lab), "AF_XDP is inactive after the interface is removed");
      assertEquals("interface v0 was removed", lab.xdp().report().attempts().getFirst().outcome());
      lab.hosts().join();
      lab.await(() -> isXdpActive(lab), "AF_XDP is active after the interface is recreated");
      assertTrue(xdpPort.isOpen());
      lab.exchange(xdpPort, "outbound", peerAddress);
      lab.exchange(peerPort, "inbound", xdpAddress);
      long receivedViaSocket = lab.socketEngine().counters().received();
      lab.exchange(peerPort, "via AF_XDP", xdpAddress);
      assertEquals(receivedViaSocket, lab.socketEngine().counters().received());
    }
  }

  @Test
  void reattachesDetachedProgram() {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE)) {
      PacketPort xdpPort = lab.openXdpPort("0.0.0.0", 0);
      PacketPort peerPort = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      Endpoint xdpAddress =
          XdpLab.endpoint(lab.hosts().left().ipv4(), xdpPort.localEndpoint().port());
      lab.exchange(xdpPort, "before", peerPort.localEndpoint());
      ForeignProgram.detachAny(lab.hosts().left());
      long receivedViaSocket = lab.socketEngine().counters().received();
      lab.exchange(peerPort, "via kernel socket", xdpAddress);
      assertEquals(receivedViaSocket + 1, lab.socketEngine().counters().received());
      lab.await(
          () -> {
            int _ = lab.socketEngine().doWork();
            long before = lab.socketEngine().counters().received();
            lab.exchange(peerPort, "again " + System.nanoTime(), xdpAddress);
            return lab.socketEngine().counters().received() == before;
          },
          "datagrams arrive through AF_XDP again");
      lab.await(() -> isXdpActive(lab), "the report shows AF_XDP as active");
    }
  }

  @Test
  void activatesWhenInitiallyDownLinkComesUp() {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE, host -> host.ip("link", "set", "v0", "down"))) {
      BackendReport.Attempt failedAttempt = lab.xdp().report().attempts().getFirst();
      assertEquals("interface v0 is down", failedAttempt.outcome());
      assertEquals("ip link set dev v0 up", failedAttempt.remedy());
      lab.hosts().left().ip("link", "set", "v0", "up");
      lab.await(() -> isXdpActive(lab), "AF_XDP is active after the link comes up");
    }
  }

  @Test
  void doesNotReplaceForeignProgram() {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE)) {
      PacketPort xdpPort = lab.openXdpPort("0.0.0.0", 0);
      PacketPort peerPort = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      lab.exchange(xdpPort, "before", peerPort.localEndpoint());
      ForeignProgram.detachAny(lab.hosts().left());
      try (ForeignProgram foreign = ForeignProgram.attach(lab.hosts().left(), XdpMode.NATIVE)) {
        lab.await(() -> !isXdpActive(lab), "AF_XDP is inactive after the program is detached");
        lab.await(
            () ->
                lab.xdp()
                    .report()
                    .attempts()
                    .getFirst()
                    .outcome()
                    .contains("program id " + foreign.id()),
            "the report names the foreign program");
        lab.exchange(xdpPort, "outbound via socket", peerPort.localEndpoint());
        lab.exchange(peerPort, "inbound", lab.endpointOf(lab.hosts().left().ipv4(), xdpPort));
      }
      lab.await(() -> isXdpActive(lab), "AF_XDP is active after the foreign program is detached");
    }
  }

  @Test
  void detachesAfterConfirmationTimeoutUntilConfirmed() {
    try (XdpLab lab =
        new XdpLab(
            VirtualHosts.Options.standard(),
            options -> options.withMode(DeviceMode.NATIVE).withConfirmation(1),
            XdpLab.ENGINE_OPTIONS)) {
      PacketPort xdpPort = lab.openXdpPort("0.0.0.0", 0);
      PacketPort peerPort = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      Endpoint xdpAddress = lab.endpointOf(lab.hosts().left().ipv4(), xdpPort);
      lab.exchange(peerPort, "before", xdpAddress);
      assertEquals(0, lab.socketEngine().counters().received());
      lab.await(() -> !isXdpActive(lab), "AF_XDP is inactive after the confirmation timeout");
      BackendReport.Attempt attempt = lab.xdp().report().attempts().getFirst();
      assertTrue(attempt.outcome().contains("not confirmed within 1 s"), attempt.outcome());
      assertTrue(attempt.remedy().contains("call PacketEngines.confirm"), attempt.remedy());
      int index = lab.hosts().left().interfaceIndex();
      assertTrue(XdpLab.inNamespace(lab.hosts().left(), () -> AttachedXdp.query(index)).isEmpty());
      lab.exchange(peerPort, "during fallback", xdpAddress);
      lab.xdp().confirm();
      lab.await(() -> isXdpActive(lab), "AF_XDP is active after the confirmation");
      lab.exchange(peerPort, "after", xdpAddress);
      assertEquals(1, lab.socketEngine().counters().received());
    }
  }

  @Test
  void recoversWhenXdpSocketReceivesNothing() {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE)) {
      PacketPort xdpPort = lab.openXdpPort("0.0.0.0", 0);
      PacketPort peerPort = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      Endpoint xdpAddress = lab.endpointOf(lab.hosts().left().ipv4(), xdpPort);
      lab.exchange(peerPort, "before", xdpAddress);
      ForeignProgram.removeSocketFromMap(lab.hosts().left());
      lab.await(
          () -> {
            XdpLab.send(peerPort, "via kernel socket", xdpAddress);
            lab.exchange(peerPort, "probe " + System.nanoTime(), xdpAddress);
            long receivedViaXdp =
                xdpPort.counters().received() - XdpLab.socketCounters(xdpPort).received();
            // The datagram "before" already arrived through AF_XDP, so wait for a second one.
            return receivedViaXdp > 1;
          },
          "datagrams arrive through AF_XDP again");
      assertTrue(XdpLab.socketCounters(xdpPort).received() > 0);
      assertEquals(
          xdpPort.counters().received(),
          lab.received().size(),
          "each counted datagram must be delivered exactly once");
    }
  }

  @Test
  void idleEngineDoesNotBlockRecoveryOfOthers() {
    try (XdpLab lab =
        new XdpLab(
            VirtualHosts.Options.standard().withQueues(2),
            options -> options.withMode(DeviceMode.NATIVE),
            XdpLab.ENGINE_OPTIONS)) {
      XdpOptions secondQueueOptions =
          XdpLab.smallRingOptions().withMode(DeviceMode.NATIVE).withQueues(List.of(1));
      // This second engine is idle: nothing polls it until it is passed to lab.register below.
      XdpEngine idleEngine =
          XdpLab.inNamespace(
              lab.hosts().left(),
              () ->
                  XdpEngine.open(
                      secondQueueOptions,
                      new BatchEngine(XdpLab.ENGINE_OPTIONS),
                      XdpLab.ENGINE_OPTIONS));
      PacketPort xdpPort = lab.openXdpPort("0.0.0.0", 0);
      PacketPort peerPort = lab.openPeerPort("0.0.0.0", 0);
      lab.hosts().cut();
      lab.await(() -> !isXdpActive(lab), "AF_XDP is inactive after the interface is removed");
      lab.hosts().join();
      lab.await(() -> isXdpActive(lab), "AF_XDP is active after the interface is recreated");
      lab.exchange(xdpPort, "outbound", lab.endpointOf(lab.hosts().right().ipv4(), peerPort));
      lab.exchange(peerPort, "inbound", lab.endpointOf(lab.hosts().left().ipv4(), xdpPort));
      XdpEngine resumedEngine = lab.register(idleEngine);
      PacketPort resumedPort =
          XdpLab.inNamespace(lab.hosts().left(), () -> lab.open(resumedEngine, "0.0.0.0", 0));
      lab.await(
          () -> {
            // Use a new source port each time, so that some flows hash to the second queue.
            PacketPort flowPort = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
            lab.exchange(
                flowPort,
                "flow " + flowPort.localEndpoint(),
                lab.endpointOf(lab.hosts().left().ipv4(), resumedPort));
            return resumedPort.counters().received()
                > XdpLab.socketCounters(resumedPort).received();
          },
          "the resumed engine receives through AF_XDP");
    }
  }

  private static boolean isXdpActive(XdpLab lab) {
    return lab.xdp().report().backend() == Backend.AF_XDP;
  }
}
