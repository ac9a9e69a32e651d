package org.vexor.masque.local;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RecordedTunnel;
import org.vexor.masque.uri.UdpTarget;

/// Tests [SocksServer], the local SOCKS5 and HTTP proxy listener, with raw bytes. SOCKS5 messages
/// are written in hex; see RFC 1928 and RFC 1929 for their layout.
final class SocksServerTest {
  private static final int TIMEOUT_MS = 20_000;
  private static final byte[] NO_AUTH_GREETING = HexFormat.of().parseHex("050100");
  private static final byte[] PASSWORD_GREETING = HexFormat.of().parseHex("05020002");

  private static SocksServer front(ListenerLab lab, Optional<SocksLogin> login) {
    return front(lab, login, TunnelObserver.NONE);
  }

  private static SocksServer front(
      ListenerLab lab, Optional<SocksLogin> login, TunnelObserver listener) {
    MasqueLab.await(
        "the client to connect to the proxy", () -> lab.client.status().version().isPresent());
    return lab.masqueLab.register(
        new SocksServer(
            lab.masqueLab.loops(),
            lab.portLoops.transport(),
            lab.client,
            MasqueLab.anyPort(),
            ListenerLimits.DEFAULT,
            login,
            listener),
        SocksServer::close);
  }

  private static Socket connect(ListenerLab lab, SocksServer front) throws IOException {
    var socket = new Socket(front.address().getAddress(), front.address().getPort());
    socket.setSoTimeout(TIMEOUT_MS);
    return lab.masqueLab.register(
        socket,
        resource -> {
          try {
            resource.close();
          } catch (IOException e) {
            throw new AssertionError("cannot close the socket", e);
          }
        });
  }

  /// Reads exactly `bytes` bytes and returns them in hex.
  private static String read(Socket socket, int bytes) throws IOException {
    byte[] buffer = new byte[bytes];
    new DataInputStream(socket.getInputStream()).readFully(buffer);
    return HexFormat.of().formatHex(buffer);
  }

  /// Encodes a SOCKS5 request.
  ///
  /// @param command 1 for CONNECT, 2 for BIND, or 3 for UDP ASSOCIATE
  private static byte[] request(int command, UdpTarget target) {
    byte[] header = SocksDatagram.header(target);
    header[0] = 5;
    header[1] = (byte) command;
    return header;
  }

