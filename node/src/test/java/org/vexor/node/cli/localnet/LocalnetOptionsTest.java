package org.vexor.node.cli.localnet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.localnet.Fault;
import org.vexor.localnet.LeaderFaults;
import org.vexor.localnet.LocalnetOptions;
import org.vexor.localnet.LocalnetRules;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.HttpGet;
import org.vexor.node.cli.RunningCommand;
import org.vexor.node.cli.run.OfficeProxy;
import org.vexor.runtime.cluster.AlpenglowGenesis;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.testkit.EffectOf;
import org.vexor.testkit.net.FreePorts;

/// The options of `vexor localnet`.
final class LocalnetOptionsTest {
  private static final long NS_PER_SECOND = 1_000_000_000L;

  @TempDir private Path directory;

  private static LocalnetOptions options(String... arguments) throws ConfigException {
    LocalnetCommand command = RunningCommand.parse("localnet", List.of(arguments)).getCommand();
    return command.options();
  }

  /// Faults take many slots to show. The tests of the localnet module cover what each one does.
  @Test
  @EffectOf({
    "localnet --kill-leader",
    "localnet --cut-off",
    "localnet --fork",
    "localnet --abort-every",
    "localnet --update-parent-every",
    "localnet --repair"
  })
  void passesTheFaultsToTheCluster() throws ConfigException {
    LocalnetRules rules =
        options(
                "--kill-leader=3",
                "--cut-off=4,5@6-7",
                "--fork=2@8",
                "--abort-every=9",
                "--update-parent-every=10")
            .rules();

    assertEquals(
        List.of(
            new Fault.LeaderKilled(3 * NS_PER_SECOND),
            new Fault.CutOff(Set.of(3, 4), 6 * NS_PER_SECOND, 7 * NS_PER_SECOND),
            new Fault.Forked(1, 8 * NS_PER_SECOND)),
        rules.faults());
    assertEquals(new LeaderFaults(9, 10), rules.leaderFaults());
    assertTrue(options("--repair").rules().repairs());
    assertFalse(options().rules().repairs());
  }

  @Test
  @EffectOf({
    "localnet --consensus",
    "localnet --seed",
    "localnet --slot-ms",
    "localnet --tps",
    "localnet --rpc-port",
    "localnet --metrics",
    "localnet --report-to",
    "localnet --report-as",
    "localnet --report-token",
    "localnet --report-proxy"
  })
  void runsTheChosenClusterAndReportsToAnAggregator() throws Exception {
    Path token = Files.writeString(directory.resolve("token"), "secret");
    int rpcPort = FreePorts.reserve();
    try (var httpProxy = new OfficeProxy();
        var aggregator = RunningCommand.start("aggregate", "--listen=0", "--token=" + token);
        var localnet =
            VexorProcess.start(
                "localnet",
                "--json",
                "--nodes=2",
                "--consensus=tower",
                "--seed=7",
                "--slot-ms=900",
                "--tps=0",
                "--rpc-port=" + rpcPort,
                "--metrics=127.0.0.2:0",
                "--report-to=" + aggregator.awaitOut("--report-to (\\S+)").group(1),
                "--report-as=cluster7",
                "--report-token=" + token,
                "--report-proxy=" + httpProxy.allowAnonymous());
        var rpc = new RpcClient(URI.create("http://127.0.0.1:" + rpcPort), Duration.ofMinutes(1))) {
      localnet.await(() -> localnet.out().toString().contains("\"event\":\"slot\""));

      JsonNode start = new ObjectMapper().readTree(localnet.out().getFirst());
      assertEquals(900, start.path("slot_ms").asInt());
      assertEquals(7, start.path("seed").asInt());
      assertTrue(localnet.out().toString().contains("\"http\":\"http://127.0.0.1:" + rpcPort));
      assertTrue(AlpenglowGenesis.slot(rpc).isEmpty());

      aggregator.awaitErr("node cluster7 connected");
      assertFalse(httpProxy.requestLines().isEmpty());
      String line = localnet.awaitErr(each -> each.matches(".* http://127.0.0.2:\\d+/metrics"));
      assertEquals(200, HttpGet.of(line.replaceFirst(".* ", "")).status());

      int _ = localnet.terminate();
      JsonNode summary = new ObjectMapper().readTree(localnet.out().getLast());
      assertEquals("0", summary.at("/by_quic/sent").asText(), summary::toString);
    }
  }
}
