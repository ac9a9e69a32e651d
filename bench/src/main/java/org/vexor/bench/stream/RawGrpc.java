package org.vexor.bench.stream;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/// Writes the HTTP/2 frames of one Yellowstone call, for clients that must cost less than a gRPC
/// library.
final class RawGrpc {
  static final int FRAME_HEADER_BYTES = 9;
  static final int MESSAGE_HEADER_BYTES = 5;
  static final int DATA = 0;

  private static final int HEADERS = 1;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int WINDOW_UPDATE = 8;
  private static final int ACK = 1;
  private static final int END_HEADERS = 4;

  private RawGrpc() {}

  /// Starts a connection, and calls a method of `geyser.Geyser` on stream 1.
  static void call(SocketChannel socket, String method, boolean isGzip) throws IOException {
    socket.write(StandardCharsets.US_ASCII.encode("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
    write(socket, SETTINGS, 0, 0, new byte[0]);
    write(socket, SETTINGS, ACK, 0, new byte[0]);
    var headers = new ByteArrayOutputStream();
    String text =
        ":method=POST :scheme=http :path=/geyser.Geyser/"
            + method
            + " :authority=localhost te=trailers content-type=application/grpc"
            + (isGzip ? " grpc-encoding=gzip grpc-accept-encoding=gzip" : "");
    for (String header : text.split(" ", -1)) {
      headers.write(0); // a literal without indexing (RFC 7541, 6.2.2)
      for (String part : header.split("=", -1)) {
        headers.write(part.length());
        headers.writeBytes(part.getBytes(StandardCharsets.US_ASCII));
      }
    }
    write(socket, HEADERS, END_HEADERS, 1, headers.toByteArray());
  }

  static void send(SocketChannel socket, byte[] request) throws IOException {
    var message = ByteBuffer.allocate(MESSAGE_HEADER_BYTES + request.length);
    write(socket, DATA, 0, 1, message.put((byte) 0).putInt(request.length).put(request).array());
  }

  /// Enlarges the flow control windows of the connection and of the call.
  static void grant(SocketChannel socket, int window) throws IOException {
    for (int stream = 0; stream <= 1; stream++) {
      write(socket, WINDOW_UPDATE, 0, stream, ByteBuffer.allocate(4).putInt(window).array());
    }
  }

  static void ping(SocketChannel socket) throws IOException {
    write(socket, PING, 0, 0, new byte[Long.BYTES]);
  }

  private static void write(SocketChannel socket, int type, int flags, int stream, byte[] body)
      throws IOException {
    var frame = ByteBuffer.allocate(FRAME_HEADER_BYTES + body.length);
    socket.write(
        frame.putInt(body.length << 8 | type).put((byte) flags).putInt(stream).put(body).flip());
  }
}
