package org.vexor.masque.proxy;

import io.netty.buffer.ByteBuf;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.masque.ip.packet.IpPackets;
import org.vexor.masque.ip.port.IpPort;
import org.vexor.packet.EngineThread;

/// The target of an [AnyTunnel]. It counts the bytes that arrive, and sends data to the first
/// client on demand. It acts as a TCP or UDP server or, for CONNECT-IP, as the proxy's network
/// interface.
final class AnyTarget implements IpPort {
  /// The size of the chunks in which both sides send data.
  static final int CHUNK_BYTES = 1_000;

  /// The address that the proxy assigns to a CONNECT-IP client.
  static final String CLIENT_ADDRESS = "10.9.0.2";

  final AtomicLong receivedBytes = new AtomicLong();
  final int port;
  private final Queue<Closeable> sockets = new ConcurrentLinkedQueue<>();

  /// The task that sends one chunk to the client. It is available once the client's address is
  /// known.
  private final CompletableFuture<IoTask> replyTask = new CompletableFuture<>();

  private final AnyTunnel.Type type;

  private interface IoTask {
    void run() throws IOException;
  }

  AnyTarget(AnyTunnel.Type type) throws IOException {
    this.type = type;
    InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
    if (type.isStream()) {
      var server = new ServerSocket(0, 5, loopback);
      port = server.getLocalPort();
      repeatUntilClosed(server, () -> accept(server.accept()));
    } else {
      var socket = new DatagramSocket(0, loopback);
      port = socket.getLocalPort();
      repeatUntilClosed(
          socket,
          () -> {
            var packet = new DatagramPacket(new byte[CHUNK_BYTES], CHUNK_BYTES);
            socket.receive(packet);
            replyTask.complete(() -> socket.send(packet));
            receivedBytes.addAndGet(CHUNK_BYTES);
          });
    }
  }

  private void accept(Socket socket) throws IOException {
    if (type == AnyTunnel.Type.HTTP) {
      socket
          .getOutputStream()
          .write(
              "HTTP/1.1 200 OK\r\nContent-Length: 99999999\r\n\r\n"
                  .getBytes(StandardCharsets.US_ASCII));
    }
    replyTask.complete(() -> socket.getOutputStream().write(new byte[CHUNK_BYTES]));
    repeatUntilClosed(
        socket,
        () -> {
          new DataInputStream(socket.getInputStream()).readFully(new byte[CHUNK_BYTES]);
          receivedBytes.addAndGet(CHUNK_BYTES);
        });
  }

  private void repeatUntilClosed(Closeable socket, IoTask task) {
    sockets.add(socket);
    Thread.startVirtualThread(
        () -> {
          try {
            while (true) {
              task.run();
            }
          } catch (IOException _) {
            // The socket was closed.
          }
        });
  }

  /// Builds an IPv4 packet of [#CHUNK_BYTES] bytes that carries a UDP datagram to `port`.
  static ByteBuf packet(String sourceAddress, String destinationAddress, int port) {
    // The TTL is 64, the protocol is 17 (UDP), and the IPv4 header takes 20 bytes. The first int
    // holds the source port 0 and the destination port. The UDP length and checksum are left 0.
    return IpPackets.ipv4(
        sourceAddress,
        destinationAddress,
        64,
        17,
        ByteBuffer.allocate(CHUNK_BYTES - 20).putInt(port).array());
  }

  /// Sends one chunk to the client.
  void reply() {
    try {
      replyTask.join().run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void start(IpPort.Receiver receiver, Optional<EngineThread> engineThread) {
    if (type == AnyTunnel.Type.IP) {
      replyTask.complete(() -> receiver.packet(packet("127.0.0.1", CLIENT_ADDRESS, port)));
    }
  }

  @Override
  public void send(ByteBuf packet) {
    receivedBytes.addAndGet(packet.readableBytes());
  }

  @Override
  public void close() {
    try {
      for (Closeable each : sockets) {
        each.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
