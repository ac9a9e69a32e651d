package org.vexor.masque.ip.port;

import io.netty.buffer.ByteBuf;
import java.util.Optional;
import org.vexor.packet.EngineThread;

/// The local source and sink of tunneled IP packets: a TUN interface, or a user-space stack.
public interface IpPort extends AutoCloseable {
  /// Receives packets, on the port's thread or an engine's.
  interface Receiver {
    /// Called with a complete IP packet, which is valid only during the call.
    void packet(ByteBuf packet);
  }

  /// Starts delivering packets. Call it once.
  ///
  /// @param tunnels the thread that all tunnels share, if any; reading there avoids a handoff
  void start(Receiver receiver, Optional<EngineThread> tunnels);

  /// Writes a packet, or drops it. Thread-safe.
  ///
  /// @param packet neither released nor modified
  void send(ByteBuf packet);

  /// Closes the port, discarding packets in flight.
  @Override
  void close();
}
