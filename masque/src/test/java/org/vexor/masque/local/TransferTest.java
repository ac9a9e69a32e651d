package org.vexor.masque.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.TcpRelay;
import org.vexor.masque.UdpRelay;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RecordedTunnel;
import org.vexor.masque.http2.Http2Options;
import org.vexor.masque.uri.UdpTarget;

/// Checks that TCP tunnels deliver every byte and preserve half-closes, under latency and loss.
///
/// By default, a short version runs. `-Dvexor.masque.transfers=25` runs 25 rounds of larger
/// transfers, and adds paths with a 300 ms round trip or a bandwidth of 1 Mbit/s.
final class TransferTest {
  /// The number of rounds requested by the system property; 0 selects the short version.
  private static final int ROUNDS = Integer.getInteger("vexor.masque.transfers", 0);

  private static final int TRANSFER_BYTES = ROUNDS == 0 ? 300_000 : 1_000_000;

  /// The timeout of a socket read and of an upload. It is long because, with 2% loss and a 300 ms
  /// round trip, congestion control limits a path to about 40 kB/s, which all its transfers share.
  private static final int TIMEOUT_MS = ROUNDS == 0 ? 60_000 : 200_000 * ROUNDS;

  /// The direction of a transfer, and which side closes first.
  enum Transfer {
    /// The client sends and closes first.
    UP,
    /// The target sends and closes first.
    DOWN,
    /// The target shuts down its output, and then the client sends.
    UP_AFTER_TARGET_FIN,
    /// The client shuts down its output, and then the target sends.
    DOWN_AFTER_CLIENT_FIN
  }

  /// The properties of the network path between the client and the proxy.
  ///
  /// @param loss the probability that a packet is lost
  /// @param bitsPerSecond the bandwidth, or 0 for unlimited
  record PathProfile(HttpVersion version, int roundTripMs, double loss, long bitsPerSecond) {
    /// Returns the number of rounds to run, which is lower on a bandwidth-limited path.
    int rounds() {
      return Math.max(1, bitsPerSecond == 0 ? ROUNDS : ROUNDS / 8);
    }
  }

  static Stream<PathProfile> paths() {
    List<PathProfile> paths = new ArrayList<>();
    for (HttpVersion version : HttpVersion.values()) {
      for (int roundTripMs : ROUNDS == 0 ? new int[] {0, 40} : new int[] {0, 40, 300}) {
        paths.add(new PathProfile(version, roundTripMs, 0, 0));
        if (version == HttpVersion.HTTP_3 && (ROUNDS > 0 || roundTripMs > 0)) {
          paths.add(new PathProfile(version, roundTripMs, 0.02, 0));
        }
      }
      if (ROUNDS > 0) {
        paths.add(new PathProfile(version, 40, 0, 1_000_000));
      }
    }
    return paths.stream();
  }

  /// Creates a lab whose client reaches the proxy over the given path.
  private static ListenerLab lab(PathProfile path) throws IOException {
    Duration delay = Duration.ofMillis(path.roundTripMs / 2);
    return new ListenerLab(
        options -> options.withVersions(path.version),
        (lab, proxyPort) -> {
          if (path.version == HttpVersion.HTTP_3) {
            return lab.register(UdpRelay.start(0, proxyPort), UdpRelay::close)
                .impair(delay, path.loss)
                .limitBandwidth(path.bitsPerSecond)
                .port();
          }
          return lab.register(TcpRelay.start(lab.loops(), 0, proxyPort, delay), TcpRelay::close)
              .limitBandwidth(path.bitsPerSecond)
              .port();
        });
  }

  /// HTTP/1.1 needs a TLS handshake for each tunnel.
  @Test
  void tlsOverTcpDoesNotUseTheProxysPacketLoop() throws Exception {
    try (var lab = new ListenerLab(options -> options.withVersions(HttpVersion.HTTP_1_1));
        var target = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      SocksServer front = front(lab);
      var release = new CompletableFuture<Boolean>();
      lab.proxy.sockets().loops().execute(release::join);
      try (Socket client = connect(front, target);
          Socket server = target.accept()) {
        server.getOutputStream().write(7);
        assertEquals(7, client.getInputStream().read());
      } finally {
        release.complete(true);
      }
    }
  }

