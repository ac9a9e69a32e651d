package org.vexor.masque.front;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.vexor.masque.LateTcp;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.UdpRelay;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RecordedTunnel;
import org.vexor.masque.uri.UdpTarget;

/// Checks that TCP tunnels deliver every byte and preserve half-closes and resets, under latency
/// and loss. `-Dvexor.masque.transfers=25` runs 25 rounds over paths of up to 300 ms, 2 % loss and
/// 1 Mbit/s.
final class TransferTest {
  private static final int ROUNDS = Integer.getInteger("vexor.masque.transfers", 0);
  private static final int BYTES = ROUNDS == 0 ? 300_000 : 1_000_000;

  /// With 2 % loss and 300 ms, congestion control limits a path to about 40 kB/s, shared by all its
  /// transfers.
  private static final int PATIENCE_MS = ROUNDS == 0 ? 60_000 : 200_000 * ROUNDS;

  /// The direction of a transfer, and which side closes first.
  enum Talk {
    /// The client sends and closes first.
    UP,
    /// The target sends and closes first.
    DOWN,
    /// The target closes its direction, then the client sends.
    UP_AFTER_THE_TARGETS_END,
    /// The client closes its direction, then the target sends.
    DOWN_AFTER_THE_PROGRAMS_END
  }

  /// @param bitsPerSecond 0 for unlimited
  record Way(HttpVersion version, int roundTripMs, double loss, long bitsPerSecond) {
    /// Bandwidth-limited paths run fewer rounds.
    int rounds() {
      return Math.max(1, bitsPerSecond == 0 ? ROUNDS : ROUNDS / 8);
    }
  }

  static Stream<Way> ways() {
    List<Way> ways = new ArrayList<>();
    for (HttpVersion version : HttpVersion.values()) {
      for (int roundTripMs : ROUNDS == 0 ? new int[] {0, 40} : new int[] {0, 40, 300}) {
        ways.add(new Way(version, roundTripMs, 0, 0));
        if (version == HttpVersion.HTTP_3 && (ROUNDS > 0 || roundTripMs > 0)) {
          ways.add(new Way(version, roundTripMs, 0.02, 0));
        }
      }
      if (ROUNDS > 0) {
        ways.add(new Way(version, 40, 0, 1_000_000));
      }
    }
    return ways.stream();
  }

  /// Creates a lab whose client reaches the proxy over the given path.
  private static FrontLab lab(Way way) throws IOException {
    Duration delay = Duration.ofMillis(way.roundTripMs / 2);
    return new FrontLab(
        options -> options.withVersions(way.version),
        (lab, proxyPort) -> {
          if (way.version == HttpVersion.HTTP_3) {
            return lab.also(UdpRelay.start(0, proxyPort), UdpRelay::close)
                .impair(delay, way.loss)
                .slow(way.bitsPerSecond)
                .port();
          }
          return lab.also(LateTcp.start(lab.loops(), 0, proxyPort, delay), LateTcp::close)
              .slow(way.bitsPerSecond)
              .port();
        });
  }

  static SocksFront front(FrontLab lab) {
    MasqueLab.await("a connection", () -> lab.client.status().version().isPresent());
    return lab.lab.also(
        SocksFront.start(
            lab.lab.loops(),
            lab.ports.transport(),
            lab.client,
            MasqueLab.anyPort(),
            FrontLimits.DEFAULT,
            Optional.empty(),
            FrontListener.NONE),
        SocksFront::close);
  }

  /// Opens a connection through the SOCKS5 listener.
  static Socket connect(SocksFront front, ServerSocket target) throws IOException {
    var socket = new Socket(front.address().getAddress(), front.address().getPort());
    socket.setSoTimeout(PATIENCE_MS);
    byte[] request = SocksDatagram.header(UdpTarget.of("127.0.0.1:" + target.getLocalPort()));
    request[0] = 5;
    request[1] = 1;
    socket.getOutputStream().write(new byte[] {5, 1, 0});
    socket.getOutputStream().write(request);
    byte[] answer = new byte[12];
    new DataInputStream(socket.getInputStream()).readFully(answer);
    assertEquals(0, answer[3], "granted");
    return socket;
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  }

