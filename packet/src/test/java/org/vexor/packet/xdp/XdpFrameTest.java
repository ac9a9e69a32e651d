package org.vexor.packet.xdp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.linux.Syscall;
import org.vexor.packet.Datagram;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.testkit.Allocations;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Checks that the frames of the AF_XDP packet memory (UMEM) never leak, under exhaustion or
/// faults, that they can carry large payloads, and that the packet path does not allocate.
///
/// The fixture joins two virtual hosts by a veth pair. The left host runs the AF_XDP engine, and
/// the right host is its peer. `cut()` deletes the pair, and `join()` recreates it.
@RequiresRoot
final class XdpFrameTest {
  /// The parameter is the fill ring size: a few entries, half of the 256 receive frames, or all of
  /// them.
  @ParameterizedTest
  @ValueSource(ints = {8, 128, 256})
  void countsDropsOnFrameExhaustionAndKeepsReceiving(int fillEntries) {
    try (XdpLab lab =
        new XdpLab(
            VirtualHosts.Options.standard(),
            options -> options.withMode(DeviceMode.NATIVE).withRings(8, fillEntries, 64),
            XdpLab.ENGINE_OPTIONS)) {
      PacketPort xdpPort = lab.openXdpPort("0.0.0.0", 0);
      PacketPort peerPort = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      Endpoint to = lab.endpointOf(lab.hosts().left().ipv4(), xdpPort);
      lab.exchange(peerPort, "first", to);
      for (int i = 0; i < 300; i++) {
        XdpLab.send(peerPort, "burst", to);
        assertEquals(1, peerPort.flush());
      }
      lab.await(
          () -> receivedOrDropped(lab) == 301,
          "all 301 datagrams are received or counted as dropped");
      assertTrue(lab.xdp().counters().received() >= 8);
      assertTrue(lab.xdp().counters().received() < 301, "some datagrams must have been dropped");
      assertEquals(
          lab.xdp().counters().dropped(DropReason.RECEIVE_NO_FRAME),
          lab.xdp().report().kernelCounters().get("rx_fill_ring_empty_descs"));
      for (int i = 0; i < 3 * XdpLab.ENGINE_OPTIONS.receiveFrames(); i++) {
        lab.exchange(peerPort, "after " + i, to);
      }
    }
  }

  private static long receivedOrDropped(XdpLab lab) {
    return lab.xdp().counters().received()
        + lab.xdp().counters().dropped(DropReason.RECEIVE_NO_FRAME)
        + lab.xdp().counters().dropped(DropReason.RECEIVE_BUFFER_FULL);
  }

  @Test
  void closeReclaimsAllFramesExceptRetainedOnes() {
    XdpLab lab = new XdpLab(DeviceMode.NATIVE);
    List<Long> retainedFrames = new ArrayList<>();
    try (lab) {
      PacketPort peerPort = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      PacketPort xdpPort =
          XdpLab.inNamespace(
              lab.hosts().left(),
              () ->
                  lab.xdp()
                      .open(
                          PortOptions.bind(XdpLab.endpoint("0.0.0.0", 0)),
                          (_, datagram) -> {
                            if (retainedFrames.size() < 5) {
                              retainedFrames.add(datagram.retain());
                            }
                          }));
      Endpoint to = lab.endpointOf(lab.hosts().left().ipv4(), xdpPort);
      for (int i = 0; i < 20; i++) {
        XdpLab.send(peerPort, "keep", to);
        XdpLab.send(xdpPort, "queued", peerPort.localEndpoint());
      }
      lab.await(
          () -> xdpPort.counters().received() == 20 && xdpPort.queued() == 0,
          "20 datagrams are received and the send queue is empty");
      XdpLab.send(xdpPort, "queued at close", peerPort.localEndpoint());
      assertNotEquals(PacketPort.FULL, xdpPort.reserve(10));
      assertNotEquals(0, lab.xdp().memory().outstanding());
    }
    assertEquals(0, lab.xdp().memory().outstanding());
    assertEquals(5, lab.xdp().memory().receive().retained());
    retainedFrames.forEach(lab.xdp()::release);
    assertEquals(0, lab.xdp().memory().outstanding());
    assertEquals(0, lab.xdp().memory().receive().retained());
  }

