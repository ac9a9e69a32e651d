package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.node.GeneratedCapture;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.testkit.net.FreePorts;

/// Sends the same shreds to the TVU port and two `--source` ports of a node.
final class SourceComparisonTest {
  private static final int SHREDS_PER_RACE = 640;
  private static final long LEAD_NS = 100_000;

  private record Feed(String name, int port) {
    static Feed unicast() {
      int port = FreePorts.reserve();
      return new Feed("udp://127.0.0.1:" + port, port);
    }

    String row() {
      return "source " + name;
    }
  }

  private final Feed first = Feed.unicast();
  private final Feed second = Feed.unicast();
  private final Feed turbine = new Feed("turbine", FreePorts.reserve());
  private final int metricsPort = FreePorts.reserve();
  private final Queue<byte[]> shreds = new ArrayDeque<>();
  private String leader;
  private DatagramSocket socket;

  @BeforeEach
  void generateShreds(@TempDir Path directory) throws Exception {
    GeneratedCapture capture = GeneratedCapture.write(directory.resolve("shreds"), 20);
    leader = capture.leader();
    var file = ByteBuffer.wrap(Files.readAllBytes(capture.file())).order(ByteOrder.LITTLE_ENDIAN);
    while (file.hasRemaining()) {
      var shred = new byte[file.getInt()];
      file.get(shred);
      shreds.add(shred);
    }
    socket = new DatagramSocket(Endpoint.loopback(0).toSocketAddress());
  }

  @AfterEach
  void close() {
    socket.close();
  }

  private RunningNode start(String option) throws Exception {
    return RunningNode.start(
        option,
        "--shred-version=" + GeneratedCapture.VERSION,
        "--leader=" + leader,
        "--tvu-bind=127.0.0.1:" + turbine.port,
        "--metrics=" + metricsPort,
        "--source=" + first.name,
        "--source=" + second.name);
  }

  private void send(byte[] shred, Feed to) throws Exception {
    socket.send(
        new DatagramPacket(shred, shred.length, Endpoint.loopback(to.port).toSocketAddress()));
  }

  /// Sends each shred to two feeds, 0.1 ms apart, and returns the share that `feed` won.
  private double race(RunningNode node, Feed feed, IntFunction<List<Feed>> order) throws Exception {
    long winsBefore = node.metric(feed.row(), "first");
    long expected = node.metric(feed.row(), "shreds") + SHREDS_PER_RACE;
    long datagrams = node.metric("TVU", "datagrams");
    for (int i = 1; i <= SHREDS_PER_RACE; i++) {
      byte[] shred = shreds.remove();
      send(shred, order.apply(i).getFirst());
      for (long dueNs = System.nanoTime() + LEAD_NS; System.nanoTime() - dueNs < 0; ) {
        Thread.onSpinWait();
      }
      send(shred, order.apply(i).getLast());
      if (i % 32 == 0) {
        long sent = datagrams + 2L * i;
        node.await(() -> node.metric("TVU", "datagrams") >= sent);
      }
    }
    node.await(() -> node.metric(feed.row(), "shreds") == expected);
    return (double) (node.metric(feed.row(), "first") - winsBefore) / SHREDS_PER_RACE;
  }

  @ParameterizedTest
  @ValueSource(strings = {"--threads=shared", "--threads=dedicated", "--verify-threads=2"})
  void theEarlierFeedWinsInAnyOrderOfTheOptions(String threading) throws Exception {
    try (RunningNode node = start(threading)) {
      assertEquals(1, race(node, first, _ -> List.of(first, second)), 0.01);
      assertEquals(1, race(node, second, _ -> List.of(second, first)), 0.01);
      assertEquals(1, race(node, second, _ -> List.of(second, turbine)), 0.01);
      assertEquals(1, race(node, turbine, _ -> List.of(turbine, first)), 0.01);
      assertEquals(
          0.5,
          race(node, first, i -> i % 2 == 0 ? List.of(first, second) : List.of(second, first)),
          0.05);

      String metrics;
      try (var in =
          URI.create("http://127.0.0.1:" + metricsPort + "/metrics").toURL().openStream()) {
        metrics = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      }
      String histogram = "vexor_source_delay_seconds_%s{source=\"turbine\"%s} %s\n";
      long wins = node.metric(turbine.row(), "first");
      assertTrue(metrics.contains(histogram.formatted("bucket", ",le=\"0.0\"", wins)), metrics);
      assertTrue(metrics.contains(histogram.formatted("count", "", 2 * SHREDS_PER_RACE)), metrics);
      assertFalse(metrics.contains("vexor_component_source_first"), metrics);
    }
  }

  @Test
  void aSourceWithoutValidShredsIsDegradedWhileAnotherDelivers() throws Exception {
    try (RunningNode node = start("--threads=shared")) {
      double _ = race(node, turbine, _ -> List.of(turbine, first));
      node.await(
          () -> {
            byte[] shred = shreds.remove();
            send(shred, first);
            shred[0] ^= 1; // breaks the signature
            send(shred, second);
            Thread.sleep(20);
            return state(node, second) == State.DEGRADED && state(node, turbine) == State.DEGRADED;
          });
      ComponentStatus row = node.row(second.row()).orElseThrow();
      assertTrue(
          row.reason().matches(".*no valid shred for \\d+ s while other sources deliver"),
          row.reason());
      assertEquals(State.READY, state(node, first));
      assertEquals(State.READY, node.row("source repair").orElseThrow().state());

      double _ = race(node, second, _ -> List.of(second, turbine));
      assertEquals(State.READY, state(node, second));
      assertEquals(State.READY, state(node, turbine));
    }
  }

  private static State state(RunningNode node, Feed feed) {
    return node.row(feed.row()).orElseThrow().state();
  }
}
