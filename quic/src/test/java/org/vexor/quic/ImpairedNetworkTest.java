package org.vexor.quic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.memory.Impairment;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.quic.admission.ConnectionLimits;
import org.vexor.quic.tls.TlsOptions;

/// Tests QUIC over a simulated network with loss, duplication, delay and reordering.
final class ImpairedNetworkTest {
  /// The total number of bytes to transfer. Use `-Dvexor.quic.bytes=100000000` for a thorough run.
  private static final long TOTAL_BYTES = Long.getLong("vexor.quic.bytes", 2_000_000);

  private static final int CONNECTIONS = 16;
  private static final int CHUNK_BYTES = 16_384;
  private static final Impairment IMPAIRMENT =
      Impairment.NONE
          .withLoss(0.05)
          .withDuplication(0.02)
          .withDelay(TimeUnit.MILLISECONDS.toNanos(25), TimeUnit.MILLISECONDS.toNanos(5));

  private final MemoryNetwork network = new MemoryNetwork(42);
  private final Lab lab =
      Lab.ports("memory", 2, () -> network.engine(EngineOptions.DEFAULT.withFrames(8_192, 4_096)));

  @AfterEach
  void closeAll() {
    lab.close();
  }

  private QuicServer server(Application application) {
    return lab.serverAt(
        new InetSocketAddress("10.0.0.1", 9_000),
        TlsOptions.solana(Lab.SERVER_IDENTITY),
        // Longer than any wait of a test, so that only the client's idle timeout can take effect.
        EndpointOptions.DEFAULT.withIdleTimeout(Duration.ofMinutes(10)),
        ConnectionLimits.DEFAULT
            .withConnections(100, 100)
            .withHandshakeTimeout(Duration.ofSeconds(20)),
        application);
  }

  private QuicClient client(EndpointOptions options) {
    return lab.clientAt(
        new InetSocketAddress("10.0.0.2", 0), TlsOptions.solana(Lab.CLIENT_IDENTITY), options);
  }

  private static ConnectRequest request(QuicServer server, Application application) {
    return ConnectRequest.pinned(server.localAddress(), Lab.serverKey(), application)
        .withTimeout(Duration.ofSeconds(20));
  }

  /// Returns the byte of test data that a stream carries at `offset`. Each stream has different
  /// data.
  private static byte testByte(int streamNumber, long offset) {
    return (byte) (streamNumber * 31L + offset * 7 + (offset >>> 12));
  }

  private static CRC32C checksum(int streamNumber, long length) {
    var checksum = new CRC32C();
    for (long offset = 0; offset < length; offset++) {
      checksum.update(testByte(streamNumber, offset));
    }
    return checksum;
  }

  /// Computes the length and checksum of a stream's data. The stream's first byte is not data, but
  /// the stream's number, which is its index in `results`.
  private static final class Checksummer implements StreamReceiver {
    private final List<CompletableFuture<String>> results;
    private final CRC32C checksum = new CRC32C();
    private long length;
    private int streamNumber = -1;

    private Checksummer(List<CompletableFuture<String>> results) {
      this.results = results;
    }

    @Override
    public void data(QuicStream stream, ByteBuffer chunk) {
      if (streamNumber < 0) {
        streamNumber = chunk.get();
      }
      length += chunk.remaining();
      checksum.update(chunk);
    }

    @Override
    public void finished(QuicStream stream) {
      results.get(streamNumber).complete(length + " " + checksum.getValue());
    }
  }

  /// Writes a stream's number and then `length` bytes of test data, as fast as the stream accepts
  /// them.
  private static final class Writer implements StreamReceiver {
    private final int streamNumber;
    private final long length;
    private long written;

    private Writer(int streamNumber, long length) {
      this.streamNumber = streamNumber;
      this.length = length;
    }

    private void start(QuicStream stream) {
      stream.write(ByteBuffer.wrap(new byte[] {(byte) streamNumber}));
      writable(stream);
    }