  private static void send(Socket socket, byte[]... parts) throws IOException {
    OutputStream out = socket.getOutputStream();
    var message = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      message.writeBytes(part);
    }
    out.write(message.toByteArray());
    out.flush();
  }

  /// Starts a TCP echo server.
  private static ServerSocket echo(ListenerLab lab) throws IOException {
    var server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    Thread.ofVirtual()
        .start(
            () -> {
              try {
                while (true) {
                  Socket accepted = server.accept();
                  Thread.ofVirtual().start(() -> echo(accepted));
                }
              } catch (IOException _) {
                // The server socket was closed.
              }
            });
    return lab.masqueLab.register(
        server,
        resource -> {
          try {
            resource.close();
          } catch (IOException e) {
            throw new AssertionError("cannot close the server", e);
          }
        });
  }

  private static void echo(Socket socket) {
    try (socket) {
      long _ = socket.getInputStream().transferTo(socket.getOutputStream());
    } catch (IOException _) {
      // The peer disconnected.
    }
  }

  private static void assertResponse(String expected, Socket socket, String request)
      throws IOException {
    send(socket, request.getBytes(StandardCharsets.ISO_8859_1));
    byte[] response = socket.getInputStream().readNBytes(expected.length());
    assertEquals(expected, new String(response, StandardCharsets.ISO_8859_1));
  }

  @Test
  void reportsBytesThatArriveThroughAnOpenTunnel() throws Exception {
    var reads = new AtomicInteger();
    var listener =
        new TunnelObserver() {
          @Override
          public void state(UdpTarget target, TunnelState state) {}

          @Override
          public void tcpData() {
            reads.incrementAndGet();
          }
        };
    try (var lab = new ListenerLab()) {
      Socket socket = connect(lab, front(lab, Optional.empty(), listener));
      String target = "localhost:" + echo(lab).getLocalPort();
      assertResponse(
          "HTTP/1.1 200 granted\r\n\r\n",
          socket,
          "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n\r\n");
      int before = reads.get();
      assertResponse("a", socket, "a");
      assertEquals(before + 1, reads.get());
    }
  }

  @Test
  void servesHttpConnect() throws Exception {
    try (var lab = new ListenerLab()) {
      SocksServer front = front(lab, Optional.empty());
      String target = "localhost:" + echo(lab).getLocalPort();
      assertResponse(
          "HTTP/1.1 200 granted\r\n\r\nbytes",
          connect(lab, front),
          "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n\r\nbytes");
      assertResponse(
          "HTTP/1.1 400 ", connect(lab, front), "GET / HTTP/1.1\r\nHost: " + target + "\r\n\r\n");
    }
  }

  @ParameterizedTest
  @EnumSource
  void forwardsExactlyOneHttpRequestWithoutProxyCredentials(HttpVersion version) throws Exception {
    try (var lab = new ListenerLab(options -> options.withVersions(version));
        var origin = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      SocksServer front = front(lab, Optional.of(new SocksLogin("me", "pw")));
      String host = "localhost:" + origin.getLocalPort();
      String path = "/?q=" + "a".repeat(8_000);
      String fields = "Cookie: " + "b".repeat(9_000) + "\r\nContent-Length: 2\r\n";
      String request =
          "POST http://%s%s HTTP/1.1\r\nHost: other\r\nProxy-Authorization: Basic bWU6cHc=\r\n%s\r\n{}"
              .formatted(host, path, fields);
      Socket client = connect(lab, front);
      send(client, request.repeat(2).getBytes(StandardCharsets.US_ASCII));
      client.shutdownOutput();
      origin.setSoTimeout(client.getSoTimeout());
      try (Socket accepted = origin.accept()) {
        accepted.setSoTimeout(client.getSoTimeout());
        String expected =
            "POST %s HTTP/1.1\r\nHost: %s\r\n%sConnection: close\r\n\r\n{}"
                .formatted(path, host, fields);
        assertEquals(
            expected,
            new String(
                accepted.getInputStream().readNBytes(expected.length()),
                StandardCharsets.US_ASCII));
        // Respond, but keep the connection open in spite of `Connection: close`.
        send(
            accepted,
            "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok".getBytes(StandardCharsets.US_ASCII));
        assertEquals(
            "HTTP/1.1 200 OK\r\ncontent-length: 2\r\nconnection: close\r\n\r\nok",
            new String(client.getInputStream().readAllBytes(), StandardCharsets.US_ASCII));
        assertEquals(-1, accepted.getInputStream().read());
      }
    }
  }

  @Test
  void rejectsHttpRequestsWithTheMatchingStatus() throws Exception {
    try (var lab = new ListenerLab()) {
      SocksServer front = front(lab, Optional.of(new SocksLogin("me", "pw")));
      String requestLineStart = "GET http://localhost:1/";
      String requestLineEnd = " HTTP/1.1\r\nHost: localhost:1\r\n";
      assertResponse(
          "HTTP/1.1 407 ", connect(lab, front), requestLineStart + requestLineEnd + "\r\n");
      assertResponse(
          "HTTP/1.1 414 ",
          connect(lab, front),
          requestLineStart + "a".repeat(17_000) + requestLineEnd + "\r\n");
      assertResponse(
          "HTTP/1.1 431 ",
          connect(lab, front),
          requestLineStart + requestLineEnd + "X: " + "a".repeat(33_000) + "\r\n\r\n");
      assertResponse(
          "HTTP/1.1 502 ",
          connect(lab, front),
          requestLineStart + requestLineEnd + "Proxy-Authorization: Basic bWU6cHc=\r\n\r\n");
    }
  }

  @Test
  void authenticatesHttpClients() throws Exception {
    try (var lab = new ListenerLab()) {
      SocksServer front = front(lab, Optional.of(new SocksLogin("me", "pass:word")));
      String connect = "CONNECT localhost:" + echo(lab).getLocalPort() + " HTTP/1.1\r\n";
      assertResponse(
          "HTTP/1.1 407 Proxy Authentication Required\r\nProxy-Authenticate: Basic realm=",
          connect(lab, front),
          connect + "\r\n");
      String login =
          Base64.getEncoder().encodeToString("me:pass:word".getBytes(StandardCharsets.UTF_8));
      assertResponse(
          "HTTP/1.1 200 granted\r\n\r\nyes",
          connect(lab, front),
          connect + "Proxy-Authorization: basic " + login + "\r\n\r\nyes");
    }
  }

  @ParameterizedTest
  @EnumSource
  void relaysTcpUntilBothDirectionsClose(HttpVersion version) throws Exception {
    try (var lab = new ListenerLab(options -> options.withVersions(version))) {
      SocksServer front = front(lab, Optional.empty());
      UdpTarget target = UdpTarget.of("localhost:" + echo(lab).getLocalPort());
      Socket client = connect(lab, front);
      // Send the greeting, the request and the first data without waiting for replies. The body is
      // large, to exercise flow control.
      byte[] body = RecordedTunnel.bytes(3_000_000);
      send(client, NO_AUTH_GREETING, request(1, target), Arrays.copyOf(body, 1_000));
      Thread writer =
          Thread.ofVirtual()
              .start(
                  () -> {
                    try {
                      send(client, Arrays.copyOfRange(body, 1_000, body.length));
                      client.shutdownOutput();
                    } catch (IOException e) {
                      throw new AssertionError("the body could not be sent", e);
                    }
                  });
      // The method selection (no authentication), then a success reply with address 0.0.0.0:0.
      assertEquals("0500" + "05000001000000000000", read(client, 12));
      assertArrayEquals(body, client.getInputStream().readAllBytes());
      writer.join();
      MasqueLab.await(
          "the SOCKS connection to close",
          () ->
              front.counters().metrics().values().getOrDefault("connections_now", 1).longValue()
                  == 0);
    }
  }

  @Test
  void carriesUdpByAddressAndByName() throws Exception {
    try (var lab = new ListenerLab()) {
      SocksServer front = front(lab, Optional.empty());
      Socket control = connect(lab, front);
      send(control, NO_AUTH_GREETING, request(3, UdpTarget.of("192.0.2.1:1")));
      // The request above names a target instead of the client's source address, as many clients
      // do. The front must accept it.
      assertEquals("0500" + "05000001" + "7f000001", read(control, 10));
      var firstRelay =
          new InetSocketAddress(
              InetAddress.getLoopbackAddress(), Integer.parseInt(read(control, 2), 16));
      byte[] emptyDatagram =
          SocksDatagram.header(UdpTarget.of("127.0.0.1:" + lab.echo.getLocalPort()));
      assertArrayEquals(
          emptyDatagram, ListenerLab.exchange(lab.newSocket(), firstRelay, emptyDatagram));
      control.close();
      MasqueLab.await("all tunnels to close", () -> front.counters().tunnels() == 0);

      Socket secondControl = connect(lab, front);
      byte[] wildcardAssociateRequest = HexFormat.of().parseHex("05030001000000000000");
      send(secondControl, NO_AUTH_GREETING, wildcardAssociateRequest);
      assertEquals("0500" + "05000001" + "7f000001", read(secondControl, 10));
      var relay =
          new InetSocketAddress(
              InetAddress.getLoopbackAddress(), Integer.parseInt(read(secondControl, 2), 16));
      DatagramSocket application = lab.newSocket();
      for (String host : new String[] {"127.0.0.1", "localhost"}) {
        byte[] header = SocksDatagram.header(UdpTarget.of(host + ":" + lab.echo.getLocalPort()));
        for (int length : new int[] {0, 1, 1_100}) {
          byte[] datagram = Arrays.copyOf(header, header.length + length);
          assertArrayEquals(datagram, ListenerLab.exchange(application, relay, datagram));
        }
      }
      // The front must drop a fragmented datagram and two with invalid headers.
      for (String malformed : new String[] {"000001017f0000010009", "0000", "00000007"}) {
        byte[] bytes = HexFormat.of().parseHex(malformed);
        application.send(new DatagramPacket(bytes, bytes.length, relay));
      }
      MasqueLab.await(
          "three datagrams to be counted as malformed",
          () ->
              front.counters().metrics().values().getOrDefault("dropped_malformed", 0).longValue()
                  == 3);
      assertEquals(2, front.counters().tunnels());
      secondControl.close();
      MasqueLab.await("all tunnels to close", () -> front.counters().tunnels() == 0);
    }
  }

  @Test
  void authenticatesSocksClients() throws Exception {
    try (var lab = new ListenerLab()) {
      SocksServer front = front(lab, Optional.of(new SocksLogin("bob", "right")));
      UdpTarget target = UdpTarget.of("127.0.0.1:" + echo(lab).getLocalPort());
      Socket anonymous = connect(lab, front);
      send(anonymous, NO_AUTH_GREETING);
      assertEquals("05ff", read(anonymous, 2));
      assertEquals(-1, anonymous.getInputStream().read());
      for (String password : new String[] {"wrong", "right"}) {
        Socket client = connect(lab, front);
        // RFC 1929: version 1, then the user name and the password, each after its length.
        byte[] login = ("\1\3bob\5" + password).getBytes(StandardCharsets.ISO_8859_1);
        send(client, PASSWORD_GREETING, login, request(1, target));
        assertEquals("0502", read(client, 2));
        if (password.equals("right")) {
          assertEquals("0100" + "0500", read(client, 4));
        } else {
          assertEquals("01ff", read(client, 4 - 2));
          assertEquals(-1, client.getInputStream().read());
        }
      }
      assertEquals(2L, front.counters().metrics().values().get("log_ins_refused"));
    }
  }

  @Test
  void mapsFailuresToReplyCodes() throws Exception {
    try (var lab = new ListenerLab();
        var notListening = new Socket()) {
      SocksServer front = front(lab, Optional.empty());
      notListening.bind(MasqueLab.anyPort());
      int closedPort = notListening.getLocalPort();
      // Each case holds the SOCKS command (1 CONNECT, 2 BIND), the target, and the expected version
      // and reply code: 02 not allowed, 05 connection refused, 04 host unreachable, 07 command not
      // supported.
      Object[][] cases = {
        {1, "10.0.0.1:80", "0502"},
        {1, "127.0.0.1:" + closedPort, "0505"},
        {1, "no-such-name.invalid:80", "0504"},
        {2, "127.0.0.1:80", "0507"},
      };
      for (Object[] testCase : cases) {
        Socket client = connect(lab, front);
        send(
            client,
            NO_AUTH_GREETING,
            request((int) testCase[0], UdpTarget.of((String) testCase[1])));
        assertEquals("0500" + testCase[2], read(client, 4), (String) testCase[1]);
      }
    }
  }

  @Test
  void closesConnectionsWithAnUnknownProtocol() throws Exception {
    try (var lab = new ListenerLab()) {
      SocksServer front = front(lab, Optional.empty());
      Socket client = connect(lab, front);
      // Send the start of a TLS ClientHello.
      send(client, HexFormat.of().parseHex("16030100"));
      assertEquals(-1, client.getInputStream().read());
    }
  }
}
