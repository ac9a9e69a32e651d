package org.vexor.masque;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Optional;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.vexor.masque.channel.SharedIoHandler;
import org.vexor.masque.channel.TcpChannels;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.link.MarkedSockets;
import org.vexor.masque.link.ProxyResolver;
import org.vexor.masque.link.TcpTransport;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.netty.EventLoops;
import org.vexor.netty.IdleMode;
import org.vexor.netty.PacketChannelConfig;
import org.vexor.packet.DropReason;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.EngineThread;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.channel.ChannelEngine;
import org.vexor.packet.report.EngineStatus;
import org.vexor.packet.report.RateSampler;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.DatagramTransport;
import org.vexor.quic.PortLoops;
import org.vexor.quic.tls.TlsOptions;

/// The entry point of this library: a MASQUE client with its own event loops.
///
/// ```java
/// try (var proxy = ProxyClient.connect("https://proxy.example:443")) {
///   UdpTunnel dns = proxy.udp("9.9.9.9:53", response -> …);
///   dns.send(Unpooled.wrappedBuffer(query));
/// }
/// ```
///
/// It starts the daemon thread `masque-packets`. On other systems than Linux, HTTP/2 and HTTP/1.1
/// run on a second one, `masque-tcp`. Thread-safe. Callbacks run on these threads and must not
/// block or call [#close].
@API(status = API.Status.STABLE)
public final class ProxyClient implements AutoCloseable {
  /// The largest datagram of a channel of [#transport]. Any QUIC packet on Ethernet fits.
  ///
  /// @hidden
  public static final int MAX_DATAGRAM_BYTES = 2_048;

  /// The receive buffers and the send queue absorb a burst of a few milliseconds.
  private static final EngineOptions ENGINE_OPTIONS =
      new EngineOptions(MAX_DATAGRAM_BYTES, 4_096, 1_024);

  private static final long SHUTDOWN_TIMEOUT_MS = 50;

  private final PacketEngine engine = PacketEngines.local(ENGINE_OPTIONS);
  private final RateSampler rateSampler = new RateSampler(engine.counters(), System::nanoTime);
  private final PortLoops packetLoops;
  private final EventLoopGroup tcpLoops;
  private final TcpTransport tcpTransport;
  private final MasqueClient client;

