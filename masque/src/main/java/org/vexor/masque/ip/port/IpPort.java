package org.vexor.masque.ip.port;

import io.netty.buffer.ByteBuf;
import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.packet.EngineThread;

/// The local source and sink of tunneled IP packets: a TUN interface, or a user-space stack.
@API(status = API.Status.STABLE)
public interface IpPort extends AutoCloseable {
  /// Receives the packets that the port reads. It is called on the port's own thread, or on the
  /// packet engine thread that was passed to [#start].
  interface Receiver {
    /// Called with a complete IP packet, which is valid only during the call.
    void packet(ByteBuf packet);
  }

  /// Starts delivering packets to `receiver`. Call it once.
  ///
  /// @param engineThread the network I/O (packet engine) thread on which all tunnels run, if they
  ///   share one. Reading the port on that thread avoids a thread handoff for each packet.
  void start(Receiver receiver, Optional<EngineThread> engineThread);

  /// Writes a packet from a tunnel to the port, or drops the packet if it cannot be written.
  /// Thread-safe.
  ///
  /// @param packet the packet, which this method neither releases nor modifies
  void send(ByteBuf packet);

  /// Like [#send] for a packet with valid lengths, which the port may hold until this thread calls
  /// [#flush].
  default void write(ByteBuf packet) {
    send(packet);
  }

  /// Sends the packets that this thread has written. Tunnels call it after each batch.
  default void flush() {}

  /// Closes the port, discarding packets in flight.
  @Override
  void close();
}
