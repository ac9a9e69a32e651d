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
  /// The `active_connection_id_limit`, which also bounds quiche's number of paths. With its default
  /// of 2, the second NAT rebinding loses the connection.
  private static final long ACTIVE_CONNECTION_ID_LIMIT = 8;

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
      builder.datagram(options.datagramQueue(), options.datagramQueue());
    }
    return builder;
  }

  /// Creates the directory first: Netty writes one file per connection only if it exists.
  static QLogConfiguration qlog(Path directory) {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create the qlog directory " + directory, e);
    }
    return new QLogConfiguration(directory.toString(), "vexor", "Vexor QUIC connection");
  }
}
