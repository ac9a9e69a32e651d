package org.vexor.masque.client;

import io.netty.buffer.ByteBuf;
import java.util.List;
import org.apiguardian.api.API;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.packet.Endpoint;

/// A UDP tunnel through a MASQUE proxy, to one target or to a public port that is bound on the
/// proxy. It is reopened whenever it is lost, until it is closed. Thread-safe.
@API(status = API.Status.STABLE)
public interface UdpTunnel extends AutoCloseable {
  UdpTarget target();

  /// Sends a payload without a delivery guarantee. While the tunnel is not open, a limited number
  /// of payloads are queued.
  ///
  /// @param payload the payload, which may be empty; the tunnel releases it
  /// @return false if the payload was dropped; drops appear in [#counters]
  boolean send(ByteBuf payload);

  /// Returns whether [#send] would accept a payload now, rather than drop it.
  boolean isWritable();

  /// The current maximum payload size, which follows the path MTU; 0 while the tunnel is not open.
  /// Larger payloads are dropped and counted.
  int maxPayloadBytes();

  TunnelState state();

  /// Returns the public addresses that the proxy assigned, if this tunnel is open and was created
  /// by [MasqueClient#bind]. Otherwise returns an empty list.
  default List<Endpoint> publicAddresses() {
    return List.of();
  }

  /// Returns a snapshot of the payload counters.
  TunnelCounters counters();

  /// Closes the tunnel, dropping queued payloads.
  @Override
  void close();
}