  /// Runs one side of a transfer and returns the number of bytes it received.
  private static int side(Socket socket, boolean sends, boolean endsFirst) throws IOException {
    OutputStream out = socket.getOutputStream();
    if (endsFirst) {
      if (sends) {
        out.write(RecordedTunnel.bytes(BYTES));
      }
      socket.shutdownOutput();
      return count(socket.getInputStream());
    }
    int received = count(socket.getInputStream());
    if (sends) {
      out.write(RecordedTunnel.bytes(BYTES));
    }
    socket.shutdownOutput();
    return received;
  }

  private static int count(InputStream in) throws IOException {
    return Math.toIntExact(in.transferTo(OutputStream.nullOutputStream()));
  }

  static String talk(SocksFront front, ServerSocket target, Talk talk) {
    boolean up = talk == Talk.UP || talk == Talk.UP_AFTER_THE_TARGETS_END;
    boolean programFirst = talk == Talk.UP || talk == Talk.DOWN_AFTER_THE_PROGRAMS_END;
    try (Socket program = connect(front, target);
        Socket accepted = target.accept()) {
      accepted.setSoTimeout(PATIENCE_MS);
      CompletableFuture<Integer> there =
          CompletableFuture.supplyAsync(
              () -> {
                try {
                  return side(accepted, !up, !programFirst);
                } catch (IOException e) {
                  throw new AssertionError("at the target", e);
                }
              },
              task -> Thread.ofVirtual().start(task));
      int here = side(program, up, programFirst);
      return talk + ": " + here + " down, " + there.get(PATIENCE_MS, TimeUnit.MILLISECONDS) + " up";
    } catch (Exception e) {
      return talk + ": " + e;
    }
  }

  static String right(Talk talk) {
    boolean up = talk == Talk.UP || talk == Talk.UP_AFTER_THE_TARGETS_END;
    return talk + ": " + (up ? 0 : BYTES) + " down, " + (up ? BYTES : 0) + " up";
  }

  @ParameterizedTest
  @MethodSource("ways")
  void everyByteArrives(Way way) throws Exception {
    try (FrontLab lab = lab(way)) {
      SocksFront front = front(lab);
      List<Talk> talks =
          IntStream.range(0, way.rounds()).boxed().flatMap(_ -> Stream.of(Talk.values())).toList();
      var targets = new ArrayList<ServerSocket>();
      var results = new ArrayList<CompletableFuture<String>>();
      for (Talk talk : talks) {
        ServerSocket target = listen();
        targets.add(target);
        results.add(
            CompletableFuture.supplyAsync(
                () -> talk(front, target, talk), task -> Thread.ofVirtual().start(task)));
      }
      for (int i = 0; i < talks.size(); i++) {
        assertEquals(right(talks.get(i)), results.get(i).join());
        targets.get(i).close();
      }
    }
  }

  private static String endAfter(Socket socket) throws IOException {
    try {
      return "an orderly end after " + count(socket.getInputStream());
    } catch (SocketException e) {
      return "broken";
    }
  }

  @ParameterizedTest
  @EnumSource
  void aBreakIsSeenAsOneAtTheOtherEnd(HttpVersion version) throws Exception {
    try (FrontLab lab = lab(new Way(version, 0, 0, 0));
        ServerSocket target = listen()) {
      SocksFront front = front(lab);
      for (boolean programBreaks : new boolean[] {true, false}) {
        try (Socket program = connect(front, target);
            Socket accepted = target.accept()) {
          accepted.setSoTimeout(PATIENCE_MS);
          Socket breaking = programBreaks ? program : accepted;
          Socket other = programBreaks ? accepted : program;
          breaking.getOutputStream().write(1);
          assertEquals(1, other.getInputStream().read());
          breaking.setSoLinger(true, 0);
          breaking.close();
          assertEquals("broken", endAfter(other), programBreaks ? "the target" : "the program");
        }
      }
    }
  }

  /// A response is delivered even if the target closes without reading the whole request.
  @Test
  void anAnswerBeforeTheEndOfTheUploadArrives() throws Exception {
    try (FrontLab lab = lab(new Way(HttpVersion.HTTP_3, 0, 0, 0));
        ServerSocket target = listen()) {
      SocksFront front = front(lab);
      try (Socket program = connect(front, target)) {
        try (Socket accepted = target.accept()) {
          accepted.getOutputStream().write(RecordedTunnel.bytes(1_000));
        }
        assertEquals("an orderly end after 1000", endAfter(program));
      }
    }
  }
}
