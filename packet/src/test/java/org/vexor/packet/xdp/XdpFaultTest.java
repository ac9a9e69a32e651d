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
@RequiresRoot
final class XdpFaultTest {
  @Test
  void recoversAfterLinkFlap() {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE)) {
      PacketPort near = lab.openXdpPort("0.0.0.0", 0);
      PacketPort far = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      Endpoint nearAddress =
          XdpLab.endpoint(lab.hosts().left().ipv4(), near.localEndpoint().port());
      lab.exchange(near, "before", far.localEndpoint());
      for (Host end : new Host[] {lab.hosts().left(), lab.hosts().right()}) {
        end.ip("link", "set", "v0", "down");
        lab.await(() -> !isXdpActive(lab), "down at " + end.namespace());
        BackendReport report = lab.xdp().report();
        assertEquals(Backend.UDP, report.backend());
        String outcome = report.attempts().getFirst().outcome();
        assertTrue(outcome.contains("v0"), outcome);
        assertFalse(report.attempts().getFirst().remedy().isEmpty());
        end.ip("link", "set", "v0", "up");
        lab.await(() -> isXdpActive(lab), "up at " + end.namespace());
        lab.exchange(near, "forth " + end.namespace(), far.localEndpoint());
        lab.exchange(far, "back " + end.namespace(), nearAddress);
      }
    }
  }

  @Test
  void recoversAfterDeviceIsRecreated() {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE)) {
      PacketPort near = lab.openXdpPort("0.0.0.0", 0);
      PacketPort far = lab.openPeerPort("0.0.0.0", 0);
      Endpoint farAddress = XdpLab.endpoint(lab.hosts().right().ipv4(), far.localEndpoint().port());
      Endpoint nearAddress =
          XdpLab.endpoint(lab.hosts().left().ipv4(), near.localEndpoint().port());
      lab.exchange(near, "before", farAddress);
      lab.exchange(far, "answer", nearAddress);
      lab.hosts().cut();
      lab.await(() -> !isXdpActive(lab), "the device is gone");
      assertEquals("interface v0 was removed", lab.xdp().report().attempts().getFirst().outcome());
      lab.hosts().join();
      lab.await(() -> isXdpActive(lab), "the device is back");
      assertTrue(near.isOpen());
      lab.exchange(near, "forth", farAddress);
      lab.exchange(far, "back", nearAddress);
      long byKernel = lab.socketEngine().counters().received();
      lab.exchange(far, "by the rings", nearAddress);
      assertEquals(byKernel, lab.socketEngine().counters().received());
    }
  }

  @Test
  void reattachesDetachedProgram() {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE)) {
      PacketPort near = lab.openXdpPort("0.0.0.0", 0);
      PacketPort far = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      Endpoint nearAddress =
          XdpLab.endpoint(lab.hosts().left().ipv4(), near.localEndpoint().port());
      lab.exchange(near, "before", far.localEndpoint());
      ForeignProgram.detachAny(lab.hosts().left());
      long byKernel = lab.socketEngine().counters().received();
      lab.exchange(far, "by the kernel", nearAddress);
      assertEquals(byKernel + 1, lab.socketEngine().counters().received());
      lab.await(
          () -> {
            int _ = lab.socketEngine().doWork();
            long before = lab.socketEngine().counters().received();
            lab.exchange(far, "again " + System.nanoTime(), nearAddress);
            return lab.socketEngine().counters().received() == before;
          },
          "the program is back");
      lab.await(() -> isXdpActive(lab), "that is told");
    }
  }

  @Test
  void activatesWhenInitiallyDownLinkComesUp() {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE, host -> host.ip("link", "set", "v0", "down"))) {
      BackendReport.Attempt waiting = lab.xdp().report().attempts().getFirst();
      assertEquals("interface v0 is down", waiting.outcome());
      assertEquals("ip link set dev v0 up", waiting.remedy());
      lab.hosts().left().ip("link", "set", "v0", "up");
      lab.await(() -> isXdpActive(lab), "it is up");
    }
  }

  @Test
  void doesNotReplaceForeignProgram() {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE)) {
      PacketPort near = lab.openXdpPort("0.0.0.0", 0);
      PacketPort far = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      lab.exchange(near, "before", far.localEndpoint());
      ForeignProgram.detachAny(lab.hosts().left());
      try (ForeignProgram foreign = ForeignProgram.attach(lab.hosts().left(), XdpMode.NATIVE)) {
        lab.await(() -> !isXdpActive(lab), "the loss is noticed");
        lab.await(
            () ->
                lab.xdp()
                    .report()
                    .attempts()
                    .getFirst()
                    .outcome()
                    .contains("program id " + foreign.id()),
            "shows its owner");
        lab.exchange(near, "forth by sockets", far.localEndpoint());
        lab.exchange(far, "back", lab.endpointOf(lab.hosts().left().ipv4(), near));
      }
      lab.await(() -> isXdpActive(lab), "it is gone");
    }
  }

  @Test
  void detachesAfterConfirmationTimeoutUntilConfirmed() {
    try (XdpLab lab =
        new XdpLab(
            VirtualHosts.Options.standard(),
            options -> options.withMode(DeviceMode.NATIVE).withConfirmation(1),
            XdpLab.FRAMES)) {
      PacketPort near = lab.openXdpPort("0.0.0.0", 0);
      PacketPort far = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      Endpoint to = lab.endpointOf(lab.hosts().left().ipv4(), near);
      lab.exchange(far, "before", to);
      assertEquals(0, lab.socketEngine().counters().received());
      lab.await(() -> !isXdpActive(lab), "nobody confirms");
      BackendReport.Attempt attempt = lab.xdp().report().attempts().getFirst();
      assertTrue(attempt.outcome().contains("not confirmed within 1 s"), attempt.outcome());
      int index = lab.hosts().left().interfaceIndex();
      assertTrue(XdpLab.in(lab.hosts().left(), () -> AttachedXdp.query(index)).isEmpty());
      lab.exchange(far, "meanwhile", to);
      lab.xdp().confirm();
      lab.await(() -> isXdpActive(lab), "confirmed");
      lab.exchange(far, "after", to);
      assertEquals(1, lab.socketEngine().counters().received());
    }
  }

  @Test
  void rebuildsWhenSocketReceivesNothing() {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE)) {
      PacketPort near = lab.openXdpPort("0.0.0.0", 0);
      PacketPort far = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      Endpoint to = lab.endpointOf(lab.hosts().left().ipv4(), near);
      lab.exchange(far, "before", to);
      ForeignProgram.removeSocketFromMap(lab.hosts().left());
      lab.await(
          () -> {
            XdpLab.send(far, "by the kernel", to);
            lab.exchange(far, "look " + System.nanoTime(), to);
            long rings = near.counters().received() - XdpLab.socketCounters(near).received();
            return rings > 1;
          },
          "the rings get some again");
      assertTrue(XdpLab.socketCounters(near).received() > 0);
      assertEquals(
          near.counters().received(), lab.received().size(), "none is lost, none comes twice");
    }
  }

  @Test
  void idleEngineDoesNotBlockRecoveryOfOthers() {
    try (XdpLab lab =
        new XdpLab(
            VirtualHosts.Options.standard().withQueues(2),
            options -> options.withMode(DeviceMode.NATIVE),
            XdpLab.FRAMES)) {
      XdpOptions other = XdpLab.rings().withMode(DeviceMode.NATIVE).withQueues(List.of(1));
      XdpEngine sleeping =
          XdpLab.in(
              lab.hosts().left(),
              () -> XdpEngine.open(other, new BatchEngine(XdpLab.FRAMES), XdpLab.FRAMES));
      PacketPort near = lab.openXdpPort("0.0.0.0", 0);
      PacketPort far = lab.openPeerPort("0.0.0.0", 0);
      lab.hosts().cut();
      lab.await(() -> !isXdpActive(lab), "the device is gone");
      lab.hosts().join();
      lab.await(() -> isXdpActive(lab), "the device is back");
      lab.exchange(near, "forth", lab.endpointOf(lab.hosts().right().ipv4(), far));
      lab.exchange(far, "back", lab.endpointOf(lab.hosts().left().ipv4(), near));
      XdpEngine woken = lab.register(sleeping);
      PacketPort second = XdpLab.in(lab.hosts().left(), () -> lab.open(woken, "0.0.0.0", 0));
      lab.await(
          () -> {
            // Use many source ports, so that RSS sends some flows to the second queue.
            PacketPort flow = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
            lab.exchange(
                flow,
                "flow " + flow.localEndpoint(),
                lab.endpointOf(lab.hosts().left().ipv4(), second));
            return second.counters().received() > XdpLab.socketCounters(second).received();
          },
          "its queue is back as well");
    }
  }

  private static boolean isXdpActive(XdpLab lab) {
    return lab.xdp().report().backend() == Backend.AF_XDP;
  }
}
