package org.vexor.masque.client;

import io.netty.buffer.ByteBuf;
import java.util.List;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.packet.Endpoint;

/// A UDP tunnel to one target, which reconnects until it is closed. Thread-safe.
public interface UdpTunnel extends AutoCloseable {
  UdpTarget target();

  /// Sends a payload unreliably. A limited number are queued while the tunnel is not open.
  ///
  /// @param payload released by the tunnel; may be empty
  /// @return false if it was dropped, which is counted
  boolean send(ByteBuf payload);

  /// Whether [#send] would queue a payload now.
  boolean isWritable();

  /// The current maximum payload size, which follows the path MTU; 0 while the tunnel is not open.
  /// Larger payloads are dropped and counted.
  int maxPayloadBytes();

  TunnelState state();

  /// The public addresses of an open bound port; otherwise empty.
  default List<Endpoint> publicAddresses() {
    return List.of();
  }

  TunnelCounters counters();

  /// Closes the tunnel, dropping queued payloads.
  @Override
  void close();
}
