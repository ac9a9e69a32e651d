package org.vexor.node.cli.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.localnet.LocalnetRules;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.CliRun;
import org.vexor.node.cli.localnet.RunningLocalnet;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;

/// Tests leader lists end to end. Validators of a localnet do not forward transactions, so a
/// transaction lands only in a block of a leader that received it.
final class LeaderListLocalnetTest {
  private final RunningLocalnet cluster = RunningLocalnet.withIpEcho(LocalnetRules.DEFAULT);
  private final List<Pubkey> leaders =
      cluster.localnet().cluster().members().stream()
          .map(member -> member.identity().publicKey())
          .toList();

  @TempDir private Path directory;
  private Path list;

  @BeforeEach
  void start() {
    list = directory.resolve("leaders.txt");
    cluster.awaitBlock();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void assertLandsWith(Pubkey leader, Signature signature) {
    cluster.awaitBlockWith(signature);
    long slot = cluster.localnet().view().slotOf(signature).orElseThrow();
    assertEquals(leader, cluster.localnet().cluster().schedule().leader(slot).orElseThrow());
  }

  private Transaction transfer() throws RpcException {
    TransactionSigner payer = TransactionSigner.of(Keypair.generate());
    try (var client = new RpcClient(cluster.url(), Duration.ofSeconds(10))) {
      return Transaction.sign(
          new MessageBuilder(payer.pubkey())
              .add(SystemProgram.transfer(payer.pubkey(), payer.pubkey(), 1))
              .buildLegacy(new ClusterRpc(client).latestBlockhash().blockhash()),
          List.of(payer));
    }
  }

  private static String base64(Transaction transaction) {
    return Base64.getEncoder().encodeToString(transaction.toByteArray());
  }

  @Test
  void transfersLandOnlyWithTheLeaderThatIsNotDenied() throws Exception {
    Files.writeString(list, leaders.get(0) + "\r\n" + leaders.get(1) + "\r\n");
    Path payer = directory.resolve("payer.json");
    Keypair _ = KeypairFile.generate(payer, false);
    CliRun run =
        CliRun.of(
            "transfer",
            "--rpc=" + cluster.url(),
            "--ws=" + cluster.webSocket(),
            "--identity=" + payer,
            "--to=" + leaders.get(0),
            "--allow-unfunded-recipient",
            "--lamports=5",
            "--count=30",
            "--rate=6",
            "--json",
            "--leader-denylist=" + list);
    assertEquals(0, run.exitCode(), () -> run.out() + run.err());
    List<JsonNode> reports =
        new ObjectMapper().readerFor(JsonNode.class).<JsonNode>readValues(run.out()).readAll();
    assertEquals(30, reports.size());
    for (JsonNode report : reports) {
      assertLandsWith(leaders.get(2), Signature.fromBase58(report.path("signature").asText()));
      assertEquals(leaders.get(2).toString(), report.path("leader").asText());
    }
    assertTrue(run.out().contains(leaders.get(2).toString()), run.out());
    assertFalse(
        run.out().contains(leaders.get(0).toString())
            || run.out().contains(leaders.get(1).toString()),
        run.out());
  }

  @Test
  void sendWithoutRpcReachesOnlyTheAllowedLeader() throws Exception {
    Files.writeString(list, leaders.get(1).toString());
    CliRun run =
        CliRun.of(
            "send",
            "--entrypoint=" + cluster.localnet().entrypoint(),
            "--leader-allowlist=" + list,
            base64(transfer()));
    List<String> sent = run.out().lines().filter(line -> line.startsWith("sent ")).toList();
    assertEquals(1, sent.size(), () -> run.out() + run.err());
    assertTrue(sent.getFirst().contains(leaders.get(1).toString()), run.out());
  }

  @Test
  void aNodeFollowsChangesOfItsList() throws Exception {
    Files.writeString(list, leaders.get(0).toString());
    Path events = directory.resolve("events.jsonl");
    try (VexorProcess node =
        VexorProcess.start(
            "run",
            "--backend=udp",
            "--tvu-bind=127.0.0.1:0",
            "--status-socket=none",
            "--entrypoint=" + cluster.localnet().entrypoint(),
            "--rpc=" + cluster.url(),
            "--rpc-bind=127.0.0.1:0",
            "--events=" + events,
            "--leader-allowlist=" + list)) {
      String line = node.awaitErr(each -> each.startsWith("  JSON-RPC"));
      try (var proxy =
          new RpcClient(URI.create(line.strip().split("[ ,]+", -1)[1]), Duration.ofSeconds(10))) {
        assertLandsWith(leaders.get(0), sendOnce(proxy));

        Files.move(
            Files.writeString(directory.resolve("new"), leaders.get(1).toString()),
            list,
            StandardCopyOption.ATOMIC_MOVE);
        String _ = node.awaitErr(each -> each.contains("reloaded the leader allowlist"));
        assertLandsWith(leaders.get(1), sendOnce(proxy));

        Files.writeString(list, "<html>");
        String _ = node.awaitErr(each -> each.contains("keeping the previous list: line 1"));
        assertLandsWith(leaders.get(1), sendOnce(proxy));

        // The upstream node would send to any leader, so it must not get an unrecognized request.
        assertThrows(
            RpcException.class,
            () ->
                proxy.call(
                    "sendTransaction",
                    base64(transfer()),
                    Map.of("encoding", "base64", "newOption", true)));

        Files.writeString(list, "");
        String _ = node.awaitErr(each -> each.contains("no leader receives transactions"));
        RpcException refusal = assertThrows(RpcException.class, () -> sendOnce(proxy));
        assertTrue(
            String.valueOf(refusal.getMessage()).contains("the leader list allows none"),
            refusal::getMessage);
      }
      assertEquals(0, node.terminate());
    }
    assertEventsNameTheLeaders(events, List.of(leaders.get(0), leaders.get(1), leaders.get(1)));
  }

  private void assertEventsNameTheLeaders(Path file, List<Pubkey> expected) throws IOException {
    List<JsonNode> events =
        new ObjectMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(Files.readString(file))
                .readAll()
                .stream()
                .filter(event -> event.path("event").asText().equals("transaction"))
                .sorted(Comparator.comparingLong(event -> event.path("slot").asLong()))
                .toList();
    assertEquals(
        expected,
        events.stream().map(event -> Pubkey.fromBase58(event.path("leader").asText())).toList());
    for (JsonNode event : events) {
      Signature signature = Signature.fromBase58(event.path("signature").asText());
      assertEquals(
          cluster.localnet().view().slotOf(signature).orElseThrow(), event.path("slot").asLong());
      assertTrue(event.path("ms").asDouble() > 0 && event.has("time"), event::toString);
    }
  }

  private Signature sendOnce(RpcClient proxy) throws RpcException {
    return Signature.fromBase58(
        proxy
            .call(
                "sendTransaction",
                base64(transfer()),
                Map.of("encoding", "base64", "maxRetries", 0, "preflightCommitment", "processed"))
            .asText());
  }

  @Test
  void aMissingListIsAConfigurationError() throws Exception {
    CliRun run =
        CliRun.of(
            "send", "--rpc=" + cluster.url(), "--leader-denylist=" + list, base64(transfer()));
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains(list + ": no such file"), run.err());
  }
}
