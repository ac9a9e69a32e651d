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

/// Lets quiche write packets directly into a port's send memory. One per UDP channel; event loop
/// only.
public final class PacketOutlet {
  /// Bounds one call, so that a connection cannot monopolize its event loop.
  private static final int MAX_PACKETS = 4_096;

  /// Offsets of the words by which a `sockaddr_in6` is compared with the previous one.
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

  /// Sends the packets that the connection may send now, until the port is full. The caller must
  /// then flush through Netty, which sends the remainder and sets the timers.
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
