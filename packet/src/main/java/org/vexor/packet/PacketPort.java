package org.vexor.packet;

import java.lang.foreign.MemorySegment;
import org.apiguardian.api.API;

/// A bound UDP port. Unless noted, use it only on the thread of its [PacketEngine].
///
/// To send a datagram, reserve space in the send buffer, write the payload there, and commit it.
/// The backend can then add its headers in place, in front of the payload:
///
/// ```java
/// long offset = port.reserve(length);
/// if (offset >= 0) {
///   MemorySegment.copy(payload, 0, port.sendSegment(), offset, length);
///   port.commit(length, peer.high(), peer.low(), peer.port());
/// }
/// ```
@API(status = API.Status.STABLE)
public interface PacketPort extends AutoCloseable {
  /// Returned by [#reserve] if the send queue is full. Call [#flush], or retry after the next
  /// [PacketEngine#doWork].
  long FULL = -1;

  /// Returned by `reserve` if the length exceeds [#maxPayloadBytes]. Counted as
  /// [DropReason#SEND_TOO_LARGE].
  long TOO_LARGE = -2;

  /// Returned by `reserve` if the port is closed.
  long CLOSED = -3;

  /// The bound address, with the actual port if 0 was requested. Thread-safe.
  Endpoint localEndpoint();

  /// The largest payload that this port can send or receive, in bytes.
  int maxPayloadBytes();

  /// Reserves space for one datagram of at most `lengthBytes`.
  ///
  /// @return the offset of the payload in [#sendSegment], or [#FULL], [#TOO_LARGE] or [#CLOSED]
  /// @throws IllegalStateException if the previous reservation was neither committed nor cancelled
  long reserve(int lengthBytes);

  /// The segment that offsets from [#reserve] refer to. It does not change while the port is open.
  MemorySegment sendSegment();

  /// Queues the first `lengthBytes` of the reservation for the next [#flush] or
  /// [PacketEngine#doWork].
  ///
  /// @param high the upper 64 bits of the destination address, which is an IPv6 or an IPv4-mapped
  ///   address, as in [Endpoint]
  /// @param low the lower 64 bits of the destination address
  /// @param port the destination port
  void commit(int lengthBytes, long high, long low, int port);

  /// Like [#commit(int, long, long, int)], with an explicit source address for a port that is bound
  /// to the wildcard address. By default such a port sends from the local address that the peer
  /// last sent to, because a client with a connected socket accepts replies only from that address.
  /// If that address is unknown, the port uses the route's source address.
  ///
  /// The default source address is used if `fromHigh` and `fromLow` are both 0, if the address is
  /// not local, or if the backend cannot set a source address.
  ///
  /// @param fromHigh the upper 64 bits of the source address
  /// @param fromLow the lower 64 bits of the source address
  default void commit(int lengthBytes, long high, long low, int port, long fromHigh, long fromLow) {
    commit(lengthBytes, high, low, port);
  }

  /// Cancels the current reservation.
  void cancel();

  /// Reserves, copies and commits a datagram.
  ///
  /// @return false if [#reserve] failed
  default boolean send(MemorySegment source, long offset, int lengthBytes, Endpoint to) {
    long at = reserve(lengthBytes);
    if (at < 0) {
      return false;
    }
    MemorySegment.copy(source, offset, sendSegment(), at, lengthBytes);
    commit(lengthBytes, to.high(), to.low(), to.port());
    return true;
  }

  /// Submits the committed datagrams to the kernel, or to the tunnel or simulated network. Those
  /// for which there is no buffer space yet stay queued.
  ///
  /// @return the number of datagrams that were accepted for sending
  int flush();

  /// The number of datagrams that are committed but not yet sent or dropped.
  int queued();

  /// Connects the port to a peer. The port then receives only from this peer, and reports ICMP port
  /// unreachable errors through [DatagramHandler#onPeerRefused]. It can still send to other
  /// addresses, and datagrams from other sources that have already arrived may still be delivered.
  /// The AF_XDP backend filters only the datagrams that arrive through its kernel socket.
  ///
  /// @return false if the backend does not support connecting
  /// @throws PortException if the system call fails, for example without a route to the peer
  default boolean connect(Endpoint peer) {
    return false;
  }

  /// Reverts [#connect]. Does nothing if the port is not connected.
  default void disconnect() {}

  /// Sets a socket option.
  ///
  /// @return false if the backend does not support the option
  /// @throws PortException if the kernel rejects the value
  default boolean set(PortSetting setting, int value) {
    return false;
  }

  /// Makes [Datagram#receivedNs] the kernel's receive time, from SO_TIMESTAMPNS or the XDP program.
  /// This costs a clock reading per packet. A datagram that waits for more than a minute appears
  /// one minute old, and one that waits while the wall clock steps can have a wrong time.
  ///
  /// @return false if the backend has no timestamps, as with JDK sockets and tunnels
  default boolean enableTimestamps() {
    return false;
  }

  /// Lets the backend deliver datagrams whose UDP checksum is wrong. Call it only if the handler
  /// authenticates every payload, as QUIC does. It saves AF_XDP a pass over each payload; other
  /// backends still verify the checksum. Thread-safe.
  default void skipChecksums() {}

  /// Enables a filter that drops datagrams which are shorter than a Solana shred (a fragment of a
  /// block), or have another shred version (the cluster's identifier), before they reach this
  /// process. The filter is best effort, so the handler must still validate each datagram.
  ///
  /// The drops are counted by [TrafficCounters#filtered]. The kernel keeps these counts per NIC
  /// queue and not per port, so enable the filter on only one port number of an interface.
  ///
  /// @param shredVersion the expected version, 0 to 65535; a negative value turns the filter off
  /// @return false if the backend has no such filter. AF_XDP is the only backend that has one
  default boolean requireShreds(int shredVersion) {
    return false;
  }

  /// Joins a multicast group. A port that is bound to a group address has already joined that
  /// group, so this is for ports on the wildcard address.
  ///
  /// @param group the group address; its port is ignored
  /// @param interfaceIndex the interface to join on
  /// @return false if the backend does not support multicast
  /// @throws PortException if the system call fails
  default boolean join(Endpoint group, int interfaceIndex) {
    return false;
  }

  /// Leaves a multicast group. The parameters and result are those of [#join].
  default boolean leave(Endpoint group, int interfaceIndex) {
    return false;
  }

  /// The port's traffic and drop counters. The kernel's drops may appear two seconds late. On
  /// AF_XDP, only [PacketEngine#counters] has the drops that several ports could have had, such as
  /// those of their allowlists. Thread-safe.
  TrafficCounters counters();

  /// Whether the port is open. Thread-safe.
  boolean isOpen();

  /// Flushes once, counts unsent datagrams as dropped and stops receiving.
  @Override
  void close();
}
