package org.vexor.quic;

import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.handler.codec.quic.QuicConnectionStats;
import org.apiguardian.api.API;

/// Transport statistics of a connection. The packet and byte counts cover both streams and
/// datagrams.
///
/// @param rttNs the smoothed round-trip time
/// @param congestionWindowBytes the limit on unacknowledged bytes in flight
/// @param pathMtuBytes the current maximum UDP payload size
/// @param deliveryRateBytes the latest estimate of the delivery rate, in bytes per second
/// @param datagrams the counters of unreliable datagrams (RFC 9221)
@API(status = API.Status.STABLE)
public record ConnectionStatistics(
    long packetsSent,
    long packetsReceived,
    long packetsLost,
    long packetsRetransmitted,
    long bytesSent,
    long bytesReceived,
    long bytesLost,
    long rttNs,
    long congestionWindowBytes,
    long pathMtuBytes,
    long deliveryRateBytes,
    DatagramCounters datagrams) {
  static ConnectionStatistics of(
      QuicConnectionStats connectionStats,
      QuicConnectionPathStats pathStats,
      DatagramCounters datagrams) {
    return new ConnectionStatistics(
        connectionStats.sent(),
        connectionStats.recv(),
        connectionStats.lost(),
        connectionStats.retrans(),
        connectionStats.sentBytes(),
        connectionStats.recvBytes(),
        connectionStats.lostBytes(),
        pathStats.rtt(),
        pathStats.cwnd(),
        pathStats.pmtu(),
        pathStats.deliveryRate(),
        datagrams);
  }
}
