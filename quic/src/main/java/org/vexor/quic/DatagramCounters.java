package org.vexor.quic;

import org.apiguardian.api.API;

/// The datagram counters of a connection. While no datagram is being processed, `offered = sent +
/// queued + dropped`.
///
/// A datagram counts as sent once quiche, the QUIC library, accepts it. It is never retransmitted,
/// and loss in the network is not counted. Received datagrams that quiche discards because its
/// receive queue is full are not counted either, so that queue should be long.
///
/// @param offered datagrams passed to [QuicConnection#sendDatagram]
/// @param sent datagrams accepted by quiche
/// @param queued datagrams waiting for quiche to accept them, or for path MTU discovery to end
/// @param queueFull datagrams dropped because the send queue was full
/// @param tooLarge datagrams dropped because they exceed [QuicConnection#maxDatagramBytes]
/// @param unsupported datagrams dropped because the peer has not enabled datagrams
/// @param closed datagrams dropped because the connection was closed
/// @param received incoming datagrams delivered to the application
@API(status = API.Status.STABLE)
public record DatagramCounters(
    long offered,
    long sent,
    long queued,
    long queueFull,
    long tooLarge,
    long unsupported,
    long closed,
    long received) {
  public long dropped() {
    return queueFull + tooLarge + unsupported + closed;
  }
}
