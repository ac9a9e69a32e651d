package org.vexor.bench.quic;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.vexor.quic.QuicConnection;
import org.vexor.quic.quiche.ChannelCalls;
import org.vexor.quic.quiche.QuicheCalls;

/// The baseline of quiche alone: one thread passes the packets between two connected endpoints in
/// memory. No other thread may use the connections meanwhile.
final class BareLoop {
  private static final int CHUNK_BYTES = 65_536;
  private static final int FLAGS_BYTES = 16;

  /// The server's first unidirectional stream (RFC 9000 §2.1).
  private static final long STREAM = 3;

  private final Arena arena = Arena.ofAuto();
  private final MemorySegment chunk = arena.allocate(CHUNK_BYTES);
  private final long packet = arena.allocate(CHUNK_BYTES).address();
  private final long flags = arena.allocate(FLAGS_BYTES, Long.BYTES).address();
  private final long sendInfo = arena.allocate(ChannelCalls.sendInfoBytes(), Long.BYTES).address();
  private final Side client;
  private final Side server;

  private record Side(long address, long receiveInfo) {
    static Side of(QuicConnection connection) {
      Object known = QuicheCalls.connection(connection.channel());
      return new Side(
          QuicheCalls.address(known), ChannelCalls.address(ChannelCalls.receiveInfo(known)));
    }
  }

  BareLoop(QuicConnection client, QuicConnection server) {
    this.client = Side.of(client);
    this.server = Side.of(server);
  }

  private void transfer(Side from, Side to) {
    int length;
    while ((length = QuicheCalls.sendPacket(from.address, packet, CHUNK_BYTES, sendInfo)) > 0) {
      int taken = QuicheCalls.receivePacket(to.address, packet, length, to.receiveInfo);
      if (taken < 0) {
        throw new IllegalStateException("quiche refused a packet of " + length + ": " + taken);
      }
    }
  }

  /// Sends `bytes` on a stream from the server, and returns how many the client read.
  long download(long bytes) {
    long written = 0;
    long read = 0;
    while (read < bytes) {
      int next = (int) Math.min(CHUNK_BYTES, bytes - written);
      if (next > 0) {
        written +=
            Math.max(0, QuicheCalls.send(server.address, STREAM, chunk.address(), next, false));
      }
      transfer(server, client);
      int length;
      while ((length =
              QuicheCalls.receive(
                  client.address, STREAM, chunk.address(), CHUNK_BYTES, flags, flags + Long.BYTES))
          > 0) {
        read += length;
      }
      transfer(client, server);
    }
    return read;
  }

  /// Sends `count` datagrams from the client, and returns how many the server read.
  long datagrams(long count, int bytes) {
    long read = 0;
    while (read < count) {
      int _ = QuicheCalls.sendDatagram(client.address, chunk.address(), bytes);
      transfer(client, server);
      while (QuicheCalls.receiveDatagram(server.address, chunk.address(), CHUNK_BYTES) >= 0) {
        read++;
      }
      transfer(server, client);
    }
    return read;
  }
}
