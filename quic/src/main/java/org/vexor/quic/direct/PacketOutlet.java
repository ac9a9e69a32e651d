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

  /// The byte offsets of the second to fourth words of a `sockaddr_in6`, whose 28 bytes are read as
  /// three 8-byte words and one 4-byte word. A packet's destination is compared with the previous
  /// destination word by word.
  private static final int WORD_1_OFFSET = 8;

  private static final int WORD_2_OFFSET = 16;
  private static final int WORD_3_OFFSET = 24;

  private final PortWriter port;
  private final MemorySegment sendInfo =
      Arena.ofAuto().allocate(ChannelCalls.sendInfoBytes(), Long.BYTES);
  private final long destinationOffset = ChannelCalls.sendInfoDestination();

  public PacketOutlet(PortWriter port) {
    this.port = port;
  }

  /// Sends the packets that quiche has ready for a connection, and stops early if the port's send
  /// buffers are full or [#MAX_PACKETS] is reached. The caller must then flush the connection
  /// through Netty, which sends any remaining packets and sets the connection's timers.
  public void send(DirectConnection connection) {
    long address = connection.address();
    int capacity = address == -1 ? 0 : QuicheCalls.maxPacketBytes(address);
    if (capacity == 0 || !port.begin(capacity)) {
      return;
    }
    for (int i = 0; i < MAX_PACKETS; i++) {
      long buffer = port.reserve(capacity);
      if (buffer == PortWriter.FULL) {
        break;
      }
      int length = QuicheCalls.sendPacket(address, buffer, capacity, sendInfo.address());
      if (length <= 0) {
        port.cancel();
        break;
      }
      port.commit(length, destination(connection));
    }
    port.end();
  }

  /// Like [#send], but also flushes the port instead of leaving that to the event loop.
  public void sendNow(DirectConnection connection) {
    send(connection);
    port.flush();
  }

  /// Returns the destination of the packet that quiche has just generated. The address is decoded
  /// only if it differs from that of the connection's previous packet.
  private Endpoint destination(DirectConnection connection) {
    long word0 = sendInfo.get(ValueLayout.JAVA_LONG_UNALIGNED, destinationOffset);
    boolean ipv4 = Sockaddr.isIpv4(sendInfo, destinationOffset);
    long word1 =
        ipv4 ? 0 : sendInfo.get(ValueLayout.JAVA_LONG_UNALIGNED, destinationOffset + WORD_1_OFFSET);
    long word2 =
        ipv4 ? 0 : sendInfo.get(ValueLayout.JAVA_LONG_UNALIGNED, destinationOffset + WORD_2_OFFSET);
    int word3 =
        ipv4 ? 0 : sendInfo.get(ValueLayout.JAVA_INT_UNALIGNED, destinationOffset + WORD_3_OFFSET);
    if (connection.destination.isEmpty()
        || connection.sockaddrWord0 != word0
        || connection.sockaddrWord1 != word1
        || connection.sockaddrWord2 != word2
        || connection.sockaddrWord3 != word3) {
      connection.sockaddrWord0 = word0;
      connection.sockaddrWord1 = word1;
      connection.sockaddrWord2 = word2;
      connection.sockaddrWord3 = word3;
      connection.destination =
          Optional.of(
              Endpoint.of(connection.wireAddress(Sockaddr.read(sendInfo, destinationOffset))));
    }
    return connection.destination.get();
  }
}
