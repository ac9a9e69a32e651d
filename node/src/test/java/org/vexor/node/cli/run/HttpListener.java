package org.vexor.node.cli.run;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.Endpoint;

/// A loopback TCP port that shows the test the HTTP requests of its first connection.
final class HttpListener implements AutoCloseable {
  private static final int TIMEOUT_MS = 30_000;

  private final ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  private @Nullable Socket connection;

  HttpListener() throws IOException {
    server.setSoTimeout(TIMEOUT_MS);
  }

  Endpoint address() {
    return Endpoint.loopback(server.getLocalPort());
  }

  private Socket connection() throws IOException {
    if (connection == null) {
      connection = server.accept();
      connection.setSoTimeout(TIMEOUT_MS);
    }
    return connection;
  }

  /// Returns the request line and the headers of the next request.
  String nextRequest() throws IOException {
    var in = new DataInputStream(connection().getInputStream());
    var request = new StringBuilder();
    while (request.indexOf("\r\n\r\n") < 0) {
      request.append((char) in.readUnsignedByte());
    }
    return request.toString();
  }

  void respondOk() throws IOException {
    connection()
        .getOutputStream()
        .write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public void close() throws IOException {
    server.close();
    if (connection != null) {
      connection.close();
    }
  }
}
