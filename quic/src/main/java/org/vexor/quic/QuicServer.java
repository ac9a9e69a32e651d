package org.vexor.quic;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelOption;
import io.netty.handler.codec.quic.QuicCodecDispatcher;
import io.netty.handler.codec.quic.QuicConnectionIdGenerator;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.apiguardian.api.API;
import org.vexor.quic.admission.AdmissionControl;
import org.vexor.quic.admission.AdmissionGate;
import org.vexor.quic.admission.ConnectionLimits;
import org.vexor.quic.direct.PacketIntake;
import org.vexor.quic.quiche.CodecCalls;
import org.vexor.quic.tls.PeerIdentity;
import org.vexor.quic.tls.TlsContext;
import org.vexor.quic.tls.TlsOptions;

/// A QUIC server on one address.
///
/// It can bind several datagram channels to the same port with `SO_REUSEPORT`, one per event loop.
/// Each connection ID then contains the index of its channel, so packets reach their connection
/// even after the peer's address has changed.
///
/// For an example, see `QuicEcho` in the `examples` module.
@API(status = API.Status.STABLE)
public final class QuicServer extends QuicEndpoint {
  private final EndpointOptions options;
  private final TlsContext tls;
  private final Application application;
  private final AdmissionControl admission;
  private final AdmissionGate.Maker gateFactory;
  private final ChannelSet channels;

  QuicServer(
      DatagramTransport transport,
      InetSocketAddress local,
      int channelCount,
      TlsOptions tls,
      EndpointOptions options,
      ConnectionLimits limits,
      Application application,
      boolean directIo) {
    super(transport, directIo);
    this.options = options;
    this.tls = TlsContext.server(tls);
    this.application = application;
    this.admission = new AdmissionControl(limits, System::nanoTime);
    var random = new SecureRandom();
    // Clients can read a token's expiry time; the random offset hides the host's uptime.
    long offsetMs = random.nextLong(1L << 48);
    this.gateFactory =
        new AdmissionGate.Maker(
            admission, random, () -> offsetMs + TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    var dispatcher = new Dispatcher();
    this.channels =
        ChannelSet.bind(
            transport,
            local,
            channelCount,
            true,
            () -> channelCount > 1 ? dispatcher : new SingleChannelInitializer());
  }

  /// Binds the port and starts accepting connections.
  ///
  /// @param channelCount the number of channels that share the port, normally one per event loop
  /// @param application the protocol to run on each connection; it is called from all event loops
  /// @throws IllegalStateException if the address cannot be bound
  public static QuicServer bind(
      DatagramTransport transport,
      InetSocketAddress local,
      int channelCount,
      TlsOptions tls,
      EndpointOptions options,
      ConnectionLimits limits,
      Application application) {
    return new QuicServer(
        transport,
        local,
        channelCount,
        tls,
        options,
        limits,
        application,
        NettyCompatibility.directIo());
  }

  /// Adds the direct I/O handler and the QUIC codec to a datagram channel's pipeline.
  ///
  /// @param ids the connection ID generator, which must return a different ID each time. Netty's
  ///   default generator does not: it derives every further ID of a connection from the first one,
  ///   and so returns duplicates. Netty would then try again to issue IDs after each received
  ///   packet, at the cost of a dozen hash computations each time
  private void addCodec(Channel channel, QuicConnectionIdGenerator ids) {
    AdmissionGate gate = gateFactory.gate(PacketIntake.ID_BYTES);
    var directIoHandler = new DirectIoHandler(directIo);
    QuicServerCodecBuilder builder =
        Codecs.server(options)
            .tokenHandler(gate)
            .sslEngineProvider(connection -> tls.accept(connection.alloc()))
            .connectionIdAddressGenerator(ids)
            .option(QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR, transport().segments())
            .handler(new Acceptor(gate, directIoHandler));
    options
        .qlogDirectory()
        .ifPresent(directory -> builder.option(QuicChannelOption.QLOG, Codecs.qlog(directory)));
    ChannelHandler codec = builder.build();
    channel.pipeline().addLast(directIoHandler).addLast(ChannelSet.CODEC_NAME, codec);
    CodecCalls.ignoreTokens(codec, gate::isForeign);
  }

  private final class SingleChannelInitializer extends ChannelInitializer<Channel> {
    @Override
    protected void initChannel(Channel channel) {
      addCodec(channel, QuicConnectionIdGenerator.randomGenerator());
    }
  }

  /// Initializes the channels that share the port, and dispatches each packet to the channel that
  /// its connection ID names.
  private final class Dispatcher extends QuicCodecDispatcher {
    private Dispatcher() {
      super(PacketIntake.ID_BYTES);
    }

    @Override
    protected void initChannel(
        Channel channel, int connectionIdBytes, QuicConnectionIdGenerator ids) {
      addCodec(channel, ids);
    }
  }

  /// Sets up the connections of one channel.
  @ChannelHandler.Sharable
  private final class Acceptor extends ChannelInitializer<QuicChannel> {
    private final AdmissionGate gate;
    private final DirectIoHandler directIoHandler;

    private Acceptor(AdmissionGate gate, DirectIoHandler directIoHandler) {
      this.gate = gate;
      this.directIoHandler = directIoHandler;
    }

    @Override
    protected void initChannel(QuicChannel channel) {
      AdmissionControl.Ticket ticket =
          gate.claim()
              .orElseThrow(() -> new IllegalStateException("the connection was not admitted"));
      var remote = (InetSocketAddress) channel.remoteSocketAddress();
      var connection = new QuicConnection(channel, false, remote, directIoHandler, options);
      counters().addStarted();
      ConnectionSetup.add(connection, application, new AcceptedConnection(connection, ticket));
    }
  }

  /// The admission ticket and handshake deadline of an accepted connection.
  private final class AcceptedConnection implements ConnectionDriver.Lifecycle {
    private final QuicConnection connection;
    private final AdmissionControl.Ticket ticket;

    /// The scheduled handshake timeout. It is cancelled as early as possible, because the scheduled
    /// task keeps the connection from being garbage collected.
    private final Future<?> deadline;

    private AcceptedConnection(QuicConnection connection, AdmissionControl.Ticket ticket) {
      this.connection = connection;
      this.ticket = ticket;
      long timeoutNs = admission.limits().handshakeTimeout().toNanos();
      deadline =
          connection
              .channel()
              .eventLoop()
              .schedule(this::onHandshakeTimeout, timeoutNs, TimeUnit.NANOSECONDS);
    }

    @Override
    public Optional<PeerIdentity> verify(SSLEngine engine) {
      return tls.verify(engine);
    }

    @Override
    public boolean establish() {
      boolean _ = deadline.cancel(false);
      boolean admitted = ticket.establish();
      if (admitted) {
        counters().addEstablished();
      }
      return admitted;
    }

    private void onHandshakeTimeout() {
      ticket.releaseTimedOut();
      connection.closeAs(
          false, 0, new CloseReason(CloseReason.Kind.HANDSHAKE_TIMEOUT, 0, "handshake timeout"));
    }

    @Override
    public void onClosed(CloseReason reason) {
      boolean _ = deadline.cancel(false);
      ticket.release();
      counters().addEnded(reason.kind());
    }
  }

  /// Returns the server's admission control, which counts accepted and rejected connections.
  public AdmissionControl admission() {
    return admission;
  }

  /// Returns the listening address.
  public InetSocketAddress localAddress() {
    return localAddresses().getFirst();
  }

  @Override
  ChannelSet channels() {
    return channels;
  }
}
