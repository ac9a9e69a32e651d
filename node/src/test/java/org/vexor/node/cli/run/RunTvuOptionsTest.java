package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.linux.process.Affinity;
import org.vexor.node.GeneratedCapture;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.NodeConfigProbe;
import org.vexor.runtime.finality.RankSource;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.testkit.EffectOf;
import org.vexor.testkit.rpc.StubRpc;
import org.vexor.turbine.shred.ShredLayout;

/// Tests the effect of the options that control how a node receives, verifies and stores shreds.
@EnabledOnOs(OS.LINUX) // for loopback addresses other than 127.0.0.1, and /proc
final class RunTvuOptionsTest {
  private static final Pubkey LEADER = TowerBlocks.LEADER.publicKey();

  @TempDir private Path directory;

  private Path events() {
    return directory.resolve("events.jsonl");
  }

  /// Waits for the first block event.
  private JsonNode firstBlock(RunningNode node) throws Exception {
    Pattern line = Pattern.compile("\\{\"event\":\"block\".*\n");
    node.await(() -> line.matcher(Files.readString(events())).find());
    return new ObjectMapper()
        .readTree(
            line.matcher(Files.readString(events())).results().findFirst().orElseThrow().group());
  }

  @Test
  @EffectOf({
    "run --shred-version",
    "run --tvu-bind",
    "run --backend",
    "run --leader",
    "run --events"
  })
  void reportsOnlyTheBlocksOfTheLeader() throws Exception {
    try (var node =
        RunningNode.start(
            "--shred-version=" + RunningNode.SHRED_VERSION,
            "--tvu-bind=127.0.0.2:0",
            "--backend=udp",
            "--leader=" + LEADER,
            "--allow-unverified-shreds",
            "--events=" + events())) {
      assertEquals("127.0.0.2", node.tvu().address().getHostAddress());
      assertEquals("not tried, udp was requested", node.row("io_uring").orElseThrow().reason());

      node.receive(TowerBlocks.signedBy(Keypair.generate(), 100));
      node.receive(TowerBlocks.valid(101));
      assertEquals(101, firstBlock(node).path("slot").asLong());
    }
  }

  @Test
  @EffectOf("run --allow-unverified-shreds")
  void runsWithoutALeaderScheduleOnlyIfAllowed() throws Exception {
    Path ledger = directory.resolve("ledger");
    String refusal =
        RunningNode.refusal(
            "--allow-unverified-shreds=false", "--ledger=" + ledger, "--events=" + events());
    assertTrue(refusal.contains("cannot verify shreds without a leader schedule"), refusal);
    assertTrue(Files.notExists(ledger) && Files.notExists(events()));

    try (var node = RunningNode.start("--allow-unverified-shreds", "--events=" + events())) {
      node.receive(TowerBlocks.signedBy(Keypair.generate(), 100));
      assertEquals(100, firstBlock(node).path("slot").asLong());
    }
  }

  @Test
  @EffectOf({"run --leader-schedule", "run --epoch-start"})
  void verifiesShredsAgainstTheSchedule() throws Exception {
    Path schedule =
        Files.writeString(directory.resolve("schedule.json"), "{\"" + LEADER + "\":[0,1,2,3]}");
    try (var node =
        RunningNode.start(
            "--leader-schedule=" + schedule, "--epoch-start=1000", "--events=" + events())) {
      node.receive(TowerBlocks.signedBy(Keypair.generate(), 1001));
      node.receive(TowerBlocks.valid(1002));
      assertEquals(1002, firstBlock(node).path("slot").asLong());
    }
  }

  @Test
  @EffectOf("run --tvu-allow")
  void acceptsShredsOnlyFromTheAllowlist() throws Exception {
    try (var node = RunningNode.start("--tvu-allow=127.0.0.1/32", "--events=" + events());
        var other = new DatagramSocket(Endpoint.parse("127.0.0.2:0").toSocketAddress())) {
      node.send(other, TowerBlocks.valid(100));
      node.receive(TowerBlocks.valid(101));
      assertEquals(101, firstBlock(node).path("slot").asLong());
    }
  }

