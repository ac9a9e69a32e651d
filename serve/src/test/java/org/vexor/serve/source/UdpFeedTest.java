package org.vexor.serve.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;
import org.vexor.turbine.source.ShredSource;

final class UdpFeedTest {

  @Test
  void isDegradedForAMinuteAfterTheKernelDropsDatagrams() throws Exception {
    var nowNs = new AtomicLong();
    var feed =
        new UdpFeed(
            PacketEngines.local(EngineOptions.DEFAULT),
            new SourceAddress.Udp(Endpoint.loopback(0)),
            new ShredSource("feed", false),
            () -> {},
            nowNs::get);
    try (var sender = DatagramChannel.open().connect(feed.boundAddress().toSocketAddress())) {
      // An oversized datagram is not a lost shred.
      int _ = sender.write(ByteBuffer.allocate(9_000)) + sender.write(ByteBuffer.allocate(1_203));
      Await.until(() -> feed.doWork() == 0 && feed.receivedCount() == 1);
      assertEquals(State.READY, feed.condition().state());
      for (int i = 0; i < 30_000; i++) {
        int _ = sender.write(ByteBuffer.allocate(1_203));
      }
      Await.until(
          () -> feed.doWork() == 0 && feed.droppedByKernel() + feed.receivedCount() == 30_001);
      assertEquals(State.DEGRADED, feed.condition().state());
      nowNs.addAndGet(TimeUnit.SECONDS.toNanos(61));
      int _ = feed.doWork();
      assertEquals(State.READY, feed.condition().state());
    } finally {
      feed.onClose();
    }
  }

  @RequiresRoot
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void receivesFromAGroupJoinedByRouteOrByInterfaceName(boolean isInterfaceNamed) throws Exception {
    try (VirtualHosts hosts = VirtualHosts.create("source-group")) {
      hosts.right().ip("route", "add", "239.0.0.0/8", "dev", "v0");
      if (!isInterfaceNamed) {
        hosts.left().ip("route", "add", "239.0.0.0/8", "dev", "v0");
      }
      Endpoint group = Endpoint.parse("239.1.2.3:7733");
      var wakeUps = new AtomicInteger();
      UdpFeed feed;
      try (var _ = NetworkNamespace.enter(hosts.left().path())) {

        feed =
            new UdpFeed(
                PacketEngines.local(EngineOptions.DEFAULT),
                new SourceAddress.Udp(
                    group, isInterfaceNamed ? Optional.of("v0") : Optional.empty()),
                new ShredSource("group", true),
                wakeUps::incrementAndGet,
                () -> 0);
      }
      try (PacketEngine senderEngine = engineOn(hosts.right())) {
        PacketPort sender;
        try (var _ = NetworkNamespace.enter(hosts.right().path())) {
          sender = senderEngine.open(PortOptions.bind(Endpoint.parse("10.77.0.2:0")), (_, _) -> {});
        }
        Await.until(
            "a wakeup",
            () -> {
              assertTrue(sender.send(MemorySegment.ofArray(new byte[9]), 0, 9, group));
              int _ = senderEngine.doWork() + feed.doWork();
              return wakeUps.get() > 0;
            });

      } finally {
        feed.onClose();
      }
    }
  }

  private static PacketEngine engineOn(VirtualHosts.Host host) {
    try (var _ = NetworkNamespace.enter(host.path())) {
      return PacketEngines.local(EngineOptions.DEFAULT);
    }
  }
}
