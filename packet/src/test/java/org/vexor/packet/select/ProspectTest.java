package org.vexor.packet.select;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.linux.bpf.XdpLink;
import org.vexor.linux.bpf.XdpMode;
import org.vexor.linux.netlink.NetdevQueues;
import org.vexor.linux.xdp.BindMode;
import org.vexor.linux.xdp.XdpSocket;
import org.vexor.linux.xdp.XdpSocketOptions;
import org.vexor.linux.xdp.program.XdpFilter;
import org.vexor.packet.Backend;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.probe.DeviceProbe;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Checks that the backend which [PacketEngines#availability] predicts is the one that
/// [PacketEngines#open] then opens. Each test whose name starts with `agreeOn` checks this in one
/// situation.
///
/// The tests run in the left of two network namespaces, which are connected by the veth pair `v0`.
/// The pair has one queue, queue 0.
@RequiresRoot
final class ProspectTest {
  private static final Selection V0_SELECTION =
      Selection.automatic(Endpoint.parse("0.0.0.0:0")).withInterface("v0");
  private static final VirtualHosts.Options LINK_OPTIONS = VirtualHosts.Options.standard();

  private static void assertPredictedAndOpened(Backend backend, Selection selection) {
    Backend predicted =
        PacketEngines.availability(selection).stream()
            .filter(Prospect.Open.class::isInstance)
            .findFirst()
            .orElseThrow()
            .backend();
    try (PacketEngine engine = PacketEngines.open(selection)) {
      assertEquals(List.of(backend, backend), List.of(predicted, engine.report().backend()));
    }
  }

  private static void runOnLeftHost(VirtualHosts.Options options, Check check) {
    try (VirtualHosts hosts = VirtualHosts.create("prospect", options);
        var _ = NetworkNamespace.enter(hosts.left().path())) {
      check.run(hosts.left());
    }
  }

  private interface Check {
    void run(VirtualHosts.Host host);
  }

  @Test
  void agreeOnUnusedInterface() {
    runOnLeftHost(
        LINK_OPTIONS,
        host -> {
          assertPredictedAndOpened(Backend.AF_XDP, V0_SELECTION);
          assertPredictedAndOpened(Backend.AF_XDP, V0_SELECTION.withXdpMode(DeviceMode.GENERIC));
          // AF_XDP is unavailable in these cases: veth has no zero-copy mode, and neither queue 1
          // nor the interface v7 exists.
          assertPredictedAndOpened(
              Backend.IO_URING, V0_SELECTION.withXdpMode(DeviceMode.ZERO_COPY));
          assertPredictedAndOpened(
              Backend.IO_URING, V0_SELECTION.withQueues(QueueChoice.parse("1-1")));
          assertPredictedAndOpened(Backend.IO_URING, V0_SELECTION.withInterface("v7"));
        });
  }

  @Test
  void agreeOnAnInterfaceThatIsDown() {
    runOnLeftHost(
        LINK_OPTIONS,
        host -> {
          host.ip("link", "set", "v0", "down");
          assertPredictedAndOpened(Backend.IO_URING, V0_SELECTION);
        });
  }

  @Test
  void agreeOnAnInterfaceWithoutCarrier() {
    try (VirtualHosts hosts = VirtualHosts.create("prospect", LINK_OPTIONS);
        var _ = NetworkNamespace.enter(hosts.left().path())) {
      hosts.right().ip("link", "set", "v0", "down");
      assertPredictedAndOpened(Backend.IO_URING, V0_SELECTION);
    }
  }

  @Test
  void agreeOnNativeModeWithJumboFrames() {
    runOnLeftHost(
        LINK_OPTIONS.withMtu(9000),
        host -> {
          assertPredictedAndOpened(Backend.AF_XDP, V0_SELECTION);
          assertPredictedAndOpened(Backend.AF_XDP, V0_SELECTION.withXdpMode(DeviceMode.NATIVE));
        });
    runOnLeftHost(
        // The largest MTU for single-buffer native XDP. The next case exceeds it by one byte.
        LINK_OPTIONS.withMtu(DeviceProbe.NATIVE_MTU),
        host ->
            assertPredictedAndOpened(Backend.AF_XDP, V0_SELECTION.withXdpMode(DeviceMode.NATIVE)));
    runOnLeftHost(
        LINK_OPTIONS.withMtu(DeviceProbe.NATIVE_MTU + 1),
        host ->
            assertPredictedAndOpened(Backend.AF_XDP, V0_SELECTION.withXdpMode(DeviceMode.NATIVE)));
  }

  @Test
  void agreeOnInterfaceWithForeignProgram() {
    for (XdpMode mode : List.of(XdpMode.NATIVE, XdpMode.GENERIC)) {
      runOnLeftHost(
          LINK_OPTIONS,
          host -> {
            // The filter simulates another process's XDP program. Its arguments are one queue, a
            // maximum frame size of 1792 bytes, and no multi-buffer support.
            try (XdpFilter foreignFilter = XdpFilter.load(1, 1792, false);
                XdpLink _ = foreignFilter.attach(host.interfaceIndex(), mode)) {
              assertPredictedAndOpened(Backend.IO_URING, V0_SELECTION);
            }
          });
    }
  }

  @Test
  void agreeOnQueueBoundByAnotherSocket() {
    runOnLeftHost(
        LINK_OPTIONS,
        host -> {
          try (XdpSocket otherSocket = XdpSocket.open(XdpSocketOptions.symmetric(64))) {
            otherSocket.bind(host.interfaceIndex(), 0, BindMode.COPY);
            assumeFalse(
                NetdevQueues.withAfXdp(host.interfaceIndex()).isEmpty(),
                "this kernel does not report AF_XDP sockets");
            assertPredictedAndOpened(Backend.IO_URING, V0_SELECTION);
          }
        });
  }
}
