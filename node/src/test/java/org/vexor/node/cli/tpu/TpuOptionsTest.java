package org.vexor.node.cli.tpu;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.CliRun;
import org.vexor.node.cli.RunningCommand;
import org.vexor.node.cli.proxy.RunningProxy;
import org.vexor.node.cli.send.StubCluster;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.QueueChoice;
import org.vexor.packet.select.Selection;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.Transaction;
import org.vexor.testkit.EffectOf;

/// The options of `tpu send` and `tpu serve`.
final class TpuOptionsTest {
  private static final List<String> SEND = List.of("tpu", "send", "--backend=udp", "--json");
  private static final List<String> SERVE =
      List.of("tpu", "serve", "--backend=udp", "--json", "--listen=127.0.0.1:0");

  @TempDir private Path directory;

  private static JsonNode lastLine(CliRun run) throws IOException {
    return new ObjectMapper().readTree(run.out().lines().toList().getLast());
  }

  private static Endpoint address(RunningCommand server) {
    return Endpoint.parse(server.awaitOut("\"address\":\"([^\"]+)").group(1));
  }

  @Test
  @EffectOf({"tpu send --blockhash", "tpu send --size", "tpu send --rate", "tpu send --busy-poll"})
  void sendsPacedTransactionsOfTheChosenShapeWithoutSleeping() throws Exception {
    Hash blockhash = Hash.fromBase58(Keypair.generate().publicKey().toString());
    try (var cluster = new StubCluster(1);
        var sender =
            RunningCommand.start(
                SEND,
                "--to=" + cluster.tpuAddress(0),
                "--blockhash=" + blockhash,
                "--size=700",
                "--count=2",
                "--rate=4",
                "--busy-poll")) {
      Set<String> methods = new HashSet<>();
      sender.await(
          () -> {
            for (Thread loop : sender.threads("tpu-send")) {
              Arrays.stream(loop.getStackTrace())
                  .filter(frame -> frame.getClassName().startsWith("org.vexor."))
                  .forEach(frame -> methods.add(frame.getMethodName()));
            }
            return cluster.arrivals().size() == 2;
          });

      assertFalse(methods.isEmpty() || methods.contains("await"), methods::toString);
      assertTrue(lastLine(sender.awaitExit()).path("seconds").asDouble() >= 0.25, sender::toString);
      Transaction transaction = cluster.arrivals().getFirst().transaction();
      assertEquals(700, transaction.lengthBytes());
      assertEquals(blockhash, transaction.message().recentBlockhash());
    }
  }

  @Test
  @EffectOf("tpu send --wait")
  void exitsBeforeTheHandshakeTimesOut() throws Exception {
    try (var silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      CliRun run = RunningCommand.run(SEND, "--to=127.0.0.1:" + silent.getLocalPort(), "--wait=0");

      assertEquals(1, run.exitCode(), run::toString);
      assertFalse(run.err().contains("no connection"), run.err());
    }
  }

  @Test
  @EffectOf("tpu send --enable-masque")
  void sendsThroughTheProxy() throws Exception {
    try (var cluster = new StubCluster(1);
        var proxy = RunningProxy.selfSigned(directory, "")) {
      RunningCommand.runSuccessfully(SEND, "--to=" + cluster.tpuAddress(0), proxy.masqueOptions());

      assertTrue(proxy.metric("datagrams_to_targets") > 0);
    }
  }

  @Test
  @EffectOf({"tpu serve --connections-per-minute", "tpu serve --cores"})
  void limitsTheRateOfNewConnections() throws Exception {
    try (var server = RunningCommand.start(SERVE, "--connections-per-minute=1", "--cores=2")) {
      RunningCommand.runSuccessfully(SEND, "--to=" + address(server));
      assertEquals(1, RunningCommand.run(SEND, "--to=" + address(server), "--wait=1").exitCode());

      assertEquals(2, server.threads("tpu-serve").size());
    }
  }

  @Test
  @EffectOf("tpu serve --connections-per-peer")
  void limitsTheConnectionsOfAPeer() throws Exception {
    try (var server =
        RunningCommand.start(SERVE, "--connections-per-peer=1", "--connections-per-minute=999")) {
      // Targets with different keys get separate connections, even at the same address.
      String key = server.awaitOut("\"identity\":\"([^\"]+)").group(1);
      String to = "--to=%1$s,%2$s@%1$s".formatted(address(server), key);
      server.await(
          () -> RunningCommand.run(SEND, to, "--wait=1").out().contains("\"acknowledged\":1"));

      JsonNode summary = lastLine(server.stop());
      assertTrue(summary.path("too_many").asInt() > 0, summary::toString);
    }
  }

  @Test
  void explainsWhyTheBackendDoesNotOpen() {
    CliRun run =
        RunningCommand.run(
            "tpu", "serve", "--listen=127.0.0.1:0", "--backend=af_xdp", "--interface=gone7");

    assertEquals(2, run.exitCode(), run::toString);
    assertTrue(run.err().contains("gone7 does not exist"), run.err());
  }

  /// AF_XDP needs privileges. The tests of the packet module cover what a [Selection] does.
  @Test
  @EffectOf({
    "tpu send --backend", "tpu send --interface", "tpu send --xdp-mode", "tpu send --queues",
    "tpu serve --backend", "tpu serve --interface", "tpu serve --xdp-mode", "tpu serve --queues"
  })
  void selectsThePacketBackend() throws Exception {
    List<String> options =
        List.of("--backend=af_xdp", "--interface=eth7", "--xdp-mode=native", "--queues=2,3");
    Endpoint address = Endpoint.loopback(0);
    Selection expected =
        Selection.automatic(address)
            .withEngine(EngineOptions.ETHERNET)
            .withPreference(BackendPreference.AF_XDP)
            .withInterface("eth7")
            .withXdpMode(DeviceMode.NATIVE)
            .withQueues(new QueueChoice.Only(List.of(2, 3)));

    TpuSendCommand send =
        RunningCommand.parse("tpu", "send", "--to=" + address, options).getCommand();
    TpuServeCommand serve =
        RunningCommand.parse("tpu", "serve", "--listen=" + address, options).getCommand();

    assertEquals(expected, send.selectBackend(address));
    assertEquals(expected, serve.selectBackend(address));
  }
}
