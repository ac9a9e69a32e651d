package org.vexor.quic;

import java.net.InetSocketAddress;
import java.util.List;
import org.apiguardian.api.API;

/// One or more UDP ports that carry QUIC: a [QuicServer] or a [QuicClient]. Thread-safe.
@API(status = API.Status.STABLE)
public abstract sealed class QuicEndpoint implements AutoCloseable permits QuicServer, QuicClient {
  private final DatagramTransport transport;
  private final EndpointCounters counters = new EndpointCounters();

  /// Whether packets of established connections bypass Netty's pipeline.
  final boolean directIo;

  QuicEndpoint(DatagramTransport transport, boolean directIo) {
    this.directIo = directIo;
    this.transport = transport;
  }

  /// Returns the endpoint's datagram channels, which are bound to its UDP ports.
  abstract ChannelSet channels();

  /// Returns the bound address of each channel. If channels share a port, the address appears once
  /// for each of them.
  public final List<InetSocketAddress> localAddresses() {
    return channels().addresses();
  }

  public final DatagramTransport transport() {
    return transport;
  }

  public final EndpointCounters counters() {
    return counters;
  }

  /// Closes all connections and ports, and waits until the ports are closed. Must not be called on
  /// one of the endpoint's event loops.
  @Override
  public final void close() {
    channels().close();
  }
}
