package org.vexor.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.Main;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.FreePorts;

/// Runs the indexer as the manual describes it: with PostgreSQL, and two nodes behind HAProxy.
@Timeout(420)
final class PostgresIndexerTest {
  private static final Path HAPROXY = Path.of("/usr/sbin/haproxy");
  private static final String SYSTEM_PROGRAM = "11111111111111111111111111111111";

  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final List<String> airdrops = new ArrayList<>();
  private final Map<String, Integer> ports = new HashMap<>();
  private @TempDir Path directory;
  private @TempDir Path databaseDirectory;
  private PostgresServer database;
  private RpcClient rpc;
  private String rpcUrl;

  @BeforeEach
  void start() throws IOException {
    assumeTrue(Files.isExecutable(HAPROXY), "haproxy is not installed");
    database = closeLater(new PostgresServer(databaseDirectory, port("database")));
    ChildProcess cluster =
        closeLater(
            ChildProcess.start(Main.class, "localnet", "--nodes=2", "--tps=0", "--slot-ms=500"));
    rpcUrl = "http://127.0.0.1:" + cluster.port("//127.0.0.1");
    drain(cluster, _ -> {});
    rpc = closeLater(new RpcClient(URI.create(rpcUrl), Duration.ofSeconds(20)));
  }

  @AfterEach
  void close() throws Exception {
    while (!resources.isEmpty()) {
      resources.pop().close();
    }
  }

  @Test
  void storesEachTransactionOnceAcrossRestartsOfEveryPart() throws Exception {
    ChildProcess nodeA = startNode("a");
    ChildProcess nodeB = startNode("b");
    startLoadBalancer();

    // No node has slot 0, so the indexer begins with a gap.
    ChildProcess indexer = startIndexer();
    Await.until("a checkpoint", () -> checkpoint() > 0);
    List<String> gaps = database.query("SELECT first_slot || '-' || last_slot FROM gaps");
    assertTrue(gaps.size() == 1 && gaps.getFirst().startsWith("0-"), gaps.toString());
    sendUntilIndexed();

    kill(indexer);
    sendFor(2);
    ChildProcess second = startIndexer();
    ChildProcess third = startIndexer();
    sendUntilIndexed();

    database.crash();
    sendFor(2);
    database.start();
    sendUntilIndexed();

    kill(nodeA);
    sendUntilIndexed();
    kill(nodeB);
    sendFor(2);
    startNode("a");
    sendUntilIndexed();

    assertEquals(gaps, database.query("SELECT first_slot || '-' || last_slot FROM gaps"));
    List<String> landed = landedAirdrops();
    assertTrue(landed.size() > 20, landed.toString());
    assertEquals(
        landed,
        database.query("SELECT slot || ' ' || signature FROM transactions").stream()
            .sorted()
            .toList());

    kill(second);
    kill(third);
    var _ = database.query("UPDATE checkpoints SET blockhash = 'other' RETURNING program");
    assertEquals(1, startIndexer().process().waitFor(), "the exit status on another chain");
  }

  private <T extends AutoCloseable> T closeLater(T resource) {
    resources.push(resource);
    return resource;
  }

  /// Returns a free port, the same for each use of `name`.
  private int port(String name) {
    return ports.computeIfAbsent(name, _ -> FreePorts.reserve());
  }

  /// Reads the output until the process ends, so that it never blocks on the pipe.
  private static void drain(ChildProcess child, Consumer<String> lines) {
    Thread.ofPlatform()
        .daemon()
        .uncaughtExceptionHandler((_, e) -> lines.accept("the output has ended: " + e))
        .start(() -> child.out().lines().forEach(lines));
  }

  private static void kill(ChildProcess child) throws InterruptedException {
    child.process().destroyForcibly().waitFor();
  }

  private ChildProcess startNode(String name) throws Exception {
    String entrypoint = rpc.call("getClusterNodes").path(0).path("gossip").asText();
    ChildProcess node =
        ChildProcess.start(
            Main.class,
            "run",
            "--entrypoint=" + entrypoint,
            "--rpc=" + rpcUrl,
            "--ledger=" + directory.resolve(name),
            "--grpc=" + port(name + " gRPC"),
            "--metrics=" + port(name + " metrics"),
            "--tvu-bind=127.0.0.1:0",
            "--status-socket=none",
            "--quiet");
    drain(node, line -> IO.println(name + ": " + line));
    return closeLater(node);
  }

  /// Starts HAProxy with the shipped configuration, on other addresses.
  private void startLoadBalancer() throws IOException {
    String shipped = Files.readString(Path.of("../packaging/haproxy.cfg"));
    String streams =
        shipped.substring(shipped.indexOf("defaults\n"), shipped.indexOf("\nlisten rpc"));
    String config =
        streams
            .replace(":9000", ":" + port("balancer"))
            .replace("192.0.2.1:9010 port 8080", server("a"))
            .replace("192.0.2.2:9010 port 8080", server("b"));
    Path file = Files.writeString(directory.resolve("haproxy.cfg"), config);
    Process haproxy =
        new ProcessBuilder(HAPROXY.toString(), "-db", "-n", "100", "-f", file.toString())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("haproxy.log").toFile())
            .start();
    resources.push(() -> haproxy.destroyForcibly().waitFor());
  }

  private String server(String name) {
    return "127.0.0.1:" + port(name + " gRPC") + " port " + port(name + " metrics");
  }

  private ChildProcess startIndexer() throws IOException {
    String url = "http://127.0.0.1:" + port("balancer");
    ChildProcess indexer =
        ChildProcess.start(PostgresIndexer.class, url, database.url(), SYSTEM_PROGRAM, 0);
    drain(indexer, line -> IO.println("indexer: " + line));
    return closeLater(indexer);
  }

  private long checkpoint() throws SQLException {
    boolean hasTables = database.query("SELECT to_regclass('checkpoints')").getFirst() != null;
    return hasTables
        ? Long.parseLong(database.query("SELECT max(next_slot) FROM checkpoints").getFirst())
        : 0;
  }

  private void sendFor(int seconds) throws Exception {
    for (int i = 0; i < 5 * seconds; i++) {
      Pubkey recipient = Keypair.generate().publicKey();
      airdrops.add(rpc.call("requestAirdrop", recipient.toString(), 1_000_000_000).asText());
      Thread.sleep(200);
    }
  }

  /// Sends for a second, and waits until the indexer has passed every transaction sent so far.
  private void sendUntilIndexed() throws Exception {
    sendFor(1);
    Await.until("the airdrops to land", () -> landedAirdrops().size() >= airdrops.size());
    long finalizedSlot = rpc.call("getSlot").asLong();
    Await.until("the indexer to catch up", () -> checkpoint() > finalizedSlot);
  }

  /// Returns the slot and signature of each finalized airdrop according to the localnet, sorted.
  private List<String> landedAirdrops() throws IOException {
    JsonNode statuses =
        rpc.call("getSignatureStatuses", airdrops, Map.of("searchTransactionHistory", true))
            .path("value");
    List<String> landed = new ArrayList<>();
    for (int i = 0; i < airdrops.size(); i++) {
      if (statuses.path(i).path("confirmationStatus").asText().equals("finalized")) {
        landed.add(statuses.path(i).path("slot").asLong() + " " + airdrops.get(i));
      }
    }
    return landed.stream().sorted().toList();
  }
}
