package org.vexor.masque.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http1.Http1Connection;
import org.vexor.masque.http2.Http2Connection;
import org.vexor.masque.http2.Http2Options;
import org.vexor.masque.http3.Http3Connection;
import org.vexor.masque.http3.Http3Options;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.QuicServer;
import org.vexor.quic.admission.ConnectionLimits;
import org.vexor.quic.tls.TcpTlsContext;
import org.vexor.quic.tls.TlsOptions;

/// A test server that passes requests to a given handler, usually an [EchoServer]. It can listen
/// for any set of HTTP versions on one port number.
public final class EchoProxy implements AutoCloseable {
  private final MasqueLab lab;
  private final RequestHandler handler;
  private final Set<Channel> acceptedChannels = ConcurrentHashMap.newKeySet();
  private final List<Runnable> closeActions = new ArrayList<>();
  private int port;
  private boolean isEphemeralUdpPort;

  /// The server's TLS options. Change them before calling [#http3] or [#tcp].
  public TlsOptions tls = MasqueLab.serverTls();

  /// Creates a server that does not listen yet. If `port` is 0, the first listener picks a free
  /// port.
  public EchoProxy(MasqueLab lab, RequestHandler handler, int port) {
    this.lab = lab;
    this.handler = handler;
    this.port = port;
  }

  public int port() {
    return port;
  }

  private InetSocketAddress address() {
    return new InetSocketAddress(MasqueLab.anyPort().getAddress(), port);
  }

  /// Starts listening for HTTP/3.
  public EchoProxy http3(Http3Options options, int maxStreams) {
    isEphemeralUdpPort |= port == 0;
    var boundServer = new AtomicReference<@Nullable QuicServer>();
    MasqueLab.await(
        () -> "port " + port + " to become free",
        () -> {
          boundServer.set(bind(options, maxStreams));
          return boundServer.get() != null;
        });
    QuicServer server = Objects.requireNonNull(boundServer.get());
    port = server.localAddress().getPort();
    closeActions.add(server::close);
    return this;
  }

  /// Binds the QUIC server, or returns null if the port is still in use. That can happen just after
  /// an earlier server was closed, because the JDK releases the port of a closed channel only on
  /// its selector's next iteration.
  private @Nullable QuicServer bind(Http3Options options, int maxStreams) {
    try {
      return QuicServer.bind(
          lab.transport,
          address(),
          1,
          tls,
          EndpointOptions.DEFAULT.withStreams(maxStreams, 10),
          ConnectionLimits.DEFAULT,
          Http3Connection.server(options, _ -> handler));
    } catch (IllegalStateException _) {
      return null;
    }
  }

  /// Starts listening on TCP for the given HTTP versions. Call it before [#http3], because the
  /// number of a free UDP port may belong to a TCP connection in TIME_WAIT.
  public EchoProxy tcp(Http2Options options, HttpVersion... versions) {
    if (isEphemeralUdpPort) {
      throw new IllegalStateException("port " + port + " may be in use for TCP; call tcp() first");
    }
    TcpTlsContext context =
        TcpTlsContext.server(
            tls.withApplicationProtocols(
                List.of(versions).stream().map(HttpVersion::alpn).toList()));
    Channel serverChannel =
        new ServerBootstrap()
            .group(lab.loops())
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    acceptedChannels.add(channel);
                    SslHandler ssl = context.accept(channel.alloc());
                    channel.pipeline().addLast(ssl);
                    ssl.handshakeFuture()
                        .addListener(
                            _ -> {
                              if ("h2".equals(ssl.applicationProtocol())) {
                                Http2Connection.server(channel, options, handler);
                              } else {
                                Http1Connection.server(channel, handler);
                              }
                            });
                  }
                })
            .bind(address())
            .syncUninterruptibly()
            .channel();
    port = ((InetSocketAddress) serverChannel.localAddress()).getPort();
    closeActions.add(
        () -> {
          serverChannel.close().syncUninterruptibly();
          for (Channel channel : acceptedChannels) {
            var _ = channel.close();
          }
        });
    return this;
  }

  @Override
  public void close() {
    closeActions.forEach(Runnable::run);
    closeActions.clear();
  }
}
