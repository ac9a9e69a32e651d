package org.vexor.netty.suite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.socket.DatagramPacket;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.netty.PacketDatagramChannel;
import org.vexor.netty.PacketIoHandler;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport.Device;
import org.vexor.packet.Endpoint;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;
import org.vexor.packet.xdp.XdpEngine;
import org.vexor.packet.xdp.XdpOptions;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;
import org.vexor.testkit.net.VirtualHosts.Host;

/// Runs Netty's datagram test suite with AF_XDP on both ends of a veth pair. The servers run in the
/// network namespace `hosts.left()`; the clients and the test thread run in `hosts.right()`.
@RequiresRoot
final class XdpSuiteTest extends DatagramSuite {
  private static final String MULTICAST_SKIP_REASON =
      "Netty looks up the interfaces once, those of the host that the tests began on";

  private static VirtualHosts hosts;

  private NetworkNamespace namespace;

  @BeforeAll
  static void createHosts() {
    hosts = VirtualHosts.create("netty-xdp");
  }

  @AfterAll
  static void removeHosts() {
    hosts.close();
  }

  @BeforeEach
  void enterClientNamespace() {
    namespace = NetworkNamespace.enter(hosts.right().path());
  }

  @AfterEach
  void leaveClientNamespace() {
    if (namespace != null) {
      namespace.close();
    }
  }

  @Override
  Loops servers() {
    return loops(hosts.left(), address -> hostAddress(hosts.left(), address));
  }

  @Override
  Loops clients(Loops serverLoops) {
    return loops(hosts.right(), this::toClientAddress);
  }

  @Override
  SocketAddress toClientAddress(SocketAddress requested) {
    return requested instanceof InetSocketAddress address
            && address.getAddress().isAnyLocalAddress()
        ? address
        : hostAddress(hosts.right(), requested);
  }

  private static SocketAddress hostAddress(Host host, SocketAddress requested) {
    var address = (InetSocketAddress) requested;
    boolean ipv4 = address.getAddress() instanceof Inet4Address;
    String hostAddress = ipv4 ? host.ipv4() : "[" + host.ipv6() + "]";
    return Endpoint.parse(hostAddress + ":" + address.getPort()).toSocketAddress();
  }

  private static Loops loops(Host host, UnaryOperator<SocketAddress> toHostAddress) {
    ThreadFactory threads = new DefaultThreadFactory(host.namespace(), true);
    return new Loops(
        1,
        task ->
            threads.newThread(
                () -> {
                  try (var _ = NetworkNamespace.enter(host.path())) {
                    task.run();
                  }
                }),
        () -> {
          try (var _ = NetworkNamespace.enter(host.path())) {
            var options = XdpOptions.on(host.interfaceName()).withRings(128, 128, 64);
            return XdpEngine.open(options, new BatchEngine(OPTIONS), OPTIONS);
          }
        },
        toHostAddress);
  }

  @Test
  void reportsAfXdpBackend() {
    var channel =
        (PacketDatagramChannel)
            serverBootstrap()
                .handler(new ChannelInboundHandlerAdapter())
                .bind(new InetSocketAddress(0))
                .syncUninterruptibly()
                .channel();
    assertEquals(Backend.AF_XDP, channel.report().orElseThrow().backend());
  }

  @Test
  void theWriteToALinkLocalPeerFailsIfItsInterfaceIsAmbiguous() {
    assertNull(writeToLinkLocalPeer());
    hosts.left().run("ip", "link", "add", "second", "type", "veth", "peer", "name", "third");
    try {
      hosts.left().run("ip", "address", "add", "fe80::7/64", "dev", "second");
      hosts.left().run("ip", "address", "add", "fe80::8/64", "dev", "third");
      String failure = String.valueOf(writeToLinkLocalPeer());
      assertTrue(failure.contains("scope ID"), failure);
    } finally {
      hosts.left().run("ip", "link", "delete", "second");
    }
  }

  private Throwable writeToLinkLocalPeer() {
    var channel =
        serverBootstrap()
            .handler(new ChannelInboundHandlerAdapter())
            .bind(new InetSocketAddress("::", 0))
            .syncUninterruptibly()
            .channel();
    var packet =
        new DatagramPacket(Unpooled.buffer().writeByte(1), new InetSocketAddress("fe80::1", 9));
    return channel.writeAndFlush(packet).awaitUninterruptibly().cause();
  }

  @Test
  void theFirstLoopOfAGroupTakesAllQueues() {
    assertEquals(List.of(List.of(0, 1), List.of()), queuesOfTwoLoops(PacketIoHandler::newFactory));
  }

  @Test
  void theEnginesOfOpenGroupDivideTheQueuesAmongLoops() {
    assertEquals(
        List.of(List.of(0), List.of(1)),
        queuesOfTwoLoops(
            selection ->
                PacketIoHandler.newFactory(
                    PacketEngines.openGroup(selection, 2).iterator()::next)));
  }

  private static List<List<Integer>> queuesOfTwoLoops(
      Function<Selection, IoHandlerFactory> factory) {
    var link = VirtualHosts.Options.standard().withQueues(2);
    try (var twoQueues = VirtualHosts.create("netty-queues", link);
        var _ = NetworkNamespace.enter(twoQueues.left().path())) {
      var selection = Selection.automatic(Endpoint.parse(twoQueues.left().ipv4() + ":0"));
      var group = new MultiThreadIoEventLoopGroup(2, factory.apply(selection));
      try {
        List<List<Integer>> queues = new ArrayList<>();
        for (var _ : group) {
          var channel = new PacketDatagramChannel();
          group.register(channel).syncUninterruptibly();
          queues.add(channel.report().orElseThrow().device().map(Device::queues).orElse(List.of()));
        }
        return queues;
      } finally {
        group.shutdownGracefully(0, 10, TimeUnit.SECONDS).syncUninterruptibly();
      }
    }
  }

  @Override
  Map<String, String> skippedTests() {
    return Map.of("Multicast", MULTICAST_SKIP_REASON, "MulticastIpv6", MULTICAST_SKIP_REASON);
  }
}
