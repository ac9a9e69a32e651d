package org.vexor.quic;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/// The transport parameters (RFC 9000 §18.2) and quiche settings of an endpoint's connections.
///
/// @param idleTimeout the local idle timeout; the smaller of the two endpoints' values applies
/// @param maxUdpPayloadBytes the largest packet to send; an Ethernet frame holds 1,472 bytes over
///   IPv4 and 1,452 over IPv6
/// @param discoverPathMtu whether to start at 1,200 bytes and probe up to the maximum; the port
///   must not fragment. Without discovery, a path with a smaller MTU is a black hole
/// @param maxReceivedUdpPayloadBytes the largest packet that the peer may send, including MTU
///   probes. Lower it for a tunnel that closes on an oversized packet
/// @param connectionWindowBytes the flow control window of a connection
/// @param streamWindowBytes the flow control window of a stream
/// @param bidirectionalStreams the peer's limit of concurrent bidirectional streams
/// @param unidirectionalStreams the peer's limit of concurrent unidirectional streams
/// @param datagramQueue the queue length for datagrams (RFC 9221) in each direction; 0 disables
///   them
/// @param congestionControl the congestion control algorithm
/// @param hystart whether slow start ends when the round-trip time grows (HyStart++, RFC 9406).
///   Behind a standing queue it always does, and the window then grows by only tens of packets a
///   second. Tunnelled traffic has its own congestion control
/// @param migration whether the peer may migrate to another address
/// @param qlogFolder the directory for one qlog file per connection
/// @param initialWindowPackets the initial congestion window, in packets of 1,200 bytes
public record EndpointOptions(
    Duration idleTimeout,
    int maxUdpPayloadBytes,
    boolean discoverPathMtu,
    int maxReceivedUdpPayloadBytes,
    long connectionWindowBytes,
    long streamWindowBytes,
    long bidirectionalStreams,
    long unidirectionalStreams,
    int datagramQueue,
    CongestionControl congestionControl,
    boolean hystart,
    boolean migration,
    Optional<Path> qlogFolder,
    int initialWindowPackets) {
  /// A connection window that leaves flow control to the streams. With a smaller one, a few unread
  /// streams can block all others (RFC 9000 §4.1).
  public static final long UNBOUNDED_BYTES = 1L << 60;

  /// The UDP payload size that every QUIC path must support (RFC 9000 §14).
  public static final int SMALLEST_MTU = 1_200;

  /// The maximum UDP payload, and the default of RFC 9000 §18.2.
  private static final int MAX_UDP_PAYLOAD = 65_527;

  /// The recommendation of RFC 9002 §7.2.
  private static final int DEFAULT_WINDOW_PACKETS = 10;

  /// 128 transactions of 1,232 bytes, as in Agave's tpu-client-next, so that a burst needs one
  /// flight.
  private static final int TPU_WINDOW_PACKETS = 132;

  /// The defaults, with flow control windows for 1 Gbit/s at a round-trip time of 64 ms.
  public static final EndpointOptions DEFAULT =
      new EndpointOptions(
          Duration.ofSeconds(30),
          1_452,
          true,
          MAX_UDP_PAYLOAD,
          8 << 20,
          4 << 20,
          100,
          100,
          1_024,
          CongestionControl.CUBIC,
          true,
          true,
          Optional.empty());

  /// Options for a TPU client, which only sends on streams that it opens.
  public static final EndpointOptions SOLANA_CLIENT =
      DEFAULT
          .withStreams(0, 0)
          .withDatagramQueue(0)
          .withMigration(false)
          .withInitialWindow(TPU_WINDOW_PACKETS);

  /// A congestion control algorithm.
  public enum CongestionControl {
    CUBIC,
    RENO,
    BBR
  }

  public EndpointOptions {
    if (idleTimeout.isNegative() || idleTimeout.isZero()) {
      throw new IllegalArgumentException("the idle timeout must be positive, got " + idleTimeout);
    }
    if (maxUdpPayloadBytes < SMALLEST_MTU || maxUdpPayloadBytes > 0xffff) {
      throw new IllegalArgumentException(
          "UDP payload " + maxUdpPayloadBytes + " is not between 1200 and 65535 bytes");
    }
    if (maxReceivedUdpPayloadBytes < SMALLEST_MTU || maxReceivedUdpPayloadBytes > MAX_UDP_PAYLOAD) {
      throw new IllegalArgumentException(
          "received UDP payload "
              + maxReceivedUdpPayloadBytes
              + " is not between 1200 and 65527 bytes");
    }
    if (connectionWindowBytes < 0
        || streamWindowBytes < 0
        || bidirectionalStreams < 0
        || unidirectionalStreams < 0
        || datagramQueue < 0) {
      throw new IllegalArgumentException(
          "flow control windows, stream limits and queue sizes must not be negative");
    }
    if (initialWindowPackets < 2) {
      throw new IllegalArgumentException(
          "the initial congestion window must be at least 2 packets, got " + initialWindowPackets);
    }
  }

  /// Uses the initial congestion window of RFC 9002.
  public EndpointOptions(
      Duration idleTimeout,
      int maxUdpPayloadBytes,
      boolean discoverPathMtu,
      int maxReceivedUdpPayloadBytes,
      long connectionWindowBytes,
      long streamWindowBytes,
      long bidirectionalStreams,
      long unidirectionalStreams,
      int datagramQueue,
      CongestionControl congestionControl,
      boolean hystart,
      boolean migration,
      Optional<Path> qlogFolder) {
    this(
        idleTimeout,
        maxUdpPayloadBytes,
        discoverPathMtu,
        maxReceivedUdpPayloadBytes,
        connectionWindowBytes,
        streamWindowBytes,
        bidirectionalStreams,
        unidirectionalStreams,
        datagramQueue,
        congestionControl,
        hystart,
        migration,
        qlogFolder,
        DEFAULT_WINDOW_PACKETS);
  }

  public EndpointOptions withInitialWindow(int packets) {
    return with(builder -> builder.initialWindowPackets = packets);
  }

  public EndpointOptions withIdleTimeout(Duration timeout) {
    return with(builder -> builder.idleTimeout = timeout);
  }

  public EndpointOptions withPathMtu(int largestUdpPayloadBytes, boolean discover) {
    return with(
        builder -> {
          builder.maxUdpPayloadBytes = largestUdpPayloadBytes;
          builder.discoverPathMtu = discover;
        });
  }

  public EndpointOptions withMaxReceived(int largestUdpPayloadBytes) {
    return with(builder -> builder.maxReceivedUdpPayloadBytes = largestUdpPayloadBytes);
  }

  public EndpointOptions withWindows(long connectionBytes, long streamBytes) {
    return with(
        builder -> {
          builder.connectionWindowBytes = connectionBytes;
          builder.streamWindowBytes = streamBytes;
        });
  }

  public EndpointOptions withStreams(long bidirectional, long unidirectional) {
    return with(
        builder -> {
          builder.bidirectionalStreams = bidirectional;
          builder.unidirectionalStreams = unidirectional;
        });
  }

  public EndpointOptions withDatagramQueue(int datagrams) {
    return with(builder -> builder.datagramQueue = datagrams);
  }

  public EndpointOptions withCongestionControl(CongestionControl algorithm) {
    return with(builder -> builder.congestionControl = algorithm);
  }

  public EndpointOptions withHystart(boolean on) {
    return with(builder -> builder.hystart = on);
  }

  public EndpointOptions withMigration(boolean allowed) {
    return with(builder -> builder.migration = allowed);
  }

  public EndpointOptions withQlog(Path folder) {
    return with(builder -> builder.qlogFolder = Optional.of(folder));
  }

  private EndpointOptions with(Consumer<Builder> change) {
    var builder = new Builder(this);
    change.accept(builder);
    return builder.options();
  }

  /// A mutable copy of the options.
  private static final class Builder {
    private Duration idleTimeout;
    private int maxUdpPayloadBytes;
    private boolean discoverPathMtu;
    private int maxReceivedUdpPayloadBytes;
    private long connectionWindowBytes;
    private long streamWindowBytes;
    private long bidirectionalStreams;
    private long unidirectionalStreams;
    private int datagramQueue;
    private CongestionControl congestionControl;
    private boolean hystart;
    private boolean migration;
    private Optional<Path> qlogFolder;
    private int initialWindowPackets;

    private Builder(EndpointOptions from) {
      idleTimeout = from.idleTimeout;
      maxUdpPayloadBytes = from.maxUdpPayloadBytes;
      discoverPathMtu = from.discoverPathMtu;
      maxReceivedUdpPayloadBytes = from.maxReceivedUdpPayloadBytes;
      connectionWindowBytes = from.connectionWindowBytes;
      streamWindowBytes = from.streamWindowBytes;
      bidirectionalStreams = from.bidirectionalStreams;
      unidirectionalStreams = from.unidirectionalStreams;
      datagramQueue = from.datagramQueue;
      congestionControl = from.congestionControl;
      hystart = from.hystart;
      migration = from.migration;
      qlogFolder = from.qlogFolder;
      initialWindowPackets = from.initialWindowPackets;
    }

    private EndpointOptions options() {
      return new EndpointOptions(
          idleTimeout,
          maxUdpPayloadBytes,
          discoverPathMtu,
          maxReceivedUdpPayloadBytes,
          connectionWindowBytes,
          streamWindowBytes,
          bidirectionalStreams,
          unidirectionalStreams,
          datagramQueue,
          congestionControl,
          hystart,
          migration,
          qlogFolder,
          initialWindowPackets);
    }
  }
}
