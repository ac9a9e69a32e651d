package org.vexor.quic.direct;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.util.collection.LongObjectHashMap;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.quic.quiche.ChannelCalls;
import org.vexor.quic.quiche.QuicheCalls;

/// Gives the packets of established connections to quiche. One for each UDP channel, on its event
/// loop.
public final class PacketIntake {
  /// Length of the ids by which packets find a connection of ours. Each packet carries one and has
  /// so much less room. Netty takes two of these bytes for the number of a channel.
  public static final int ID_BYTES = Long.BYTES + Short.BYTES;

  /// A short header's first bit is 0 (RFC 9000 §17.3.1).
  private static final int FIRST_BYTES = 1;

  /// The longest datagram that fits a packet.
  private static final int DATAGRAM_BYTES = 64 * 1024;

  /// Keyed by the last eight bytes of a connection ID, which are random. Netty's own table needs an
  /// allocation and a slow hash for each lookup.
  private final LongObjectHashMap<KnownId> knownIds = new LongObjectHashMap<>();

  private final List<DirectConnection> touched = new ArrayList<>();
  private final MemorySegment memory = Arena.ofAuto().allocate(DATAGRAM_BYTES);
  private final ByteBuf datagram = Unpooled.wrappedBuffer(memory.asByteBuffer());

  /// @param prefix the first two bytes of the connection ID
  private record KnownId(short prefix, DirectConnection connection) {}

  /// Takes a packet, if it is one of a connection that is known and established.
  ///
  /// @param packet released when it was taken, else the caller's
  /// @param codec Netty's, of the same channel
  /// @return whether it was taken
  public boolean take(DatagramPacket packet, ChannelHandler codec) {
    ByteBuf bytes = packet.content();
    int length = bytes.readableBytes();
    int from = bytes.readerIndex();
    if (length <= FIRST_BYTES + ID_BYTES
        || !bytes.isDirect()
        || bytes.nioBufferCount() != 1
        || bytes.isReadOnly()
        || bytes.getByte(from) < 0) {
      return false;
    }
    DirectConnection known = find(bytes, from + FIRST_BYTES, codec);
    if (known == null || known.address() == -1) {
      return false;
    }
    try {
      receive(known, codec, address(bytes), length, packet);
    } finally {
      boolean _ = packet.release();
    }
    return true;
  }

  private static long address(ByteBuf bytes) {
    int from = bytes.readerIndex();
    return bytes.hasMemoryAddress()
        ? bytes.memoryAddress() + from
        : ChannelCalls.address(bytes.internalNioBuffer(from, bytes.readableBytes()));
  }

  private @Nullable DirectConnection find(ByteBuf bytes, int at, ChannelHandler codec) {
    short prefix = bytes.getShort(at);
    long key = bytes.getLong(at + Short.BYTES);
    KnownId known = knownIds.get(key);
    if (known != null && known.prefix() == prefix) {
      return known.connection();
    }
    QuicChannel channel = ChannelCalls.byId(codec, bytes.nioBuffer(at, ID_BYTES));
    DirectConnection connection = channel == null ? null : channel.attr(DirectConnection.KEY).get();
    // An entry for a closed connection would never be removed.
    if (known == null && connection != null && connection.channel().isOpen()) {
      knownIds.put(key, new KnownId(prefix, connection));
      connection.idKeys.add(key);
    }
    return connection;
  }

  private void receive(
      DirectConnection to, ChannelHandler codec, long address, int length, DatagramPacket packet) {
    if (!to.touched) {
      to.touched = true;
      touched.add(to);
      ChannelCalls.touch(codec, to.channel());
    }
    InetSocketAddress sender = to.known(packet.sender());
    ChannelCalls.travelled(to.channel(), to.receiveInfo(), sender, packet.recipient());
    int result = QuicheCalls.receivePacket(to.address(), address, length, to.receiveInfoAddress());
    if (result < 0 && result != QuicheCalls.DONE) {
      failed(to, result);
    }
    if (to.sink().isPresent()) {
      deliver(to, to.sink().get());
    }
  }

  /// As Netty does: quiche has closed the connection already where the peer is to be told.
  private static void failed(DirectConnection connection, int result) {
    var _ = connection.channel().pipeline().fireExceptionCaught(ChannelCalls.exception(result));
    if (ChannelCalls.isFatal(result)) {
      var _ = connection.channel().close();
    }
  }

  /// After each packet: a packet may hold hundreds, and quiche drops what its queue has no room
  /// for.
  private void deliver(DirectConnection from, DatagramSink sink) {
    // The sink may end the connection.
    long address = from.address();
    while (address != -1) {
      int length = QuicheCalls.receiveDatagram(address, memory.address(), DATAGRAM_BYTES);
      if (length < 0) {
        return;
      }
      from.heard = true;
      sink.datagram(datagram.setIndex(0, length));
      address = from.address();
    }
  }

  /// The packets of a turn are taken: lets Netty look at the connections that got some.
  public void turnOver(ChannelHandler codec) {
    for (int i = 0; i < touched.size(); i++) {
      DirectConnection next = touched.get(i);
      if (next.address() != -1) {
        ChannelCalls.process(next.channel(), next.connection());
      }
      if (next.address() != -1 && ChannelCalls.renewIds(codec, next.channel())) {
        forget(next);
      }
      if (next.heard && next.sink().isPresent()) {
        next.heard = false;
        next.sink().get().datagramsRead();
      }
    }
  }

  /// Answers were given to quiche: makes packets of them. Ends the turn.
  public void send(Optional<PacketOutlet> outlet) {
    for (int i = 0; i < touched.size(); i++) {
      DirectConnection next = touched.get(i);
      next.touched = false;
      if (outlet.isPresent()) {
        outlet.get().send(next);
      }
      // What is left, Netty sends when its own turn ends.
      next.sent();
    }
    touched.clear();
  }

  /// Its ids are not known any more: the connection is over, or some of them are.
  public void forget(DirectConnection connection) {
    for (long key : connection.idKeys) {
      knownIds.remove(key);
    }
    connection.idKeys.clear();
  }
}
