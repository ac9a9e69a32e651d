package org.vexor.serve.aggregate;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// An HTTP CONNECT proxy (RFC 9110 §9.3.6) for one connection.
final class ConnectProxy implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final CompletableFuture<String> requestLine = new CompletableFuture<>();

  ConnectProxy() throws IOException {
    Thread.ofVirtual().start(this::serve);
  }

  InetSocketAddress address() {
    return (InetSocketAddress) listener.getLocalSocketAddress();
  }

  /// Waits for the client's request, and returns its request line.
  String requestLine() throws Exception {
    return requestLine.get(60, TimeUnit.SECONDS);
  }

  private void serve() {
    try (Socket client = listener.accept()) {
      var head = new StringBuilder();
      while (head.indexOf("\r\n\r\n") < 0) {
        head.append((char) client.getInputStream().read());
      }
      requestLine.complete(head.substring(0, head.indexOf("\r\n")));
      String[] target = head.toString().split(" ", 3)[1].split(":", 2);
      try (var server = new Socket(target[0], Integer.parseInt(target[1]))) {
        client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        Thread.ofVirtual().start(() -> relay(server, client));
        relay(client, server);
      }
    } catch (IOException e) {
      requestLine.completeExceptionally(e);
    }
  }

  private static void relay(Socket from, Socket to) {
    try (InputStream in = from.getInputStream()) {
      in.transferTo(to.getOutputStream());
    } catch (IOException e) {
      // Either side closing ends the relay.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
