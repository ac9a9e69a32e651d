package org.vexor.masque.proxy;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.bind.proxy.BindAddress;
import org.vexor.masque.bind.proxy.BindService;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RecordedTunnel;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http1.Http1Connection;
import org.vexor.masque.http2.Http2Connection;
import org.vexor.masque.http2.Http2Options;
import org.vexor.masque.http3.Http3Connection;
import org.vexor.masque.http3.Http3Options;
import org.vexor.masque.ip.proxy.IpService;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.outbound.Upstream;
import org.vexor.masque.proxy.policy.AddressPolicy;
import org.vexor.masque.proxy.policy.Rule;
import org.vexor.masque.proxy.request.ProxySettings;
import org.vexor.masque.proxy.request.TunnelProtocol;
import org.vexor.masque.proxy.resolve.HostResolver;
import org.vexor.masque.proxy.resolve.Resolution;
import org.vexor.masque.proxy.tunnel.TunnelRecord;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.QuicClient;
import org.vexor.quic.tls.TcpTlsContext;
import org.vexor.quic.tls.TlsOptions;

/// A test fixture that starts proxies on loopback, clients for each HTTP version, and UDP echo
/// targets.
final class ProxyLab implements AutoCloseable {
  static final UriTemplate TEMPLATE = UriTemplate.ofProxy("https://localhost");
  static final Rule LOOPBACK = Rule.parse("127.0.0.0/8");

  private final MasqueLab lab = new MasqueLab();

  /// The access log of all proxies that this fixture has started.
  final Queue<TunnelRecord> accessLog = new ConcurrentLinkedQueue<>();

  MasqueProxy start(ProxySettings settings, HostResolver resolver) {
    return start(MasqueLab.anyPort(), settings, resolver);
  }

  MasqueProxy start(InetSocketAddress listen, ProxySettings settings, HostResolver resolver) {
    return start(
        listen, settings, resolver, ProxyOptions.quic(settings.limits().streamsPerConnection()));
  }

  MasqueProxy start(
      InetSocketAddress listen,
      ProxySettings settings,
      HostResolver resolver,
      EndpointOptions quic) {
    var options = new ProxyOptions("lab", listen, MasqueLab.serverTls(), 1, true, true, quic);
    return lab.register(
        MasqueProxy.start(options, settings, resolver, accessLog::add), MasqueProxy::close);
  }

  /// Starts a proxy that reaches its targets through `upstream`, over HTTP/3.
  MasqueProxy startChained(ProxySettings settings, MasqueProxy upstream) {
    var template = UriTemplate.ofProxy("https://127.0.0.1:" + upstream.localAddress().getPort());
    MasqueClient client =
        lab.register(
            MasqueClient.start(
                ClientOptions.of(template, MasqueLab.clientTls()).withVersions(HttpVersion.HTTP_3),
                Optional.of(lab.transport),
                Optional.empty()),
            MasqueClient::close);
    MasqueLab.await("the upstream proxy", () -> client.status().version().isPresent());
    var options = MasqueLab.proxyOptions("first", MasqueLab.serverTls());
    return lab.register(
        MasqueProxy.start(
            options,
            settings,
            _ -> new CompletableFuture<>(),
            accessLog::add,
            Optional.empty(),
            Optional.empty(),
            Optional.of(new Upstream(client))),
        MasqueProxy::close);
  }

  /// Starts a proxy that also offers bound UDP and, if `ip` is present, CONNECT-IP. It resolves no
  /// host names.
  ///
  /// @param bindAddress the address of the bound UDP ports, as `ADDRESS` or `LOCAL=PUBLIC`
  MasqueProxy startWithBoundUdp(
      ProxySettings settings, TlsOptions tls, Optional<IpService> ip, String bindAddress) {
    var options = MasqueLab.proxyOptions("lab", tls);
    return lab.register(
        MasqueProxy.start(
            options,
            settings,
            _ -> CompletableFuture.completedFuture(new Resolution.NotFound("NXDOMAIN")),
            accessLog::add,
            ip,
            Optional.of(new BindService(List.of(BindAddress.parse(bindAddress))))),
        MasqueProxy::close);
  }

  /// Returns settings that enable UDP and TCP tunnels, with the given allow rules and without
  /// logging of targets.
  static ProxySettings settings(AccessList access, ProxyLimits limits, Rule... allow) {
    return ProxySettings.of(
        List.of(TEMPLATE),
        Set.of(TunnelProtocol.UDP, TunnelProtocol.TCP),
        access,
        new AddressPolicy(List.of(allow), List.of(), AddressPolicy.ownAddresses()),
        limits,
        false);
  }

