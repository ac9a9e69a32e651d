package org.vexor.masque.client;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.link.TcpTransport;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.ProxyOptions;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.policy.AddressPolicy;
import org.vexor.masque.proxy.policy.Rule;
import org.vexor.masque.proxy.request.ProxySettings;
import org.vexor.masque.proxy.request.TunnelProtocol;
import org.vexor.masque.proxy.resolve.SystemResolver;
import org.vexor.masque.proxy.tunnel.AccessLog;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.VirtualHosts;

/// Two linked network namespaces: one for the proxy and its targets, one for the clients.
final class TwoHosts implements AutoCloseable {
  private static final int BUFFER_BYTES = 2_048;

  private final VirtualHosts hosts;
  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());

  /// The event loop for the clients' UDP ports. Its thread runs in the clients' namespace.
  private final PortLoops clientLoops;

  private TwoHosts(VirtualHosts hosts) {
    this.hosts = hosts;
    this.clientLoops =
        callIn(
            hosts.right(),
            () -> {
              PortLoops portLoops =
                  PortLoops.start("client", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
              portLoops.executor().submit(() -> {}).get();
              return portLoops;
            });
  }

  static TwoHosts create(String prefix, VirtualHosts.Options options) {
    return new TwoHosts(VirtualHosts.create(prefix, options));
  }

  /// Returns the namespace of the proxy and its targets.
  VirtualHosts.Host proxySide() {
    return hosts.left();
  }

  /// Runs a task in the host's namespace. Sockets and threads that it creates stay in that
  /// namespace.
  private static <T> T callIn(VirtualHosts.Host host, Callable<T> callable) {
    var task =
        new FutureTask<>(
            () -> {
              try (var _ = NetworkNamespace.enter(host.path())) {
                return callable.call();
              }
            });
    Thread.ofPlatform().daemon().start(task);
    try {
      return task.get(30, TimeUnit.SECONDS);
    } catch (Exception e) {
      throw new AssertionError(
          "task failed in namespace " + host.namespace(),
          e instanceof ExecutionException ? e.getCause() : e);
    }
  }

  /// Starts a proxy that listens on `address` and allows UDP tunnels to that address. It uses
  /// ordinary UDP sockets.
  MasqueProxy proxy(String address) {
    return proxy(address, BackendPreference.UDP);
  }

  /// Starts a proxy as [#proxy(String)] does, but on the given I/O backend.
  MasqueProxy proxy(String address, BackendPreference backend) {
    var listenAddress = new InetSocketAddress(address, 0);
    return callIn(
        hosts.left(),
        () ->
            MasqueProxy.start(
                new ProxyOptions(
                    "lab",
                    listenAddress,
                    MasqueLab.serverTls(),
                    1,
                    true,
                    true,
                    ProxyOptions.quic(100),
                    ProxyOptions.packets(Endpoint.of(listenAddress), backend)),
                ProxySettings.of(
                    List.of(UriTemplate.ofProxy("https://localhost")),
                    Set.of(TunnelProtocol.UDP),
                    AccessList.allowAll(),
                    new AddressPolicy(List.of(Rule.parse(uriHost(address))), List.of(), Set.of()),
                    ProxyLimits.DEFAULT,
                    false),
                new SystemResolver(Duration.ofSeconds(5), 8),
                AccessLog.NONE));
  }

  /// Starts a UDP echo server in the proxy's namespace.
  DatagramSocket echo(String address) {
    DatagramSocket socket =
        callIn(
            hosts.left(),
            () -> new DatagramSocket(new InetSocketAddress(InetAddress.getByName(address), 0)));
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              var packet = new DatagramPacket(new byte[BUFFER_BYTES], BUFFER_BYTES);
              try {
                while (!socket.isClosed()) {
                  packet.setLength(BUFFER_BYTES);
                  socket.receive(packet);
                  socket.send(packet);
                }
              } catch (IOException _) {
                // The socket was closed.
              }
            });
    return socket;
  }

  static UdpTarget target(DatagramSocket echo) {
    return UdpTarget.of(echo.getLocalAddress(), echo.getLocalPort());
  }

  /// Starts a client in the clients' namespace.
  ///
  /// @param proxy the proxy's IP address
  /// @param port the proxy's port
  MasqueClient client(String proxy, int port, UnaryOperator<ClientOptions> customizer) {
    VirtualHosts.Host host = hosts.right();
    ClientOptions options =
        ClientOptions.of(
            UriTemplate.ofProxy("https://" + uriHost(proxy) + ":" + port), MasqueLab.clientTls());
    return MasqueClient.start(
        customizer.apply(options),
        Optional.of(clientLoops.transport()),
        Optional.of(
            new TcpTransport(
                loops, () -> callIn(host, () -> new NioSocketChannel(SocketChannel.open())))));
  }

  private static String uriHost(String address) {
    return address.contains(":") ? "[" + address + "]" : address;
  }

  @Override
  public void close() {
    hosts.close();
    clientLoops.close();
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }
}