  /// Starts a local SOCKS5 listener that forwards through the lab's client.
  static SocksServer front(ListenerLab lab) {
    MasqueLab.await(
        "the client to connect to the proxy", () -> lab.client.status().version().isPresent());
    return lab.masqueLab.register(
        new SocksServer(
            lab.tcpLoops,
            lab.portLoops.transport(),
            lab.client,
            MasqueLab.anyPort(),
            ListenerLimits.DEFAULT,
            Optional.empty(),
            TunnelObserver.NONE),
        SocksServer::close);
  }

  /// Opens a connection to `target` through the SOCKS5 listener.
  static Socket connect(SocksServer front, ServerSocket target) throws IOException {
    var socket = new Socket(front.address().getAddress(), front.address().getPort());
    socket.setSoTimeout(TIMEOUT_MS);
    byte[] request = SocksDatagram.header(UdpTarget.of("127.0.0.1:" + target.getLocalPort()));
    // A CONNECT request is laid out like the UDP header, but starts with version 5 and command 1.
    request[0] = 5;
    request[1] = 1;
    // The greeting: version 5, and one method, "no authentication".
    socket.getOutputStream().write(new byte[] {5, 1, 0});
    socket.getOutputStream().write(request);
    byte[] reply = new byte[12];
    new DataInputStream(socket.getInputStream()).readFully(reply);
    assertEquals(0, reply[3], "the SOCKS reply must be 'succeeded'");
    return socket;
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  }

  /// Runs one side of a transfer and returns the number of bytes it received.
  private static int runSide(Socket socket, boolean sends, boolean closesFirst) throws IOException {
    OutputStream out = socket.getOutputStream();
    if (closesFirst) {
      if (sends) {
        out.write(RecordedTunnel.bytes(TRANSFER_BYTES));
      }
      socket.shutdownOutput();
      return readToEnd(socket.getInputStream());
    }
    int received = readToEnd(socket.getInputStream());
    if (sends) {
      out.write(RecordedTunnel.bytes(TRANSFER_BYTES));
    }
    socket.shutdownOutput();
    return received;
  }

  private static int readToEnd(InputStream in) throws IOException {
    return Math.toIntExact(in.transferTo(OutputStream.nullOutputStream()));
  }

  /// Runs a transfer and describes its outcome, for comparison with [#expectedOutcome].
  static String transfer(SocksServer front, ServerSocket target, Transfer transfer) {
    boolean isUpload = transfer == Transfer.UP || transfer == Transfer.UP_AFTER_TARGET_FIN;
    boolean clientClosesFirst =
        transfer == Transfer.UP || transfer == Transfer.DOWN_AFTER_CLIENT_FIN;
    try (Socket client = connect(front, target);
        Socket accepted = target.accept()) {
      accepted.setSoTimeout(TIMEOUT_MS);
      CompletableFuture<Integer> uploaded =
          CompletableFuture.supplyAsync(
              () -> {
                try {
                  return runSide(accepted, !isUpload, !clientClosesFirst);
                } catch (IOException e) {
                  throw new AssertionError("I/O failed at the target", e);
                }
              },
              task -> Thread.ofVirtual().start(task));
      int downloaded = runSide(client, isUpload, clientClosesFirst);
      return transfer
          + ": "
          + downloaded
          + " down, "
          + uploaded.get(TIMEOUT_MS, TimeUnit.MILLISECONDS)
          + " up";
    } catch (Exception e) {
      return transfer + ": " + e;
    }
  }

  static String expectedOutcome(Transfer transfer) {
    boolean isUpload = transfer == Transfer.UP || transfer == Transfer.UP_AFTER_TARGET_FIN;
    return transfer
        + ": "
        + (isUpload ? 0 : TRANSFER_BYTES)
        + " down, "
        + (isUpload ? TRANSFER_BYTES : 0)
        + " up";
  }

