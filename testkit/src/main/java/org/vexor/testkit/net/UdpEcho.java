package org.vexor.testkit.net;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.concurrent.atomic.AtomicInteger;

/// A UDP echo server on 127.0.0.1.
public final class UdpEcho implements AutoCloseable {
  private static final int MAX_DATAGRAM_BYTES = 2_048;

  private final DatagramSocket socket;
  private final AtomicInteger datagrams = new AtomicInteger();

  private UdpEcho(DatagramSocket socket) {
    this.socket = socket;
  }

  /// Starts a server on an ephemeral port.
  public static UdpEcho start() {
    try {
      var echo = new UdpEcho(new DatagramSocket(0, InetAddress.getLoopbackAddress()));
      Thread _ = Thread.ofVirtual().start(echo::run);
      return echo;
    } catch (SocketException e) {
      throw new AssertionError("loopback has no port left", e);
    }
  }

  public int port() {
    return socket.getLocalPort();
  }

  /// The number of datagrams received so far.
  public int datagrams() {
    return datagrams.get();
  }

  private void run() {
    var packet = new DatagramPacket(new byte[MAX_DATAGRAM_BYTES], MAX_DATAGRAM_BYTES);
    try {
      while (!socket.isClosed()) {
        packet.setLength(MAX_DATAGRAM_BYTES);
        socket.receive(packet);
        datagrams.incrementAndGet();
        socket.send(packet);
      }
    } catch (IOException _) {
      // The socket was closed.
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
