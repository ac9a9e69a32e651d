package org.vexor.examples;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/// A stub DNS server that answers every A query with 192.0.2.7, and other queries with no records
/// (RFC 1035 §4.1). Runs on its own thread until it is closed.
final class NameServer implements AutoCloseable {
  private static final int HEADER = 12;
  private static final int TYPE_A = 1;
  private static final byte[] ADDRESS = {(byte) 192, 0, 2, 7};

  private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());

  NameServer() throws IOException {
    Thread.ofPlatform().daemon().start(this::serve);
  }

  String address() {
    return "127.0.0.1:" + socket.getLocalPort();
  }

  private void serve() {
    var packet = new DatagramPacket(new byte[512], 512);
    try {
      while (true) {
        packet.setLength(512);
        socket.receive(packet);
        byte[] answer = answer(ByteBuffer.wrap(packet.getData()));
        socket.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
      }
    } catch (IOException e) {
      // closed
    }
  }

  private static byte[] answer(ByteBuffer query) {
    int end = HEADER;
    while (query.get(end) != 0) {
      end += 1 + query.get(end);
    }
    boolean isTypeA = query.getShort(end + 1) == TYPE_A;
    ByteBuffer answer = ByteBuffer.allocate(end + 5 + (isTypeA ? 16 : 0));
    answer.put(0, query, 0, end + 5).position(end + 5);
    answer.putShort(2, (short) 0x8180).putShort(6, (short) (isTypeA ? 1 : 0)).putInt(8, 0);
    if (isTypeA) {
      answer.putShort((short) 0xc00c).putShort((short) TYPE_A).putShort((short) 1);
      answer.putInt(60).putShort((short) ADDRESS.length).put(ADDRESS);
    }
    return answer.array();
  }

  @Override
  public void close() {
    socket.close();
  }
}