  @ParameterizedTest
  @MethodSource("paths")
  void everyByteArrives(PathProfile path) throws Exception {
    try (ListenerLab lab = lab(path)) {
      SocksServer front = front(lab);
      List<Transfer> transfers =
          IntStream.range(0, path.rounds())
              .boxed()
              .flatMap(_ -> Stream.of(Transfer.values()))
              .toList();
      var targets = new ArrayList<ServerSocket>();
      var results = new ArrayList<CompletableFuture<String>>();
      for (Transfer transfer : transfers) {
        ServerSocket target = listen();
        targets.add(target);
        results.add(
            CompletableFuture.supplyAsync(
                () -> transfer(front, target, transfer), task -> Thread.ofVirtual().start(task)));
      }
      for (int i = 0; i < transfers.size(); i++) {
        assertEquals(expectedOutcome(transfers.get(i)), results.get(i).join());
        targets.get(i).close();
      }
    }
  }

  @Test
  void pausedDownloadsBlockNoOtherTunnel() throws Exception {
    try (ListenerLab lab = new ListenerLab(options -> options.withVersions(HttpVersion.HTTP_2));
        var server = ServerSocketChannel.open().bind(MasqueLab.anyPort())) {
      SocksServer front = front(lab);
      List<Closeable> sockets = new ArrayList<>();
      try {
        for (int i = 0; i < 24; i++) {
          sockets.add(connect(front, server.socket()));
          SocketChannel sender = server.accept();
          sockets.add(sender);
          fill(sender, 50);
        }
        assertEquals(
            expectedOutcome(Transfer.DOWN), transfer(front, server.socket(), Transfer.DOWN));
      } finally {
        for (Closeable socket : sockets) {
          socket.close();
        }
      }
    }
  }

  @Test
  void severalStalledConnectionsFitIntoTheProxysDirectMemory() {
    assertTrue(4L * Http2Options.SERVER.connectionWindowBytes() < Runtime.getRuntime().maxMemory());
  }

  /// Writes until the socket has accepted nothing for this long.
  private static void fill(SocketChannel sender, int quietMs) throws IOException {
    try (Selector selector = Selector.open()) {
      sender.configureBlocking(false).register(selector, SelectionKey.OP_WRITE);
      while (selector.select(_ -> {}, quietMs) > 0) {
        sender.write(ByteBuffer.allocate(1 << 16));
      }
    }
  }

  /// The reader writes to an end that has closed, and starts reading after the shortest linger.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLateReaderThatWritesGetsTheLastBytes(boolean isUpload) throws Exception {
    try (ListenerLab lab = lab(new PathProfile(HttpVersion.HTTP_3, 0, 0, 0));
        ServerSocket target = listen();
        Socket client = connect(front(lab), target);
        Socket accepted = target.accept()) {
      accepted.setSoTimeout(TIMEOUT_MS);
      Socket reader = isUpload ? accepted : client;
      try (Socket sender = isUpload ? client : accepted) {
        sender.getOutputStream().write(RecordedTunnel.bytes(500_000));
      }
      // A write that arrives before the relay has read everything resets the sender's socket.
      Thread.sleep(1000);
      for (int i = 0; i < 30; i++) {
        reader.getOutputStream().write(i);
        Thread.sleep(100);
      }
      assertEquals(500_000, readToEnd(reader.getInputStream()));
    }
  }

  /// A target that is blocked in a write would not read the rest of the upload.
  @Test
  void aBlockedWriterContinuesWhenItsReaderCloses() throws Exception {
    try (ListenerLab lab = lab(new PathProfile(HttpVersion.HTTP_2, 0, 0, 0));
        ServerSocket target = listen();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        Socket client = connect(front(lab), target);
        Socket accepted = target.accept()) {
      accepted.setSoTimeout(TIMEOUT_MS);
      Future<Integer> upload = threads.submit(() -> readToEnd(accepted.getInputStream()));
      client.getOutputStream().write(new byte[1_000_000]);
      client.shutdownOutput();
      assertEquals(1_000_000, upload.get());
      Future<Boolean> download =
          threads.submit(
              () -> {
                accepted.getOutputStream().write(new byte[32_000_000]);
                return true;
              });
      Thread.sleep(1000);
      client.getInputStream().close();
      assertTrue(download.get());
    }
  }
}