  private ProxyClient(
      ClientOptions options,
      Optional<MarkedSockets> markedSockets,
      ProxyResolver resolver,
      int minPayloadBytes) {
    packetLoops =
        PortLoops.startWith(
            "masque-packets", 1, SharedIoHandler.newFactory(engine, IdleMode.BLOCK));
    tcpLoops =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("masque-tcp", true), NioIoHandler.newFactory());
    DatagramTransport udpTransport =
        markedSockets
            .map(
                sockets -> proxyTransport().withOption(PacketChannelConfig.SO_MARK, sockets.mark()))
            .orElseGet(this::proxyTransport);
    EventLoopGroup shared = packetLoops.transport().loops();
    EventLoopGroup loops = TcpChannels.isEpoll(shared) ? shared : tcpLoops;
    tcpTransport =
        new TcpTransport(
            loops,
            markedSockets.isPresent()
                ? markedSockets.get()::newTcpChannel
                : TcpChannels.clients(loops));
    client =
        MasqueClient.start(
            options,
            Optional.of(udpTransport),
            Optional.of(tcpTransport),
            resolver,
            minPayloadBytes);
  }

  /// Returns the UDP transport for connections to the proxy. It disables IP fragmentation, as path
  /// MTU discovery requires (RFC 9000 §14), and reports ICMP port unreachable errors if the backend
  /// supports that.
  private DatagramTransport proxyTransport() {
    DatagramTransport unfragmented =
        packetLoops.transport().withOption(PacketChannelConfig.UNFRAGMENTED, true);
    return engine.report().mode().equals(ChannelEngine.MODE)
        ? unfragmented
        : unfragmented.withOption(PacketChannelConfig.REPORT_UNDELIVERED, true);
  }

  /// Creates a client that uses the JDK's trust store and no credentials, and starts connecting in
  /// the background.
  ///
  /// @param proxy the proxy's URL or URI template (RFC 9298 §2)
  /// @throws IllegalArgumentException if `proxy` is invalid
  /// @throws org.vexor.packet.PortException if no packet engine can be opened
  public static ProxyClient connect(String proxy) {
    return start(ClientOptions.of(UriTemplate.ofProxy(proxy), TlsOptions.of("h3")));
  }

  /// Starts the event loops and connects in the background.
  ///
  /// @throws org.vexor.packet.PortException if no packet engine can be opened
  public static ProxyClient start(ClientOptions options) {
    return start(options, 0);
  }

  /// Starts a client that avoids HTTP/3 while the path MTU does not allow `minPayloadBytes`.
  ///
  /// @hidden
  public static ProxyClient start(ClientOptions options, int minPayloadBytes) {
    return new ProxyClient(options, Optional.empty(), ProxyResolver.SYSTEM, minPayloadBytes);
  }

  /// Starts a client for a host that routes its traffic into the tunnel. All connections to the
  /// proxy carry a firewall mark (`SO_MARK`), so that routing rules can keep them out of the
  /// tunnel.
  ///
  /// @param sockets provides the mark and the marked TCP sockets; the caller must close it after
  ///   closing the client
  /// @param resolver resolves the proxy's host name; it must work while the tunnel is down
  /// @hidden
  public static ProxyClient start(
      ClientOptions options, MarkedSockets sockets, ProxyResolver resolver) {
    return new ProxyClient(options, Optional.of(sockets), resolver, 0);
  }

  /// Opens a UDP tunnel. A limited number of outgoing payloads are queued until the proxy accepts
  /// the tunnel. Poll the tunnel for its state, or open it through [#client] to get state
  /// callbacks.
  ///
  /// @param target `HOST:PORT`; the proxy resolves host names
  /// @param onPayload called with each received payload, which is valid only during the call
  public UdpTunnel udp(String target, Consumer<ByteBuf> onPayload) {
    return client.open(UdpTarget.of(target), (_, payload) -> onPayload.accept(payload));
  }

  /// Returns the underlying client, which also offers TCP tunnels, bound ports and status
  /// callbacks.
  public MasqueClient client() {
    return client;
  }

  /// Returns the UDP transport whose channels run on the `masque-packets` thread.
  public DatagramTransport transport() {
    return packetLoops.transport();
  }

  /// Returns the packet engine and its thread, `masque-packets`. That thread can also poll devices
  /// such as TUN.
  public EngineThread packetThread() {
    return new EngineThread(engine, packetLoops.executor());
  }

  /// Returns the event loop group of the TCP connections to the proxy. A relayed connection on it
  /// needs no hand-over.
  ///
  /// @hidden
  public EventLoopGroup connectionLoops() {
    return tcpTransport.loops();
  }

  /// Returns a NIO event loop group for the caller's TCP connections. Its thread, `masque-tcp`,
  /// starts at the first use.
  public EventLoopGroup tcpLoops() {
    return tcpLoops;
  }

  /// Samples the traffic counters to update the rates that [#engine()] reports. Call it about once
  /// per second.
  public void tick() {
    boolean _ = rateSampler.sample();
  }

  /// Returns the packet engine's status: the backend in use and its traffic rates.
  public EngineStatus engine() {
    return EngineStatus.of(engine, rateSampler);
  }

  /// Returns how many datagrams from or for local programs have exceeded [#MAX_DATAGRAM_BYTES].
  ///
  /// @hidden
  public long oversizedDatagrams() {
    return engine.counters().dropped(DropReason.RECEIVE_TRUNCATED)
        + engine.counters().dropped(DropReason.SEND_TOO_LARGE);
  }

  @Override
  public void close() {
    client.close();
    EventLoops.shutDown(SHUTDOWN_TIMEOUT_MS, tcpLoops);
    packetLoops.close();
  }
}
