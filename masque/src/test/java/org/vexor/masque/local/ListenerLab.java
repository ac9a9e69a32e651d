package org.vexor.masque.local;

import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.channel.SharedIoHandler;
import org.vexor.masque.channel.TcpChannels;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.ClientTimeouts;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.link.TcpTransport;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.ProxyOptions;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.outbound.Upstream;
import org.vexor.masque.proxy.policy.AddressPolicy;
import org.vexor.masque.proxy.policy.Rule;
import org.vexor.masque.proxy.request.ProxySettings;
import org.vexor.masque.proxy.request.TunnelProtocol;
import org.vexor.masque.proxy.resolve.SystemResolver;
import org.vexor.masque.proxy.tunnel.AccessLog;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.netty.IdleMode;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;

/// The fixture for testing fronts, the local listeners that forward an application's traffic
/// through a tunnel. It has a proxy that allows loopback targets, a client of that proxy, and a UDP
/// echo target.
final class ListenerLab implements AutoCloseable {
  private static final int TIMEOUT_MS = 20_000;

  /// Timeouts with which TCP cannot overtake a slow HTTP/3 handshake. Tunnels would then migrate to
  /// HTTP/3, and lose the datagrams in flight.
  private static final ClientTimeouts CLIENT_TIMEOUTS =
      ClientTimeouts.DEFAULT.withFallback(
          ClientTimeouts.DEFAULT.handshake(),
          Duration.ofMinutes(1),
          ClientTimeouts.DEFAULT.http3RetryInterval());

  final MasqueLab masqueLab = new MasqueLab();

  /// The event loop for the UDP ports. It runs on a packet engine, because Netty's NIO channels
  /// cannot send empty datagrams.
  final PortLoops portLoops =
      PortLoops.startWith(
          "front-lab",
          1,
          SharedIoHandler.newFactory(
              PacketEngines.local(new EngineOptions(2_048, 512, 256)), IdleMode.BLOCK));

  /// The event loop for TCP, which is the same one on Linux.
  final EventLoopGroup tcpLoops =
      TcpChannels.isEpoll(portLoops.transport().loops())
          ? portLoops.transport().loops()
          : masqueLab.loops();

  final MasqueProxy proxy;
  final MasqueClient client;
  final DatagramSocket echo;

  ListenerLab() throws IOException {
    this(options -> options);
  }

  ListenerLab(UnaryOperator<ClientOptions> customizer) throws IOException {
    this(customizer, (masqueLab, port) -> port);
  }

  /// Sets up the network path between the client and the proxy.
  interface NetworkPath {
    /// Sets up a path to `proxyPort`, such as a relay, and returns the port that the client must
    /// connect to.
    int to(MasqueLab masqueLab, int proxyPort) throws IOException;
  }

  ListenerLab(UnaryOperator<ClientOptions> customizer, NetworkPath path) throws IOException {
    proxy = proxy(masqueLab, Optional.empty());
    String url = "https://127.0.0.1:" + path.to(masqueLab, proxy.localAddress().getPort());
    client =
        masqueLab.register(
            MasqueClient.start(
                customizer.apply(
                    ClientOptions.of(UriTemplate.ofProxy(url), MasqueLab.clientTls())
                        .withTimeouts(CLIENT_TIMEOUTS)),
                Optional.of(portLoops.transport()),
                Optional.of(new TcpTransport(tcpLoops, TcpChannels.clients(tcpLoops)))),
            MasqueClient::close);
    echo = masqueLab.register(new DatagramSocket(MasqueLab.anyPort()), DatagramSocket::close);
    Thread.ofVirtual().start(() -> echo(echo));
  }

  /// Starts a proxy that allows loopback targets.
  ///
  /// @param upstream the next proxy in the chain, if any
  static MasqueProxy proxy(MasqueLab masqueLab, Optional<Upstream> upstream) {
    ProxyLimits limits = ProxyLimits.DEFAULT;
    return masqueLab.register(
        MasqueProxy.start(
            new ProxyOptions(
                "lab",
                MasqueLab.anyPort(),
                MasqueLab.serverTls(),
                1,
                true,
                true,
                ProxyOptions.quic(limits.streamsPerConnection())),
            ProxySettings.of(
                List.of(UriTemplate.ofProxy("https://localhost")),
                Set.of(TunnelProtocol.UDP, TunnelProtocol.TCP),
                AccessList.allowAll(),
                new AddressPolicy(List.of(Rule.parse("127.0.0.0/8")), List.of(), Set.of()),
                limits,
                false),
            new SystemResolver(Duration.ofSeconds(5), 8),
            AccessLog.NONE,
            Optional.empty(),
            Optional.empty(),
            upstream),
        MasqueProxy::close);
  }

  /// Echoes datagrams until the socket is closed.
  private static void echo(DatagramSocket socket) {
    var packet = new DatagramPacket(new byte[0x10000], 0x10000);
    try {
      while (!socket.isClosed()) {
        packet.setLength(0x10000);
        socket.receive(packet);
        socket.send(packet);
      }
    } catch (SocketException _) {
      // The socket was closed.
    } catch (IOException e) {
      throw new AssertionError("the UDP echo server failed", e);
    }
  }

  /// Opens the UDP socket of a local application.
  DatagramSocket newSocket() throws SocketException {
    var socket = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    socket.setSoTimeout(TIMEOUT_MS);
    return masqueLab.register(socket, DatagramSocket::close);
  }

  /// Sends a datagram and returns the next one received.
  static byte[] exchange(DatagramSocket socket, InetSocketAddress to, byte[] payload)
      throws IOException {
    socket.send(new DatagramPacket(payload, payload.length, to));
    return receive(socket);
  }

  static byte[] receive(DatagramSocket socket) throws IOException {
    var packet = new DatagramPacket(new byte[0x10000], 0x10000);
    socket.receive(packet);
    return Arrays.copyOf(packet.getData(), packet.getLength());
  }

  @Override
  public void close() {
    masqueLab.close();
    portLoops.close();
  }
}
