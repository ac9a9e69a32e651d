package org.vexor.masque.proxy;

import java.net.InetSocketAddress;
import java.time.Duration;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.Selection;
import org.vexor.packet.select.Wanted;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.tls.TlsOptions;

/// The options of a proxy that are fixed at start-up.
///
/// @param name its name in `Proxy-Status`, and for loop detection in `Via`
/// @param listen the address for both UDP and TCP; port 0 selects an ephemeral one
/// @param tls its certificate, and the verification of client certificates
/// @param cores the number of packet event loops, each with an engine
/// @param http3 whether to serve HTTP/3 on UDP
/// @param tcp whether to serve HTTP/2 and HTTP/1.1 on TCP
/// @param quic the options of client connections
/// @param packets the backend of the HTTP/3 port; target sockets always use the kernel
public record ProxyOptions(
    String name,
    InetSocketAddress listen,
    TlsOptions tls,
    int cores,
    boolean http3,
    boolean tcp,
    EndpointOptions quic,
    Selection packets) {
  /// The receive window of a stream, as for HTTP/2. There is no connection-level limit, which
  /// streams to slow targets would exhaust for all others.
  private static final long STREAM_WINDOW_BYTES = 1 << 20;

  /// The largest UDP payload on Ethernet with IPv6, so that tunnels carry full QUIC packets
  /// (Firefox sends 1,252 bytes, Chrome 1,350). It is probed within the first round trip; narrower
  /// paths use less.
  public static final int PACKET_BYTES = 1_452;

  /// Each frame holds any QUIC packet on Ethernet. Few are needed, since QUIC releases each at once
  /// and bursts wait in the socket buffers.
  private static final EngineOptions ENGINE = new EngineOptions(2_048, 2_048, 1_024);

  /// Tunnels end with their connection, and must survive two idle minutes (RFC 9298 §3.1).
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

  /// A few duty cycles' worth in each direction. Under overload a longer queue would delay every
  /// datagram instead of dropping some.
  private static final int DATAGRAM_QUEUE = 512;

  /// The control stream, two QPACK streams, and reserved (GREASE) streams.
  private static final int UNIDIRECTIONAL_STREAMS = 16;

  public ProxyOptions {
    if (name.isEmpty() || !name.chars().allMatch(c -> c > ' ' && c < 0x7f && c != ',')) {
      throw new IllegalArgumentException(
          "proxy name '"
              + name
              + "' must consist of printable characters without spaces or commas");
    }
    if (cores < 1) {
      throw new IllegalArgumentException("a proxy needs at least one core, not " + cores);
    }
    if (cores > 1 && packets.wanted() == Wanted.AF_XDP) {
      throw new IllegalArgumentException(
          "the proxy supports AF_XDP on one core only, but %d were requested".formatted(cores));
    }
    if (!http3 && !tcp) {
      throw new IllegalArgumentException("the proxy must listen on UDP, TCP or both");
    }
  }

  /// Options for a proxy on kernel sockets.
  public ProxyOptions(
      String name,
      InetSocketAddress listen,
      TlsOptions tls,
      int cores,
      boolean http3,
      boolean tcp,
      EndpointOptions quic) {
    this(name, listen, tls, cores, http3, tcp, quic, packets(Endpoint.of(listen), Wanted.UDP));
  }

  /// A backend selection with buffers sized for a proxy.
  ///
  /// @param wanted with [Wanted#AUTO], each core gets the best backend that is still available
  public static Selection packets(Endpoint listen, Wanted wanted) {
    return Selection.automatic(listen).withWanted(wanted).withEngine(ENGINE);
  }

  /// The default options of client connections.
  public static EndpointOptions quic(int streamsPerConnection) {
    return EndpointOptions.DEFAULT
        .withIdleTimeout(IDLE_TIMEOUT)
        .withPathMtu(PACKET_BYTES, true)
        .withStreams(streamsPerConnection, UNIDIRECTIONAL_STREAMS)
        .withDatagramQueue(DATAGRAM_QUEUE)
        .withWindows(EndpointOptions.UNBOUNDED_BYTES, STREAM_WINDOW_BYTES)
        .withHystart(false);
  }
}
