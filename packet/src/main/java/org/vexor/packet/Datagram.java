package org.vexor.packet;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.apiguardian.api.API;

/// A flyweight view of a received datagram, valid until the [DatagramHandler] returns.
///
/// To avoid allocation, an IP address is returned as two halves: the upper and the lower 64 bits of
/// an IPv6 address. An IPv4 address has the IPv4-mapped form `::ffff:a.b.c.d`, as in [Endpoint].
@API(status = API.Status.STABLE)
public interface Datagram {
  /// Returned by [#retain] if the engine has no spare frame (receive buffer). The handler must then
  /// copy or drop the datagram.
  long NOT_RETAINED = -1;

  /// Returns the memory that holds the payload. All frames (receive buffers) of an engine share one
  /// or a few long-lived segments.
  MemorySegment segment();

  /// The offset of the payload in [#segment].
  long offset();

  /// The payload length in bytes.
  int length();

  /// The upper 64 bits of the source address.
  long sourceHigh();

  /// The lower 64 bits of the source address.
  long sourceLow();

  /// The source port.
  int sourcePort();

  /// The upper 64 bits of the destination address, such as a local or a multicast address. Both
  /// halves are 0 if the address is unknown. With JDK sockets, that can happen on a port that is
  /// bound to the wildcard address, for example for a multicast address or an address that was
  /// recently added to the host.
  default long targetHigh() {
    return 0;
  }

  /// The lower 64 bits of the destination address. See [#targetHigh].
  default long targetLow() {
    return 0;
  }

  /// The index of the receiving interface, or 0 if unknown.
  default int interfaceIndex() {
    return 0;
  }

  /// The time at which the engine read this datagram's batch, in nanoseconds of `System.nanoTime`
  /// or the engine's clock. After [PacketPort#enableTimestamps], it is the earlier time at which
  /// the kernel received the datagram.
  long receivedNs();

  /// Retains the frame that holds this datagram, so that the payload stays valid at the same
  /// segment and offset after the handler returns.
  ///
  /// @return a handle to pass to [PacketEngine#release] exactly once, or [#NOT_RETAINED]
  long retain();

  /// Like [#retain], but only if the frame is not needed to receive the longest possible burst.
  ///
  /// @hidden
  default long retainIfSpare() {
    return NOT_RETAINED;
  }

  /// Returns a copy of the payload. Allocates.
  default byte[] toByteArray() {
    return segment().asSlice(offset(), length()).toArray(ValueLayout.JAVA_BYTE);
  }

  /// Returns the source address and port. Allocates.
  default Endpoint source() {
    return new Endpoint(sourceHigh(), sourceLow(), sourcePort());
  }
}
