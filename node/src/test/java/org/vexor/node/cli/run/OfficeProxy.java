package org.vexor.node.cli.run;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// A fake corporate HTTP/1.1 proxy that requires Basic authentication as `me:p@ss`, and resolves
/// every host name to loopback.
public final class OfficeProxy implements AutoCloseable {
  private static final String AUTHORIZATION =
      "Basic " + Base64.getEncoder().encodeToString("me:p@ss".getBytes(StandardCharsets.UTF_8));

  private final ServerSocket listener;
  private final List<String> requestLines = new CopyOnWriteArrayList<>();

  private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
  private volatile boolean requiresAuthentication = true;

  /// Runs the proxy for five minutes. The arguments are the listen address and port.
  public static void main(String[] arguments) throws IOException, InterruptedException {
    try (var _ =
        new OfficeProxy(new InetSocketAddress(arguments[0], Integer.parseInt(arguments[1])))) {
      Thread.sleep(Duration.ofMinutes(5));
    }
  }

  public OfficeProxy() throws IOException {
    this(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  OfficeProxy(InetSocketAddress address) throws IOException {
    listener = new ServerSocket(address.getPort(), 50, address.getAddress());
    Thread.startVirtualThread(this::acceptLoop);
  }

  /// Returns the proxy's URL with credentials.
  ///
  /// @param userInfo `NAME:PASSWORD`, already percent-encoded
  String url(String userInfo) {
    return "http://" + userInfo + "@127.0.0.1:" + listener.getLocalPort();
  }

  /// Returns the request line of each authenticated request so far.
  public List<String> requestLines() {
    return requestLines;
  }

  /// Stops requiring credentials, and returns the proxy's URL.
  public String allowAnonymous() {
    requiresAuthentication = false;
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  private void acceptLoop() {
    try {
      while (true) {
        Socket client = listener.accept();
        clients.add(client);
        Thread.startVirtualThread(() -> serve(client));
      }
    } catch (IOException _) {
      // The listener was closed.
    }
  }

  private void serve(Socket client) {
    try (client) {
      List<String> head = readHead(client.getInputStream());
      if (requiresAuthentication && !head.contains("proxy-authorization: " + AUTHORIZATION)) {
        respond(
            client, "407 Proxy Authentication Required\r\nProxy-Authenticate: Basic realm=\"a\"");
        return;
      }
      String requestLine = head.getFirst();
      requestLines.add(requestLine);
      boolean isTunnel = requestLine.startsWith("CONNECT ");
      String authority = requestLine.replaceAll("^[A-Z]+ (http://)?([^/ ]+).*", "$2");
      int port = Integer.parseInt(authority.substring(authority.indexOf(':') + 1));
      try (var upstream = new Socket(InetAddress.getLoopbackAddress(), port)) {
        if (isTunnel) {
          client
              .getOutputStream()
              .write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        } else {
          forwardRequest(upstream, head);
        }
        Thread uploadThread = Thread.startVirtualThread(() -> relay(client, upstream));
        relay(upstream, client);
        uploadThread.join();
      }
    } catch (IOException _) {
      // The upstream connection failed, or one side closed its connection.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static void respond(Socket client, String statusAndHeaders) throws IOException {
    String text =
        "HTTP/1.1 " + statusAndHeaders + "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
    client.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
  }

  /// Forwards the request in origin form, with `Connection: close`.
  private static void forwardRequest(Socket upstream, List<String> head) throws IOException {
    var text = new StringBuilder(head.getFirst().replaceFirst("http://[^/ ]+/?", "/"));
    head.stream()
        .skip(1)
        .filter(line -> !line.startsWith("proxy-") && !line.startsWith("connection:"))
        .forEach(line -> text.append("\r\n").append(line));
    text.append("\r\nconnection: close\r\n\r\n");
    upstream.getOutputStream().write(text.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static void relay(Socket from, Socket to) {
    try {
      from.getInputStream().transferTo(to.getOutputStream());
      to.shutdownOutput();
    } catch (IOException _) {
      // The client or the upstream server closed the connection.
    }
  }

  /// Reads the request line and the headers, with header names in lower case.
  private static List<String> readHead(InputStream in) throws IOException {
    var bytes = new ByteArrayOutputStream();
    while (!bytes.toString(StandardCharsets.UTF_8).endsWith("\r\n\r\n")) {
      int next = in.read();
      if (next < 0) {
        throw new IOException("connection closed before the end of the request headers");
      }
      bytes.write(next);
    }
    return bytes
        .toString(StandardCharsets.UTF_8)
        .lines()
        .filter(line -> !line.isEmpty())
        .map(
            line -> {
              int colon = line.indexOf(": ");
              return colon < 0
                  ? line
                  : line.substring(0, colon).toLowerCase(Locale.ROOT) + line.substring(colon);
            })
        .toList();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket client : clients) {
      client.close();
    }
  }
}
