package org.vexor.masque.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.bind.proxy.BindAddress;
import org.vexor.masque.bind.proxy.BindService;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RecordedTunnel;
import org.vexor.masque.link.TcpTransport;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.policy.AddressPolicy;
import org.vexor.masque.proxy.policy.Rule;
import org.vexor.masque.proxy.request.ProxySettings;
import org.vexor.masque.proxy.request.TunnelProtocol;
import org.vexor.masque.proxy.resolve.SystemResolver;
import org.vexor.masque.proxy.tunnel.AccessLog;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.channel.ChannelEngine;

/// Tests [BoundEngine], whose ports are bound on a proxy (bound UDP), where any peer can reach
/// them.
final class BoundEngineTest {
  private static final EngineOptions OPTIONS = EngineOptions.DEFAULT.withFrames(64, 32);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final MasqueLab lab = new MasqueLab();
  private final List<PacketEngine> engines = new ArrayList<>();
  private final List<String> received = new ArrayList<>();

  @AfterEach
  void close() {
    engines.forEach(PacketEngine::close);
    lab.close();
  }

  private MasqueProxy proxy(Optional<BindService> bindService, Rule... allowed) {
    var settings =
        ProxySettings.of(
            List.of(UriTemplate.ofProxy("https://127.0.0.1")),
            Set.of(TunnelProtocol.UDP),
            AccessList.allowAll(),
            new AddressPolicy(List.of(allowed), List.of(), AddressPolicy.ownAddresses()),
            ProxyLimits.DEFAULT,
            false);
    var options = MasqueLab.proxyOptions("lab", MasqueLab.serverTls());
    return lab.register(
        MasqueProxy.start(
            options,
            settings,
            new SystemResolver(TIMEOUT, 4),
            AccessLog.NONE,
            Optional.empty(),
            bindService),
        MasqueProxy::close);
  }

  /// Returns a bound UDP service that binds and advertises the loopback address.
  private static Optional<BindService> loopback() {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    return Optional.of(new BindService(List.of(new BindAddress(loopback, loopback))));
  }

  private PacketEngine boundEngine(MasqueProxy proxy, HttpVersion version, Duration timeout) {
    return register(new BoundEngine(client(proxy, version), OPTIONS, timeout));
  }

  private MasqueClient client(MasqueProxy proxy, HttpVersion version) {
    var template = UriTemplate.ofProxy("https://127.0.0.1:" + proxy.localAddress().getPort());
    return lab.register(
        MasqueClient.start(
            ClientOptions.of(template, MasqueLab.clientTls()).withVersions(version),
            Optional.of(lab.transport),
            Optional.of(TcpTransport.nio(lab.loops()))),
        MasqueClient::close);
  }

  private PacketEngine register(PacketEngine engine) {
    engines.add(engine);
    return engine;
  }

  /// Opens a port that adds "SOURCE to DESTINATION: LENGTH" to [#received] for each datagram.
  private PacketPort port(PacketEngine engine) {
    return engine.open(
        PortOptions.bind(Endpoint.loopback(0)),
        (port, datagram) ->
            received.add(
                datagram.source()
                    + " to "
                    + port.localEndpoint()
                    + ": "
                    + datagram
                        .segment()
                        .asSlice(datagram.offset(), datagram.length())
                        .toArray(ValueLayout.JAVA_BYTE)
                        .length));
  }

  private void pollUntil(BooleanSupplier condition) {
    MasqueLab.await(
        () -> "the expected datagram; received so far: " + received,
        () -> {
          engines.forEach(PacketEngine::doWork);
          return condition.getAsBoolean();
        });
  }

  /// Asserts that a datagram from one port reaches the other. It is resent until it does, because
  /// the first ones may be sent before the ports are ready.
  private void assertArrives(PacketPort from, PacketPort to, int length) {
    String expected = from.localEndpoint() + " to " + to.localEndpoint() + ": " + length;
    byte[] payload = RecordedTunnel.bytes(length);
    pollUntil(
        () -> {
          if (from.queued() == 0) {
            assertTrue(from.send(MemorySegment.ofArray(payload), 0, length, to.localEndpoint()));
          }
          return received.contains(expected);
        });
  }

  @ParameterizedTest
  @EnumSource
  void anyPeerCanReachABoundPort(HttpVersion version) {
    MasqueProxy proxy = proxy(loopback(), Rule.parse("127.0.0.0/8"));
    PacketPort boundPort = port(boundEngine(proxy, version, TIMEOUT));
    PacketPort peerPort = port(register(new ChannelEngine(OPTIONS)));
    // The peer sends first, to show that it needs no earlier datagram from the bound port.
    assertArrives(peerPort, boundPort, 1_280);
    assertArrives(boundPort, peerPort, 1_280);
    PacketPort newPeer = port(engines.getLast());
    assertArrives(newPeer, boundPort, 0);
  }

  /// Clients of the same proxy can reach each other even if its policy allows no destination at
  /// all.
  @Test
  void twoClientsCommunicateThroughTheirBoundPorts() {
    MasqueProxy proxy = proxy(loopback());
    PacketPort firstClientPort = port(boundEngine(proxy, HttpVersion.HTTP_3, TIMEOUT));
    PacketPort secondClientPort = port(boundEngine(proxy, HttpVersion.HTTP_2, TIMEOUT));
    assertArrives(firstClientPort, secondClientPort, 100);
    assertArrives(secondClientPort, firstClientPort, 200);
    PacketPort prohibitedPort = port(register(new ChannelEngine(OPTIONS)));
    assertTrue(
        firstClientPort.send(
            MemorySegment.ofArray(new byte[7]), 0, 7, prohibitedPort.localEndpoint()));
    assertArrives(firstClientPort, secondClientPort, 300);
    assertTrue(received.stream().noneMatch(each -> each.endsWith(": 7")), received.toString());
  }

  @Test
  void openFailsIfTheProxyOffersNoPorts() {
    MasqueProxy proxy = proxy(Optional.empty(), Rule.parse("127.0.0.0/8"));
    PacketEngine engine = boundEngine(proxy, HttpVersion.HTTP_3, Duration.ofSeconds(1));
    PortException error = assertThrows(PortException.class, () -> port(engine));
    assertTrue(error.toString().contains("did not allocate"), error.toString());
    assertEquals(List.of(), engine.ports());
  }

  @Test
  void allocatesFromTheRangeAndSkipsPortsInUse() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    int rangeStart = 21_700; // below the ephemeral range, so probably free
    var service =
        new BindService(List.of(new BindAddress(loopback, loopback)), rangeStart, rangeStart + 3);
    try (var _ = new DatagramSocket(rangeStart + 1, loopback)) {
      MasqueClient client = client(proxy(Optional.of(service)), HttpVersion.HTTP_2);
      PacketEngine engine = register(new BoundEngine(client, OPTIONS, Duration.ofMinutes(1)));
      PacketPort firstPort = port(engine);
      assertEquals(rangeStart, firstPort.localEndpoint().port());
      assertEquals(rangeStart + 2, port(engine).localEndpoint().port());
      // The end of the range is exclusive, so no port is left.
      UdpTunnel thirdTunnel = client.bind((_, _) -> {});
      MasqueLab.await(
          () -> "a refusal with status 503; the tunnel state is " + thirdTunnel.state(),
          () -> thirdTunnel.state() instanceof TunnelState.Refused error && error.status() == 503);
      thirdTunnel.close();
      firstPort.close();
      assertEquals(rangeStart, port(engine).localEndpoint().port());
    }
  }
}
