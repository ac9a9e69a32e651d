package org.vexor.quic.direct;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Optional;
import org.vexor.netty.PortWriter;
import org.vexor.packet.Endpoint;
import org.vexor.quic.quiche.ChannelCalls;
import org.vexor.quic.quiche.QuicheCalls;
import org.vexor.quic.quiche.Sockaddr;

/// Lets quiche, the QUIC library, write outgoing packets directly into a UDP port's send buffers.
/// There is one instance per UDP channel. Event loop only.
public final class PacketOutlet {
  /// The maximum number of packets per call of [#send], so that one connection cannot monopolize
  /// its event loop.
  private static final int MAX_PACKETS = 4_096;

  /// The offsets of the second to fourth words of a `sockaddr_in6`. A packet's destination is
  /// compared with the previous destination word by word.
  private static final int MIDDLE = 8;

  private static final int NEXT = 16;
  private static final int END = 24;

  private final PortWriter port;
  private final MemorySegment info =
      Arena.ofAuto().allocate(ChannelCalls.sendInfoBytes(), Long.BYTES);
  private final long destinationOffset = ChannelCalls.sendInfoDestination();

  public PacketOutlet(PortWriter port) {
    this.port = port;
  }

  /// Sends the packets that quiche has ready for a connection, until the port's send buffers are
  /// full. The caller must then flush the connection through Netty, which sends any remaining
  /// packets and sets the connection's timers.
  public void send(DirectConnection from) {
    long address = from.address();
    int capacity = address == -1 ? 0 : QuicheCalls.maxPacketBytes(address);
    if (capacity == 0 || !port.begin(capacity)) {
      return;
    }
    for (int i = 0; i < MAX_PACKETS; i++) {
      long buffer = port.reserve(capacity);
      if (buffer == PortWriter.FULL) {
        break;
      }
      int length = QuicheCalls.sendPacket(address, buffer, capacity, info.address());
      if (length <= 0) {
        port.cancel();
        break;
      }
      port.commit(length, destination(from));
    }
    port.end();
  }

  /// Returns the destination of the packet that quiche has just generated. The address is decoded
  /// only if it differs from that of the connection's previous packet.
  private Endpoint destination(DirectConnection from) {
    long start = info.get(ValueLayout.JAVA_LONG_UNALIGNED, destinationOffset);
    boolean ipv4 = Sockaddr.isIpv4(info, destinationOffset);
    long middle = ipv4 ? 0 : info.get(ValueLayout.JAVA_LONG_UNALIGNED, destinationOffset + MIDDLE);
    long next = ipv4 ? 0 : info.get(ValueLayout.JAVA_LONG_UNALIGNED, destinationOffset + NEXT);
    int end = ipv4 ? 0 : info.get(ValueLayout.JAVA_INT_UNALIGNED, destinationOffset + END);
    if (from.destination.isEmpty()
        || from.destinationStart != start
        || from.destinationMiddle != middle
        || from.destinationNext != next
        || from.destinationEnd != end) {
      from.destinationStart = start;
      from.destinationMiddle = middle;
      from.destinationNext = next;
      from.destinationEnd = end;
      from.destination =
          Optional.of(Endpoint.of(from.toWireAddress(Sockaddr.read(info, destinationOffset))));
    }
    return from.destination.get();
  }
}