  @ParameterizedTest
  @CsvSource({"--check-transactions, 1, unknown", "--check-poh, null, invalid"})
  @EffectOf({"run --check-transactions", "run --check-poh"})
  void reportsTheResultOfEachCheck(String option, String validSignatures, String poh)
      throws Exception {
    try (var node = RunningNode.start(option, "--events=" + events())) {
      node.receive(TowerBlocks.withInvalidPoh(100));
      JsonNode block = firstBlock(node);
      assertEquals(validSignatures, block.path("tx_signatures_valid").asText());
      assertEquals(poh, block.path("poh").asText());
    }
  }

  @Test
  @EffectOf({"run --source", "run --forward", "run --ledger", "run --ledger-size"})
  void forwardsAndStoresTheShredsOfASource() throws Exception {
    Path capture = GeneratedCapture.write(directory.resolve("capture.bin"), 1).file();
    Path ledger = directory.resolve("ledger");
    try (var target = new DatagramSocket(Endpoint.loopback(0).toSocketAddress());
        var node =
            RunningNode.start(
                "--shred-version=" + GeneratedCapture.VERSION,
                "--source=file:" + capture,
                "--forward=127.0.0.1:" + target.getLocalPort(),
                "--ledger=" + ledger,
                "--ledger-size=3")) {
      var forwarded = new DatagramPacket(new byte[1500], 1500);
      target.setSoTimeout(30_000);
      target.receive(forwarded);
      assertTrue(forwarded.getLength() >= ShredLayout.DATA_SHRED_BYTES);

      node.await(() -> node.metric("ledger", "stored") > 0);
      assertTrue(Files.isDirectory(ledger));
      // The smallest limit is 1 GiB. SimulationTest covers purging, with a smaller one.
      assertEquals(3L << 30, NodeConfigProbe.ledgerBytes(node.context()));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--threads=shared, tvu",
    "--threads=dedicated, tvu-receive tvu-verify",
    "--verify-threads=2, tvu-receive tvu-verify tvu-verify tvu-assemble",
    "--receive-threads=2, tvu-receive tvu-receive tvu-verify tvu-assemble"
  })
  @EffectOf({"run --threads", "run --verify-threads", "run --receive-threads"})
  void runsTheRequestedStages(String option, String stages) throws Exception {
    try (var node = RunningNode.start(option)) {
      assertEquals(
          stages,
          node.context().receiver().stages().stream()
              .map(Agent::roleName)
              .collect(Collectors.joining(" ")));
    }
  }

  @Test
  @EffectOf("run --idle")
  void theIdleThreadYields() throws Exception {
    try (var node = RunningNode.start("--threads=shared", "--idle=yield")) {
      node.await(
          () ->
              Thread.getAllStackTraces().entrySet().stream()
                  .filter(thread -> thread.getKey().getName().equals("tvu"))
                  .flatMap(thread -> Stream.of(thread.getValue()))
                  .anyMatch(frame -> frame.getMethodName().equals("yield")));
    }
  }

  @Test
  @EffectOf("run --tvu-cpus")
  void pinsTheThread() throws Exception {
    BitSet cpus = Affinity.get();
    assumeTrue(cpus.cardinality() > 1, "needs two CPUs");
    int cpu = cpus.length() - 1;
    try (var node = RunningNode.start("--threads=shared", "--tvu-cpus=" + cpu)) {
      node.await(() -> isPinned("tvu", cpu));
    }
  }

  private static boolean isPinned(String threadName, int cpu) throws IOException {
    try (DirectoryStream<Path> tasks = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
      for (Path task : tasks) {
        try {
          List<String> status = Files.readAllLines(task.resolve("status"));
          if (status.containsAll(List.of("Name:\t" + threadName, "Cpus_allowed_list:\t" + cpu))) {
            return true;
          }
        } catch (IOException _) {
          // The thread has terminated.
        }
      }
    }
    return false;
  }

  @Test
  @EffectOf({"run --rank-map", "run --rank-map-first-slot"})
  void usesTheValidatorSetForTheSlotsOfItsEpoch() throws Exception {
    Path file = directory.resolve("ranks.json");
    try (var rpc = new StubRpc(LEADER.toString());
        var client = new RpcClient(rpc.url(), Duration.ofSeconds(30))) {
      Files.writeString(file, client.call("getVatActiveSetRankMap", 0).toString());
    }
    try (var node = RunningNode.start("--rank-map=" + file, "--rank-map-first-slot=5000")) {
      RankSource validatorSets = node.context().ranks();
      assertTrue(validatorSets.apply(5000).isPresent());
      assertFalse(validatorSets.apply(4999).isPresent());
    }
  }
}
