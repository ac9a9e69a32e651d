package org.vexor.packet.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.channel.ChannelEngine;
import org.vexor.packet.uring.UringEngine;
import org.vexor.packet.xdp.XdpEngine;
import org.vexor.packet.xdp.XdpOptions;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Checks for each backend that a port which is bound to a multicast group receives the group's
/// datagrams. Two virtual hosts are connected by a veth pair, named `v0` at both ends. The left
/// host receives, and the right host (10.77.0.2) sends.
@RequiresRoot
final class MulticastPortTest {
  private static final EngineOptions OPTIONS = EngineOptions.DEFAULT.withFrames(256, 64);

  static Stream<Function<EngineOptions, PacketEngine>> engines() {
    return Stream.of(
        BatchEngine::new,
        UringEngine::new,
        ChannelEngine::new,
        options ->
            XdpEngine.open(
                XdpOptions.on("v0").withRings(64, 64, 64), new BatchEngine(options), options));
  }

  @ParameterizedTest
  @MethodSource("engines")
  void receivesFromBoundGroup(Function<EngineOptions, PacketEngine> engineFactory) {
    try (VirtualHosts hosts = VirtualHosts.create("packet-group")) {
      for (VirtualHosts.Host host : new VirtualHosts.Host[] {hosts.left(), hosts.right()}) {
        host.ip("route", "add", "239.0.0.0/8", "dev", "v0");
      }
      Endpoint group = Endpoint.parse("239.1.2.3:9004");
      try (var receiverEngine = inNamespace(hosts.left(), () -> engineFactory.apply(OPTIONS));
          var senderEngine = inNamespace(hosts.right(), () -> new BatchEngine(OPTIONS))) {
        PacketPort groupMember =
            inNamespace(
                hosts.left(), () -> receiverEngine.open(PortOptions.bind(group), (_, _) -> {}));
        PacketPort sender =
            inNamespace(
                hosts.right(),
                () ->
                    senderEngine.open(
                        PortOptions.bind(Endpoint.parse("10.77.0.2:0")), (_, _) -> {}));
        Await.drive(
            () -> "a multicast datagram",
            () -> groupMember.counters().received() > 0,
            () -> {
              assertTrue(sender.send(MemorySegment.ofArray(new byte[9]), 0, 9, group));
              int _ = senderEngine.doWork();
              receiverEngine.await(1_000_000);
              int _ = receiverEngine.doWork();
            });

        assertEquals(9, groupMember.counters().receivedBytes() / groupMember.counters().received());
      }
    }
  }

  private static <T> T inNamespace(VirtualHosts.Host host, java.util.function.Supplier<T> action) {
    try (var _ = NetworkNamespace.enter(host.path())) {
      return action.get();
    }
  }
}
