package org.vexor.masque.ip.port;

import io.netty.buffer.ByteBuf;
import java.util.Optional;
import org.vexor.packet.EngineThread;

/// The local source and sink of tunneled IP packets: a TUN interface, or a user-space stack.
public interface IpPort extends AutoCloseable {
  /// Receives the packets that the port reads. Called on the port's own thread, or on the thread
  /// that was passed to [#start].
  interface Receiver {
    /// Called with a complete IP packet, which is valid only during the call.
    void packet(ByteBuf packet);
  }

  /// Starts delivering packets. Call it once.
  ///
  /// @param engineThread the packet engine thread on which all tunnels run, if they share one.
  ///   Reading the port on that thread avoids a thread handoff for each packet.
  void start(Receiver receiver, Optional<EngineThread> engineThread);

  /// Writes a packet, or drops it. Thread-safe.
  ///
  /// @param packet neither released nor modified
  void send(ByteBuf packet);

  /// Closes the port, discarding packets in flight.
  @Override
  void close();
}
