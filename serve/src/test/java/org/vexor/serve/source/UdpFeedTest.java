package org.vexor.serve.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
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
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.source.ShredSource;
import org.vexor.turbine.source.ShredSources;

final class UdpFeedTest {

  private final AtomicLong nowNs = new AtomicLong();
  private final ShredSource source = new ShredSource("feed", false);
  private final ShredSources sources =
      new ShredSources(List.of(source), ShredSink.NONE, ShredSink.NONE);

  private UdpFeed loopbackFeed() {
    return new UdpFeed(
        PacketEngines.local(EngineOptions.ETHERNET),
        new SourceAddress.Udp(Endpoint.loopback(0)),
        source,
        () -> {},
        nowNs::get);
  }

  /// Polls the feed and drains its queue until both are idle.
  private void drain(UdpFeed feed) {
    int work;
    do {
      work = feed.doWork() + sources.drain(0, (_, _, _, _) -> {}, 256);
    } while (work > 0);
  }

  @Test
  @RequiresRoot // to exceed net.core.rmem_max
  void keepsABacklogThatExceedsTheQueueInTheSocket() throws Exception {
    UdpFeed feed = loopbackFeed();
    try (var sender = DatagramChannel.open().connect(feed.boundAddress().toSocketAddress())) {
      for (int i = 0; i < 10_000; i++) {
        int _ = sender.write(ByteBuffer.allocate(1_203));
      }
      for (int i = 0; i < 300; i++) {
        int _ = feed.doWork();
      }
      Await.until(
          () -> {
            drain(feed);
            return feed.droppedByKernel() + feed.counters().received() == 10_000;
          });
      assertEquals(0, feed.droppedByKernel());
      assertEquals(0, source.lost());
    } finally {
      feed.onClose();
    }
  }

  @Test
  void isDegradedForAMinuteAfterTheKernelDropsDatagrams() throws Exception {
    UdpFeed feed = loopbackFeed();
    try (var sender = DatagramChannel.open().connect(feed.boundAddress().toSocketAddress())) {
      // An oversized datagram is not a lost shred.
      int _ = sender.write(ByteBuffer.allocate(9_000)) + sender.write(ByteBuffer.allocate(1_203));
      Await.until(() -> feed.doWork() == 0 && feed.counters().received() == 1);
      assertEquals(State.READY, feed.condition().state());
      for (int i = 0; i < 60_000; i++) {
        int _ = sender.write(ByteBuffer.allocate(1_203));
      }
      Await.until(
          () -> {
            drain(feed);
            return feed.droppedByKernel() + feed.counters().received() == 60_001;
          });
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
