package org.vexor.serve.source;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.linux.process.NetworkNamespace;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;
import org.vexor.turbine.source.ShredSource;

/// Tests that [UdpFeed] receives from a multicast group.
@RequiresRoot
final class UdpFeedTest {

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
