package org.vexor.packet.xdp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.Subnet;
import org.vexor.packet.UdpPort;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.QueueChoice;
import org.vexor.packet.select.Selection;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Tests the datagrams, ports and engines that share an AF_XDP interface.
@RequiresRoot
final class XdpSharingTest {
  private static final String HOST = "10.77.0.1";
  private static final String PEER = "10.77.0.2";

  @ParameterizedTest
  @CsvSource({"NATIVE, 1500", "NATIVE, 9000", "GENERIC, 9000"})
  void carriesEverySizeInBothDirections(DeviceMode mode, int mtu) {
    var link = VirtualHosts.Options.standard().withMtu(mtu);
    try (var lab = new XdpLab(link, xdp -> xdp.withMode(mode), XdpLab.ENGINE_OPTIONS)) {
      PacketPort port = lab.openXdpPort(HOST, 0);
      PacketPort peer = lab.openPeerPort(PEER, 0);
      lab.warmUp(port, peer.localEndpoint());
      for (int size : new int[] {1472, 1473, 1750, 1751, 1984, 1985, 3600, 4033, 8972, 65_507}) {
        lab.exchange(port, "o".repeat(size), peer.localEndpoint());
        lab.exchange(peer, "i".repeat(size), port.localEndpoint());
      }
      assertTrue(port.counters().received() > XdpLab.socketCounters(port).received());
      assertEquals(0, port.counters().totalDropped());
    }
  }

  @Test
  void aJumboDatagramWhoseFirstBufferFitsAFrameArrives() {
    var link = VirtualHosts.Options.standard().withMtu(9000);
    try (var lab = new XdpLab(link, xdp -> xdp, XdpLab.ENGINE_OPTIONS.withMaxPayloadBytes(8972))) {
      PacketPort port = lab.openXdpPort(HOST, 0);
      lab.exchange(lab.openPeerPort(PEER, 0), "j".repeat(8972), port.localEndpoint());
    }
  }

  @Test
  void jumboDatagramsAreNoFaultOfAfXdp() {
    var link = VirtualHosts.Options.standard().withMtu(9000);
    try (var lab = new XdpLab(link, xdp -> xdp, XdpLab.ENGINE_OPTIONS)) {
      PacketPort port = lab.openXdpPort(HOST, 0);
      PacketPort peer = lab.openPeerPort(PEER, 0);
      for (int i = 0; i < 200; i++) {
        lab.exchange(peer, i + "j".repeat(8000), port.localEndpoint());
      }
      lab.await(
          () -> lab.xdp().report().toText().contains("the size of an AF_XDP frame"),
          "the report names the size as the cause");
    }
  }

  @Test
  void chargesTheFiltersDropsToThePortWithAnAllowlist() {
    try (var lab = new XdpLab(DeviceMode.NATIVE)) {
      PacketPort open = lab.openXdpPort(HOST, 0);
      var options =
          PortOptions.bind(XdpLab.endpoint(HOST, 0))
              .withSenders(List.of(Subnet.parse("10.77.0.9/32")));
      PacketPort restricted =
          XdpLab.inNamespace(lab.hosts().left(), () -> lab.xdp().open(options, (_, _) -> {}));
      XdpLab.send(lab.openPeerPort(PEER, 0), "refused", restricted.localEndpoint());
      lab.await(
          () -> restricted.counters().dropped(DropReason.RECEIVE_NOT_ALLOWED) == 1,
          "the port counts the drop");
      assertEquals(0, open.counters().totalDropped());
    }
  }

  @Test
  void anEngineWithoutPortsTakesNoDatagrams() {
    var link = VirtualHosts.Options.standard().withQueues(2);
    try (var lab = new XdpLab(link, xdp -> xdp, XdpLab.ENGINE_OPTIONS)) {
      PacketPort port = lab.openXdpPort(HOST, 0);
      Selection second = selection(0).withQueues(new QueueChoice.Only(List.of(1)));
      var idle =
          XdpLab.inNamespace(
              lab.hosts().left(),
              () -> PacketEngines.open(second.withPreference(BackendPreference.AF_XDP)));
      assertEquals(Backend.AF_XDP, lab.register(idle).report().backend());
      // Enough flows to reach both queues.
      IntStream.range(0, 32)
          .forEach(i -> lab.exchange(lab.openPeerPort(PEER, 0), "flow " + i, port.localEndpoint()));
      assertTrue(XdpLab.socketCounters(port).received() > 0);
      String cause = "port " + port.localEndpoint() + " is not open on the engines of the other";
      assertTrue(lab.xdp().report().toText().contains(cause));
      idle.close();
      assertFalse(lab.xdp().report().toText().contains(cause));
    }
  }

  @ParameterizedTest
  @CsvSource({"1", "2"})
  void aSecondPortTakesAFreeQueueOrSaysHowToShare(int queues) {
    var link = VirtualHosts.Options.standard().withQueues(queues);
    try (var hosts = VirtualHosts.create("packet-xdp", link);
        var first = open(hosts, selection(9001).withQueues(new QueueChoice.First(1)));
        var second = open(hosts, selection(9002))) {
      assertEquals(Backend.AF_XDP, first.report().backend());
      BackendReport report = second.report();
      String text = report.toText();
      assertEquals(queues == 2, report.backend() == Backend.AF_XDP, text);
      assertEquals(queues == 1, text.contains("PacketEngines.openGroup"), text);
      assertFalse(text.contains("stop") || text.contains("--"), text);
    }
  }

  private static Selection selection(int port) {
    return Selection.automatic(Endpoint.parse(HOST + ":" + port));
  }

  private static UdpPort open(VirtualHosts hosts, Selection selection) {
    return XdpLab.inNamespace(hosts.left(), () -> UdpPort.open(selection, (_, _) -> {}));
  }
}