  @Test
  void retainedAndReservedFramesSurviveDeviceLoss() {
    XdpLab lab = new XdpLab(DeviceMode.NATIVE);
    try (lab) {
      // The handle, payload offset and payload length of the one retained frame.
      var retainedFrame = new long[] {Datagram.NOT_RETAINED, 0, 0};
      PacketPort peerPort = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      PacketPort xdpPort =
          XdpLab.inNamespace(
              lab.hosts().left(),
              () ->
                  lab.xdp()
                      .open(
                          PortOptions.bind(XdpLab.endpoint("0.0.0.0", 0)),
                          (_, datagram) -> {
                            if (retainedFrame[0] == Datagram.NOT_RETAINED) {
                              retainedFrame[0] = datagram.retain();
                              retainedFrame[1] = datagram.offset();
                              retainedFrame[2] = datagram.length();
                            }
                          }));
      MemorySegment segment = xdpPort.sendSegment();
      XdpLab.send(peerPort, "keep me", lab.endpointOf(lab.hosts().left().ipv4(), xdpPort));
      lab.await(() -> retainedFrame[0] != Datagram.NOT_RETAINED, "a frame is retained");
      long offset = xdpPort.reserve(20);
      lab.hosts().cut();
      lab.await(
          () -> !lab.xdp().report().toText().startsWith("AF_XDP"),
          "AF_XDP is inactive after the interface is removed");
      lab.hosts().join();
      lab.await(
          () -> lab.xdp().report().toText().startsWith("AF_XDP"),
          "AF_XDP is active after the interface is recreated");
      assertEquals(segment.address(), xdpPort.sendSegment().address());
      segment.setString(offset, "across");
      xdpPort.commit(
          6,
          peerPort.localEndpoint().high(),
          peerPort.localEndpoint().low(),
          peerPort.localEndpoint().port());
      lab.await(
          () -> lab.received().contains("across"),
          "the datagram in the reserved frame is received");
      byte[] bytes =
          segment.asSlice(retainedFrame[1], retainedFrame[2]).toArray(ValueLayout.JAVA_BYTE);
      assertEquals("keep me", new String(bytes, java.nio.charset.StandardCharsets.US_ASCII));
      lab.xdp().release(retainedFrame[0]);
    }
    assertEquals(0, lab.xdp().memory().outstanding());
  }

  @Test
  void largeFramesCarryLargePayloadsThroughXdp() {
    EngineOptions largePayloadOptions =
        EngineOptions.DEFAULT.withFrames(256, 64).withMaxPayloadBytes(3500);
    try (XdpLab lab =
        new XdpLab(
            VirtualHosts.Options.standard().withMtu(9000),
            options -> options.withMode(DeviceMode.GENERIC),
            largePayloadOptions)) {
      PacketPort xdpPort = lab.openXdpPort("0.0.0.0", 0);
      PacketPort peerPort = lab.openPeerPort(lab.hosts().right().ipv4(), 0);
      Endpoint to = lab.endpointOf(lab.hosts().left().ipv4(), xdpPort);
      lab.warmUp(xdpPort, peerPort.localEndpoint());
      long sentViaSocket = XdpLab.socketCounters(xdpPort).sent();
      lab.exchange(xdpPort, "l".repeat(3500), peerPort.localEndpoint());
      lab.exchange(peerPort, "m".repeat(3500), to);
      assertEquals(sentViaSocket, XdpLab.socketCounters(xdpPort).sent());
      assertEquals(0, XdpLab.socketCounters(xdpPort).received());
      // The XDP program passes a packet that exceeds the frame size to the kernel socket, where it
      // also exceeds the maximum payload size and is counted as truncated.
      try (BatchEngine jumboEngine =
          lab.register(
              XdpLab.inNamespace(
                  lab.hosts().right(),
                  () -> new BatchEngine(largePayloadOptions.withMaxPayloadBytes(8900))))) {
        PacketPort sender =
            XdpLab.inNamespace(
                lab.hosts().right(), () -> lab.open(jumboEngine, lab.hosts().right().ipv4(), 0));
        XdpLab.send(sender, "n".repeat(8000), to);
        lab.await(
            () -> xdpPort.counters().dropped(DropReason.RECEIVE_TRUNCATED) == 1,
            "the oversized datagram is counted as truncated");
      }
    }
  }

  @Test
  void allocatesNothingPerDatagram() {
    try (XdpLab lab = new XdpLab(DeviceMode.NATIVE)) {
      var receivedBytes = new long[1];
      PacketPort xdpPort =
          XdpLab.inNamespace(
              lab.hosts().left(),
              () ->
                  lab.xdp()
                      .open(
                          PortOptions.bind(XdpLab.endpoint("0.0.0.0", 0)),
                          (_, datagram) -> receivedBytes[0] += datagram.length()));
      PacketPort peerPort =
          XdpLab.inNamespace(
              lab.hosts().right(),
              () ->
                  lab.peer()
                      .open(
                          PortOptions.bind(XdpLab.endpoint(lab.hosts().right().ipv4(), 0)),
                          (_, datagram) -> receivedBytes[0] += datagram.length()));
      Endpoint to = lab.endpointOf(lab.hosts().left().ipv4(), xdpPort);
      Runnable bursts =
          () -> {
            for (int burst = 0; burst < 500; burst++) {
              sendBurst(lab, xdpPort, peerPort.localEndpoint());
              sendBurst(lab, peerPort, to);
            }
          };
      // The limit allows a fixed 5,000 bytes, plus the bytes that the JDK allocates for ten system
      // calls in each of the 1,000 bursts.
      Allocations.assertAtMost(
          () -> 5_000 + 10 * 1_000 * Allocations.perSystemCall(Syscall.GETPID::call),
          () -> Allocations.of(bursts));
    }
  }

  private static void sendBurst(XdpLab lab, PacketPort from, Endpoint to) {
    for (int i = 0; i < 32; i++) {
      long offset = from.reserve(100);
      if (offset >= 0) {
        from.commit(100, to.high(), to.low(), to.port());
      }
    }
    while (from.queued() > 0 || lab.xdp().doWork() + lab.peer().doWork() > 0) {
      int _ = lab.xdp().doWork() + lab.peer().doWork();
    }
  }
}
