package org.vexor.quic;

import io.netty.handler.codec.quic.QLogConfiguration;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicCodecBuilder;
import io.netty.handler.codec.quic.QuicCongestionControlAlgorithm;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.vexor.quic.direct.PacketIntake;

/// Applies [EndpointOptions] to Netty's codec builders.
final class Codecs {
  /// The `active_connection_id_limit` transport parameter, which also bounds the number of network
  /// paths that quiche tracks. With the default of 2, a connection fails at its second NAT
  /// rebinding.
  private static final long ACTIVE_CONNECTION_ID_LIMIT = 8;

  /// The length of quiche's send queue; see [DatagramSender].
  private static final int SEND_QUEUE_DATAGRAMS = 32;

  private Codecs() {}

  static QuicClientCodecBuilder client(EndpointOptions options) {
    return apply(new QuicClientCodecBuilder(), options);
  }

  static QuicServerCodecBuilder server(EndpointOptions options) {
    return apply(new QuicServerCodecBuilder(), options);
  }

  private static <B extends QuicCodecBuilder<B>> B apply(B builder, EndpointOptions options) {
    builder
        .maxIdleTimeout(options.idleTimeout().toMillis(), TimeUnit.MILLISECONDS)
        .maxSendUdpPayloadSize(options.maxUdpPayloadBytes())
        .maxRecvUdpPayloadSize(options.maxReceivedUdpPayloadBytes())
        .discoverPmtu(options.discoverPathMtu())
        .initialMaxData(options.connectionWindowBytes())
        .initialMaxStreamDataBidirectionalLocal(options.streamWindowBytes())
        .initialMaxStreamDataBidirectionalRemote(options.streamWindowBytes())
        .initialMaxStreamDataUnidirectional(options.streamWindowBytes())
        .initialMaxStreamsBidirectional(options.bidirectionalStreams())
        .initialMaxStreamsUnidirectional(options.unidirectionalStreams())
        .activeConnectionIdLimit(ACTIVE_CONNECTION_ID_LIMIT)
        .localConnectionIdLength(PacketIntake.ID_BYTES)
        .initialCongestionWindowPackets(options.initialWindowPackets())
        .hystart(options.hystart())
        .activeMigration(options.migration())
        .congestionControlAlgorithm(
            switch (options.congestionControl()) {
              case CUBIC -> QuicCongestionControlAlgorithm.CUBIC;
              case RENO -> QuicCongestionControlAlgorithm.RENO;
              case BBR -> QuicCongestionControlAlgorithm.BBR;
            });
    if (options.datagramQueue() > 0) {
      builder.datagram(
          options.datagramQueue(), Math.min(options.datagramQueue(), SEND_QUEUE_DATAGRAMS));
    }
    return builder;
  }

  /// Returns a configuration that writes one qlog file per connection into `directory`. The
  /// directory is created if necessary, because Netty writes separate files only if the path is an
  /// existing directory.
  static QLogConfiguration qlog(Path directory) {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create the qlog directory " + directory, e);
    }
    return new QLogConfiguration(directory.toString(), "vexor", "Vexor QUIC connection");
  }
}
