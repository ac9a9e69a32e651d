package org.vexor.packet;

import java.util.List;
import org.apiguardian.api.API;

/// The options for opening a port.
///
/// @param bind the local address; port 0 selects an ephemeral port
/// @param receiveBufferBytes the requested SO_RCVBUF, if the backend has a socket
/// @param sendBufferBytes the requested SO_SNDBUF, if the backend has a socket
/// @param reusePort whether to set SO_REUSEPORT, with which several engines can bind the same port
///   and each receives a share of the flows
/// @param reuseAddress whether to set SO_REUSEADDR, with which sockets that all set it can bind the
///   same port on overlapping addresses, such as the wildcard and a specific address
/// @param senders the allowed source networks; an empty list allows all sources. Datagrams from
///   other sources are dropped and counted as [DropReason#RECEIVE_NOT_ALLOWED]. With AF_XDP, the
///   XDP program drops them in the kernel
@API(status = API.Status.STABLE)
public record PortOptions(
    Endpoint bind,
    int receiveBufferBytes,
    int sendBufferBytes,
    boolean reusePort,
    boolean reuseAddress,
    List<Subnet> senders) {
  /// The SO_RCVBUF of ports that receive shreds. It holds the backlog of a pause, or of JIT
  /// compilation at start-up. Without CAP_NET_ADMIN, net.core.rmem_max caps it.
  ///
  /// @hidden
  public static final int SHRED_RECEIVE_BUFFER_BYTES = 32 << 20;

  /// The default SO_RCVBUF. It holds about 30 ms of traffic at Solana mainnet's burst rate of about
  /// 100,000 shreds (datagrams of about 1,200 bytes) per second.
  private static final int DEFAULT_RECEIVE_BUFFER_BYTES = 4 << 20;

  private static final int DEFAULT_SEND_BUFFER_BYTES = 1 << 20;

  /// Creates options that allow all senders.
  public PortOptions(
      Endpoint bind,
      int receiveBufferBytes,
      int sendBufferBytes,
      boolean reusePort,
      boolean reuseAddress) {
    this(bind, receiveBufferBytes, sendBufferBytes, reusePort, reuseAddress, List.of());
  }

  public PortOptions {
    senders = List.copyOf(senders);
    if (receiveBufferBytes <= 0 || sendBufferBytes <= 0) {
      throw new IllegalArgumentException(
          "buffer sizes must be positive: receive "
              + receiveBufferBytes
              + ", send "
              + sendBufferBytes);
    }
  }

  /// Returns the default options for a local address.
  public static PortOptions bind(Endpoint endpoint) {
    return new PortOptions(
        endpoint, DEFAULT_RECEIVE_BUFFER_BYTES, DEFAULT_SEND_BUFFER_BYTES, false, false);
  }

  /// Returns a copy with another local address.
  public PortOptions withBind(Endpoint localAddress) {
    return new PortOptions(
        localAddress, receiveBufferBytes, sendBufferBytes, reusePort, reuseAddress, senders);
  }

  public PortOptions withReusePort() {
    return new PortOptions(bind, receiveBufferBytes, sendBufferBytes, true, reuseAddress, senders);
  }

  /// Returns a copy that accepts datagrams only from these networks, or from all if the list is
  /// empty.
  public PortOptions withSenders(List<Subnet> allowed) {
    return new PortOptions(
        bind, receiveBufferBytes, sendBufferBytes, reusePort, reuseAddress, allowed);
  }

  /// Returns whether [#senders] allows datagrams from a source address.
  ///
  /// @param high the upper 64 bits of the IPv6 or IPv4-mapped address, as in [Endpoint]
  /// @param low the lower 64 bits of the address
  public boolean admits(long high, long low) {
    for (int i = 0; i < senders.size(); i++) {
      if (senders.get(i).contains(high, low)) {
        return true;
      }
    }
    return senders.isEmpty();
  }

  public PortOptions withReceiveBufferBytes(int bytes) {
    return new PortOptions(bind, bytes, sendBufferBytes, reusePort, reuseAddress, senders);
  }

  public PortOptions withSendBufferBytes(int bytes) {
    return new PortOptions(bind, receiveBufferBytes, bytes, reusePort, reuseAddress, senders);
  }

  public PortOptions withReuseAddress() {
    return new PortOptions(bind, receiveBufferBytes, sendBufferBytes, reusePort, true, senders);
  }
}
