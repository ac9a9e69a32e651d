package org.vexor.quic;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelBootstrap;
import io.netty.handler.codec.quic.QuicChannelOption;
import io.netty.handler.codec.quic.QuicSslEngine;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLEngine;
import org.apiguardian.api.API;
import org.vexor.netty.PacketDatagramChannel;
import org.vexor.quic.tls.PeerIdentity;
import org.vexor.quic.tls.TlsContext;
import org.vexor.quic.tls.TlsOptions;

/// A QUIC client. It binds one or more datagram channels, each with its own UDP port, and
/// distributes its connections over them in turn.
///
/// For an example, see `QuicEcho` in the `examples` module.
@API(status = API.Status.STABLE)
public final class QuicClient extends QuicEndpoint {
  private static final AttributeKey<ConnectAttempt> ATTEMPT =
      AttributeKey.valueOf(QuicClient.class, "attempt");

  /// The attribute of a datagram channel that holds its [DirectIoHandler].
  private static final AttributeKey<DirectIoHandler> DIRECT_IO_HANDLER =
      AttributeKey.valueOf(QuicClient.class, "directIoHandler");

  private final EndpointOptions options;
  private final AtomicInteger nextChannel = new AtomicInteger();
  private final ChannelSet channels;
  private volatile TlsContext tls;

  QuicClient(
      DatagramTransport transport,
      InetSocketAddress local,
      int channelCount,
      TlsOptions tls,
      EndpointOptions options,
      boolean directIo) {
    super(transport, directIo);
    this.options = options;
    this.tls = TlsContext.client(tls);
    this.channels =
        ChannelSet.bind(transport, local, channelCount, false, this::newChannelInitializer);
  }

  /// Creates a client and binds its UDP ports.
  ///
  /// @param local the local address; its port must be 0 if there is more than one channel
  /// @param channelCount the number of channels, which are distributed over the event loops
  /// @throws IllegalStateException if the address cannot be bound
  public static QuicClient bind(
      DatagramTransport transport,
      InetSocketAddress local,
      int channelCount,
      TlsOptions tls,
      EndpointOptions options) {
    return new QuicClient(
        transport, local, channelCount, tls, options, NettyCompatibility.directIo());
  }

  private ChannelHandler newChannelInitializer() {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        var directIoHandler = new DirectIoHandler(directIo);
        channel.attr(DIRECT_IO_HANDLER).set(directIoHandler);
        // Report the bound address, even a wildcard, as the recipient of each packet, because that
        // is the local address by which quiche identifies the network path.
        channel.attr(PacketDatagramChannel.REPORT_BOUND_ADDRESS).set(true);
        channel
            .pipeline()
            .addLast(directIoHandler)
            .addLast(
                ChannelSet.CODEC_NAME,
                Codecs.client(options).sslEngineProvider(QuicClient.this::sslEngine).build());
      }
    };
  }

  /// Creates the TLS engine of a new connection.
  private QuicSslEngine sslEngine(QuicChannel connection) {
    ConnectAttempt attempt = connection.attr(ATTEMPT).get();
    ConnectRequest request = attempt.request;
    return attempt.tlsContext.connect(
        connection.alloc(), request.serverName(), request.remote().getPort(), request.pin());
  }

  /// Replaces the TLS options of future connections. The cached TLS sessions are discarded, because
  /// a resumed session keeps the certificates of its first handshake.
  ///
  /// @throws IllegalArgumentException if the options are not supported
  /// @hidden
  public void updateTls(TlsOptions newTls) {
    tls = TlsContext.client(newTls);
  }

  /// Connects to a server. The stage completes after the handshake. It fails with
  /// [ConnectException] if the handshake fails, or with the underlying exception if the connection
  /// cannot be set up at all.
  public CompletionStage<QuicConnection> connect(ConnectRequest request) {
    Channel channel = channels.get(nextChannel.getAndIncrement());
    var attempt = new ConnectAttempt(request, channel.attr(DIRECT_IO_HANDLER).get());
    QuicChannelBootstrap bootstrap =
        QuicChannel.newBootstrap(channel)
            .remoteAddress(request.remote())
            .attr(ATTEMPT, attempt)
            .option(
                ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(request.timeout().toMillis()))
            .option(QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR, transport().segments())
            .handler(attempt);
    options
        .qlogDirectory()
        .ifPresent(directory -> bootstrap.option(QuicChannelOption.QLOG, Codecs.qlog(directory)));
    counters().addStarted();
    bootstrap
        .connect()
        .addListener((Future<QuicChannel> future) -> attempt.onConnectComplete(future));
    return attempt.opened.minimalCompletionStage();
  }

  /// One connection attempt. It builds the connection's pipeline, verifies the server, and updates
  /// the client's counters.
  private final class ConnectAttempt extends ChannelInitializer<QuicChannel>
      implements ConnectionDriver.Lifecycle {
    private final ConnectRequest request;
    private final TlsContext tlsContext = tls;
    private final DirectIoHandler directIoHandler;
    private final CompletableFuture<QuicConnection> opened = new CompletableFuture<>();
    private Optional<ConnectionDriver> driver = Optional.empty();

    private ConnectAttempt(ConnectRequest request, DirectIoHandler directIoHandler) {
      this.request = request;
      this.directIoHandler = directIoHandler;
    }

    @Override
    protected void initChannel(QuicChannel channel) {
      var connection =
          new QuicConnection(channel, true, request.remote(), directIoHandler, options);
      var _ = connection.opened().whenComplete(this::completeOpened);
      driver = Optional.of(ConnectionSetup.add(connection, request.application(), this));
    }

    /// Passes the outcome of the handshake on to the caller of [#connect].
    private void completeOpened(QuicConnection connection, Throwable failure) {
      if (failure == null) {
        opened.complete(connection);
      } else {
        opened.completeExceptionally(failure);
      }
    }

    private void onConnectComplete(Future<QuicChannel> future) {
      if (!future.isSuccess()) {
        if (driver.isPresent()) {
          driver.get().onConnectFailed(future.cause());
        } else {
          opened.completeExceptionally(future.cause());
        }
      }
    }

    @Override
    public Optional<PeerIdentity> verify(SSLEngine sslEngine) {
      return tlsContext.verify(sslEngine);
    }

    @Override
    public boolean establish() {
      counters().addEstablished();
      return true;
    }

    @Override
    public void onClosed(CloseReason reason) {
      counters().addEnded(reason.kind());
    }
  }

  @Override
  ChannelSet channels() {
    return channels;
  }
}
