package org.vexor.gossip.bootstrap;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.vexor.gossip.TestIdentities;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.crds.GossipRefusal;
import org.vexor.gossip.crds.IpAddress;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.Endpoint;
import org.vexor.testkit.Await;
import org.vexor.testkit.Fixtures;

final class BootstrapTest {
  private static final int TIMEOUT_MS = 5_000;

  @TempDir private Path directory;

  @Test
  void learnsAddressAndShredVersion() throws IOException {
    try (IpEchoServer server = IpEchoServer.start(Endpoint.loopback(0), 4242)) {
      assertEquals(
          new Bootstrap.Outcome.Learned(IpAddress.of(Endpoint.loopback(0)), 4242),
          learn(OptionalInt.empty(), server.localEndpoint()));
      assertEquals(1, server.answered());
    }
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.2, 127.0.0.2", "0.0.0.0, 127.0.0.1", "[::1], 127.0.0.1"})
  void asksFromTheBindAddressIfThatReachesTheEntrypoint(String bind, String seen)
      throws IOException {
    try (IpEchoServer server = IpEchoServer.start(Endpoint.loopback(0), 1)) {
      assertEquals(
          new Bootstrap.Outcome.Learned(IpAddress.of(Endpoint.parse(seen + ":0")), 1),
          Bootstrap.discover(
              List.of(server.localEndpoint()),
              Endpoint.parse(bind + ":1"),
              OptionalInt.empty(),
              TIMEOUT_MS));
    }
  }

  @Test
  void rejectsConflictingShredVersions() throws IOException {
    try (IpEchoServer firstServer = IpEchoServer.start(Endpoint.loopback(0), 1);
        IpEchoServer secondServer = IpEchoServer.start(Endpoint.loopback(0), 2)) {
      var failed =
          assertInstanceOf(
              Bootstrap.Outcome.Failed.class,
              learn(
                  OptionalInt.empty(), firstServer.localEndpoint(), secondServer.localEndpoint()));
      assertTrue(failed.reason().contains("different shred versions"), failed.reason());
      assertInstanceOf(
          Bootstrap.Outcome.Failed.class, learn(OptionalInt.of(7), firstServer.localEndpoint()));
      assertInstanceOf(
          Bootstrap.Outcome.Learned.class, learn(OptionalInt.of(1), firstServer.localEndpoint()));
    }
  }

  @Test
  void needsOnlyOneResponsiveEntrypoint() throws IOException {
    try (var notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      Endpoint closedPort = Endpoint.loopback(notListening.getLocalPort());
      try (IpEchoServer server = IpEchoServer.start(Endpoint.loopback(0), 9)) {
        assertInstanceOf(
            Bootstrap.Outcome.Learned.class,
            learn(OptionalInt.empty(), closedPort, server.localEndpoint()));
      }
      var unanswered =
          assertInstanceOf(Bootstrap.Outcome.Failed.class, learn(OptionalInt.empty(), closedPort));
      assertTrue(unanswered.reason().contains(closedPort.toString()), unanswered.reason());
    }
  }

  @Test
  void closesConnectionOnInvalidRequest() throws IOException {
    try (IpEchoServer server = IpEchoServer.start(Endpoint.loopback(0), 9);
        var socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), server.localEndpoint().port()));
      socket
          .getOutputStream()
          .write("GET / HTTP/1.1\r\nHost: x\r\n".getBytes(StandardCharsets.US_ASCII));
      socket.setSoTimeout(TIMEOUT_MS);
      assertEquals(0, readResponseLength(socket), "closed without a word");
    }
  }

  @Test
  void serverTimesOutOnASlowRequest() throws IOException {
    try (IpEchoServer server = IpEchoServer.start(Endpoint.loopback(0), 9);
        var socket = new Socket(InetAddress.getLoopbackAddress(), server.localEndpoint().port())) {
      writeSlowly(socket, IpEcho.request(), Duration.ofSeconds(1));
      Await.until(() -> server.refused() + server.answered() > 0);
      assertEquals(0, server.answered());
    }
  }

  @Test
  void clientTimesOutOnASlowResponse() throws Exception {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout(60_000);
      var outcome =
          CompletableFuture.supplyAsync(
              () ->
                  IpEchoClient.query(
                      Endpoint.loopback(server.getLocalPort()),
                      Endpoint.loopback(0),
                      List.of(),
                      1_000));
      try (Socket socket = server.accept()) {
        var answer = new EchoAnswer(IpAddress.of(Endpoint.loopback(0)), OptionalInt.of(9));
        writeSlowly(socket, IpEcho.response(answer), Duration.ofMillis(300));
      }
      Await.until(outcome::isDone);
      assertEquals(
          "Read timed out",
          assertInstanceOf(IpEchoClient.Outcome.Failed.class, outcome.get()).reason());
    }
  }

  /// Writes one byte per interval, until all are written or the peer has closed the connection.
  private static void writeSlowly(Socket socket, byte[] bytes, Duration interval) {
    for (byte each : bytes) {
      try {
        socket.getOutputStream().write(each);
      } catch (IOException _) {
        return; // The caller asserts why the peer closed.
      }
      LockSupport.parkNanos(interval.toNanos());
    }
  }

  private static int readResponseLength(Socket socket) throws IOException {
    try {
      return socket.getInputStream().readAllBytes().length;
    } catch (java.net.SocketException e) {
      return 0; // Closing with unread input causes a TCP reset.
    }
  }

  @Test
  void ipv4AndIpv6ResponsesRoundTrip() {
    for (String host : List.of("192.0.2.7:0", "[2001:db8::7]:0")) {
      var answer = new EchoAnswer(IpAddress.of(Endpoint.parse(host)), OptionalInt.of(50093));
      byte[] bytes = IpEcho.response(answer);
      assertEquals(IpEcho.RESPONSE_BYTES, bytes.length);
      assertEquals(Optional.of(answer), IpEcho.readResponse(bytes));
    }
    var withoutVersion = new EchoAnswer(IpAddress.of(Endpoint.loopback(0)), OptionalInt.empty());
    assertEquals(Optional.of(withoutVersion), IpEcho.readResponse(IpEcho.response(withoutVersion)));
    assertTrue(IpEcho.readRequest(IpEcho.request()).isPresent());
  }

  @Test
  void readsAContactFileOfTheFirstRelease() throws IOException {
    Path file = directory.resolve("contact-info.bin");
    Fixtures.copyResource(getClass(), "contacts-66c5a34.dat", file);
    List<CrdsValue> values =
        assertInstanceOf(ContactFile.Reading.Read.class, ContactFile.read(file)).values();
    assertEquals(2, values.size());
    for (int number = 1; number <= 2; number++) {
      ContactInfo contact = assertInstanceOf(ContactInfo.class, values.get(number - 1).data());
      Endpoint gossip = TestIdentities.address(number);
      assertEquals(TestIdentities.key(number), contact.owner());
      assertEquals(1_700_000_000_000L, contact.wallclockMs());
      assertEquals(4242, contact.shredVersion());
      assertEquals(Optional.of(gossip), contact.socket(SocketKey.GOSSIP));
      assertEquals(Optional.of(gossip.withPort(8002)), contact.socket(SocketKey.TVU));
    }
  }

  @Test
  void contactFileRoundTrips() throws IOException {
    Path file = directory.resolve("contact-info.bin");
    List<CrdsValue> values =
        List.of(
            TestIdentities.signedContact(1, TestIdentities.START_MS),
            TestIdentities.signedContact(2, TestIdentities.START_MS));
    ContactFile.write(file, values);
    ContactFile.write(file, values);
    assertEquals(new ContactFile.Reading.Read(values), ContactFile.read(file));
    byte[] bytes = Files.readAllBytes(file);
    bytes[0] = 3;
    assertEquals(
        new ContactFile.Reading.Refused(GossipRefusal.COUNT_BEYOND_BOUND),
        ContactFile.parse(bytes));
    try (Stream<Path> files = Files.list(directory)) {
      assertEquals(1, files.count(), "nothing is left behind");
    }
  }

  @MethodSource("seeds")
  @FuzzTest
  void parsersNeverThrow(byte[] bytes) {
    IpEcho.readRequest(bytes);
    IpEcho.readResponse(bytes)
        .ifPresent(
            answer ->
                assertEquals(Optional.of(answer), IpEcho.readResponse(IpEcho.response(answer))));
    ContactFile.parse(bytes);
  }

  static Stream<Arguments> seeds() {
    byte[] answer =
        IpEcho.response(new EchoAnswer(IpAddress.of(Endpoint.loopback(0)), OptionalInt.of(1)));
    assertArrayEquals(new byte[4], java.util.Arrays.copyOf(answer, 4));
    return Stream.of(answer, IpEcho.request(), new byte[8]).map(Arguments::of);
  }

  private static Bootstrap.Outcome learn(OptionalInt expectedVersion, Endpoint... entrypoints) {
    return Bootstrap.discover(
        List.of(entrypoints), Endpoint.loopback(0), expectedVersion, TIMEOUT_MS);
  }
}