    @Override
    public void data(QuicStream stream, ByteBuffer chunk) {
      throw new AssertionError("unexpected data on a send-only stream");
    }

    @Override
    public void writable(QuicStream stream) {
      while (written < length && stream.isWritable()) {
        var chunk = new byte[(int) Math.min(CHUNK_BYTES, length - written)];
        for (int i = 0; i < chunk.length; i++) {
          chunk[i] = testByte(streamNumber, written + i);
        }
        written += chunk.length;
        if (written == length) {
          stream.finish(ByteBuffer.wrap(chunk));
        } else {
          stream.write(ByteBuffer.wrap(chunk));
        }
        stream.flush();
      }
    }
  }

  @Test
  void everythingArrivesIntactThroughLossReorderingAndDuplication() throws Exception {
    var results = new ArrayList<CompletableFuture<String>>();
    for (int i = 0; i < CONNECTIONS; i++) {
      results.add(new CompletableFuture<>());
    }
    QuicServer server = server(new Application.Callbacks(_ -> _ -> new Checksummer(results)));
    QuicClient client = client(EndpointOptions.DEFAULT);
    network.impair(IMPAIRMENT);
    long bytesPerConnection = TOTAL_BYTES / CONNECTIONS;
    for (int i = 0; i < CONNECTIONS; i++) {
      QuicConnection connection =
          Lab.await(client.connect(request(server, Application.sendOnly())));
      var writer = new Writer(i, bytesPerConnection);
      QuicStream stream = Lab.await(connection.openStream(StreamKind.UNIDIRECTIONAL, writer));
      stream.channel().eventLoop().execute(() -> writer.start(stream));
    }
    long startNs = System.nanoTime();
    for (int i = 0; i < CONNECTIONS; i++) {
      String result = results.get(i).get(10, TimeUnit.MINUTES);
      assertEquals(bytesPerConnection + " " + checksum(i, bytesPerConnection).getValue(), result);
    }
    System.out.printf(
        "%d bytes in %.1f s, %d datagrams duplicated%n",
        bytesPerConnection * CONNECTIONS,
        (System.nanoTime() - startNs) / 1e9,
        network.duplicates());
    assertTrue(network.duplicates() > 0);
  }

  @Test
  void closesASilentConnectionAtTheIdleTimeout() throws Exception {
    var serverSide = new Recorder();
    QuicServer server = server(Recorder.application(serverSide));
    Duration idleTimeout = Duration.ofMillis(500);
    QuicClient client = client(EndpointOptions.DEFAULT.withIdleTimeout(idleTimeout));
    QuicConnection connection = Lab.await(client.connect(request(server, Application.sendOnly())));
    Lab.await(serverSide.opened);
    network.impair(Impairment.NONE.withLoss(1));
    assertEquals(CloseReason.Kind.IDLE_TIMEOUT, Lab.await(connection.closed()).kind());
    assertEquals(CloseReason.Kind.IDLE_TIMEOUT, Lab.await(serverSide.closed).kind());
  }

  /// On a lossless network, every datagram that counts as sent arrives.
  @Test
  void deliversEverySentDatagramWithoutLoss() throws Exception {
    var serverSide = new Recorder();
    QuicServer server = server(Recorder.application(serverSide));
    QuicClient client = client(EndpointOptions.DEFAULT);
    QuicConnection connection = Lab.await(client.connect(request(server, Application.sendOnly())));
    Lab.await(serverSide.opened);
    for (int i = 0; i < 1_000; i++) {
      while (!connection.sendDatagram(ByteBuffer.allocate(1_000))) {
        Thread.onSpinWait();
      }
    }
    Lab.await("the send queue to drain", () -> connection.datagramCounters().queued() == 0);
    assertEquals(1_000, connection.datagramCounters().sent());
    Lab.await("all 1,000 datagrams", () -> serverSide.datagrams.size() == 1_000);
  }
}
