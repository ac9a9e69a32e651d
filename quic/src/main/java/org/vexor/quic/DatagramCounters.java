package org.vexor.quic;

/// The datagram counters of a connection. When it is idle, `offered = sent + queued + dropped`.
///
/// A datagram counts as sent once quiche accepts it; it is never retransmitted, and network loss is
/// not counted. When its receive queue is full, quiche silently drops the oldest datagram, so that
/// queue is long.
///
/// @param offered passed to [QuicConnection#sendDatagram]
/// @param sent accepted by quiche
/// @param queued waiting for quiche to accept them
/// @param queueFull dropped because the queue was full
/// @param tooLarge dropped because they exceed the path MTU
/// @param unsupported dropped because the peer has not enabled datagrams
/// @param closed dropped because the connection was closed
/// @param received delivered to the application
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
