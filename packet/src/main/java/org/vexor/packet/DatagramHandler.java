package org.vexor.packet;

import java.nio.ByteBuffer;
import org.apiguardian.api.API;

/// Handles the datagrams that a [PacketPort] receives. It is called on the thread of the port's
/// [PacketEngine].
///
/// A handler may send on any port of the engine and may close ports. It must not call
/// [PacketEngine#doWork], [PacketEngine#await] or [PacketEngine#close].
@FunctionalInterface
@API(status = API.Status.STABLE)
public interface DatagramHandler {
  /// Handles a datagram.
  ///
  /// @param port the receiving port
  /// @param datagram a reused flyweight, valid until this method returns
  void onDatagram(PacketPort port, Datagram datagram);

  /// Called from [PacketEngine#doWork] or [PacketPort#flush] when the
  /// [connected][PacketPort#connect] peer's host returned ICMP port unreachable, which means that
  /// earlier datagrams were lost.
  default void onPeerRefused(PacketPort port) {}

  /// Called from [PacketEngine#doWork] or [PacketPort#flush] when a sent datagram caused an ICMP
  /// port unreachable error, whether or not the port is connected. Requires
  /// [PortSetting#REPORT_UNDELIVERED]. ICMP errors can be spoofed, so compare `quoted` with what
  /// was sent before trusting the error.
  ///
  /// @param to the datagram's destination
  /// @param quoted the start of the datagram's payload, as quoted in the ICMP message; valid until
  ///   this method returns
  default void onUndelivered(PacketPort port, Endpoint to, ByteBuffer quoted) {}
}
