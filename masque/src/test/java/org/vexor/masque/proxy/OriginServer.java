package org.vexor.masque.proxy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// An HTTP origin server for tests, which sends a fixed response and records each request.
final class OriginServer implements AutoCloseable {
  private final ServerSocket socket = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  private final BlockingQueue<String> requests = new LinkedBlockingQueue<>();
  private final String terminator;
  private final String response;

  /// Starts the server.
  ///
  /// @param terminator the server responds as soon as the bytes that it has received end with this
  ///   text, or when the client closes its sending direction
  OriginServer(String terminator, String response) throws IOException {
    this.terminator = terminator;
    this.response = response;
    Thread.ofVirtual().start(this::serve);
  }

  private void serve() {
    try {
      while (true) {
        try (Socket connection = socket.accept()) {
          serve(connection);
        }
      }
    } catch (IOException _) {
      // The server socket was closed.
    }
  }

  private void serve(Socket connection) {
    var received = new ByteArrayOutputStream();
    try {
      InputStream in = connection.getInputStream();
      int nextByte = in.read();
      while (nextByte >= 0) {
        received.write(nextByte);
        nextByte = text(received).endsWith(terminator) ? -1 : in.read();
      }
      connection.getOutputStream().write(response.getBytes(StandardCharsets.ISO_8859_1));
      connection.shutdownOutput();
      in.transferTo(received);
    } catch (IOException _) {
      // The connection was reset; the partial request is still recorded.
    }
    requests.add(text(received));
  }

  private static String text(ByteArrayOutputStream bytes) {
    return bytes.toString(StandardCharsets.ISO_8859_1);
  }

  String authority() {
    return "127.0.0.1:" + socket.getLocalPort();
  }

  /// Waits for the next connection to close, and returns everything that the server received on it.
  String request() throws InterruptedException {
    String request = requests.poll(20, TimeUnit.SECONDS);
    if (request == null) {
      throw new AssertionError("no request arrived");
    }
    return request;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