  /// A client connection to the proxy, on which requests can be sent.
  interface ClientConnection extends AutoCloseable {
    void send(RequestHead head, ResponseHandler handler);

    /// Closes the connection without closing its streams first.
    @Override
    void close();

    default RecordedTunnel connectUdp(UdpTarget target) {
      return connectUdp(target, FieldLines.EMPTY);
    }

    default RecordedTunnel connectUdp(UdpTarget target, FieldLines fields) {
      var tunnel = new RecordedTunnel();
      send(RequestHead.connectUdp("localhost", TEMPLATE.path(target), fields), tunnel);
      return tunnel;
    }
  }

  /// Connects to `proxy` with the given HTTP version.
  ClientConnection client(HttpVersion version, MasqueProxy proxy) throws Exception {
    return switch (version) {
      case HTTP_3 -> connectHttp3(proxy, Http3Options.CLIENT);
      case HTTP_2 -> {
        Http2Connection connection =
            connectTls(
                version,
                proxy.localAddress(),
                channel -> Http2Connection.client(channel, Http2Options.CLIENT));
        yield connectionOf(connection::request, connection::close);
      }
      case HTTP_1_1 -> {
        Channel channel = connectTls(version, proxy.localAddress(), connected -> connected);
        yield connectionOf(
            (head, handler) ->
                channel.eventLoop().execute(() -> Http1Connection.request(channel, head, handler)),
            () -> channel.close().syncUninterruptibly());
      }
    };
  }

  ClientConnection connectHttp3(MasqueProxy proxy, Http3Options options) throws Exception {
    var opened = new CompletableFuture<Http3Connection>();
    QuicClient quicClient = lab.client(ProxyOptions.quic(100));
    var _ =
        MasqueLab.await(
            quicClient.connect(
                ConnectRequest.named(
                    proxy.localAddress(),
                    "localhost",
                    Http3Connection.client(options, opened::complete))));
    Http3Connection connection = MasqueLab.await(opened);
    return connectionOf(connection::request, () -> connection.quic().close(0, "killed"));
  }

  private interface Sender {
    void send(RequestHead head, ResponseHandler handler);
  }

  private static ClientConnection connectionOf(Sender sender, Runnable close) {
    return new ClientConnection() {
      @Override
      public void send(RequestHead head, ResponseHandler handler) {
        sender.send(head, handler);
      }

      @Override
      public void close() {
        close.run();
      }
    };
  }

  /// Opens a TLS connection that negotiates `version`, and returns the result of `onHandshake`.
  ///
  /// @param onHandshake sets up the channel after the handshake, before the first read
  <T> T connectTls(
      HttpVersion version, InetSocketAddress proxyAddress, Function<Channel, T> onHandshake)
      throws Exception {
    TcpTlsContext tls =
        TcpTlsContext.client(
            MasqueLab.clientTls().withApplicationProtocols(List.of(version.alpn())));
    var setupResult = new CompletableFuture<T>();
    var connectFuture =
        new Bootstrap()
            .group(lab.loops())
            .channel(NioSocketChannel.class)
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    SslHandler handler =
                        tls.connect(channel.alloc(), "localhost", proxyAddress.getPort());
                    channel.pipeline().addLast(handler);
                    handler
                        .handshakeFuture()
                        .addListener(
                            handshake -> {
                              if (handshake.isSuccess()) {
                                setupResult.complete(onHandshake.apply(channel));
                              } else {
                                setupResult.completeExceptionally(handshake.cause());
                              }
                            });
                  }
                })
            .connect(proxyAddress);
    lab.register(connectFuture.channel(), channel -> channel.close().syncUninterruptibly());
    return MasqueLab.await(setupResult);
  }

  /// Starts a UDP echo target. If `extraBytes` is positive, it sends a datagram of that size before
  /// each echo.
  UdpTarget startEcho(InetAddress address, int extraBytes) throws IOException {
    var socket = lab.register(new DatagramSocket(0, address), DatagramSocket::close);
    Thread _ =
        Thread.ofVirtual()
            .start(
                () -> {
                  var packet = new DatagramPacket(new byte[65_535], 65_535);
                  try {
                    while (true) {
                      socket.receive(packet);
                      if (extraBytes > 0) {
                        socket.send(
                            new DatagramPacket(
                                new byte[extraBytes], extraBytes, packet.getSocketAddress()));
                      }
                      socket.send(packet);
                      packet.setLength(65_535);
                    }
                  } catch (IOException e) {
                    // The socket was closed.
                  }
                });
    return UdpTarget.of(address, socket.getLocalPort());
  }

  UdpTarget startEcho() throws IOException {
    return startEcho(InetAddress.getLoopbackAddress(), 0);
  }

  @Override
  public void close() {
    lab.close();
  }
}
