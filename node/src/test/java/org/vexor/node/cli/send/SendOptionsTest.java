package org.vexor.node.cli.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.localnet.Consensus;
import org.vexor.localnet.LocalnetRules;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.CliRun;
import org.vexor.node.cli.RunningCommand;
import org.vexor.node.cli.localnet.RunningLocalnet;
import org.vexor.node.cli.options.LeaderOptions;
import org.vexor.node.cli.proxy.RunningProxy;
import org.vexor.node.cli.send.StubCluster.Arrival;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.solana.transaction.WellKnownPrograms;
import org.vexor.testkit.Await;
import org.vexor.testkit.EffectOf;
import org.vexor.turbine.verify.SlotLeaders;

/// The options of `transfer` and `send`.
final class SendOptionsTest {
  private static final int LEADERS = 8;

  private final Keypair identity = Keypair.generate();
  private final Pubkey recipient = Keypair.generate().publicKey();

  /// The leaders with an odd index have a separate TLS key, as Firedancer validators do.
  @AutoClose private final StubCluster cluster = new StubCluster(LEADERS, index -> index % 2 == 1);

  @TempDir private Path directory;
  private Path identityFile;

  @BeforeEach
  void writeIdentity() throws IOException {
    identityFile = directory.resolve("identity.json");
    KeypairFile.write(identityFile, identity, false);
  }

  private String signedTransfer(Hash blockhash) {
    Transaction transaction =
        Transaction.sign(
            new MessageBuilder(identity.publicKey())
                .add(SystemProgram.transfer(identity.publicKey(), recipient, 77))
                .buildLegacy(blockhash),
            List.of(TransactionSigner.of(identity)));
    return Base64.getEncoder().encodeToString(transaction.toByteArray());
  }

  /// The arguments with which `command` sends 77 lamports to the recipient.
  private List<String> arguments(String command) {
    return List.of(
        RunningCommand.flatten(
            command,
            cluster.rpcOptions(),
            "--identity=" + identityFile,
            "--json",
            command.equals("send")
                ? signedTransfer(Hash.ZERO)
                : List.of("--to=" + recipient, "--lamports=77")));
  }

  /// Runs the command, and returns the leaders to which it tried to send.
  private Set<String> attemptedLeaders(String command, Object... options) throws IOException {
    CliRun run =
        RunningCommand.runSuccessfully(
            arguments(command), List.of(RunningCommand.flatten(options)));
    return Set.copyOf(
        new ObjectMapper().readTree(run.out()).path("attempts").findValuesAsText("leader"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"transfer", "send"})
  @EffectOf({
    "transfer --rpc",
    "transfer --ws",
    "transfer --identity",
    "transfer --json",
    "transfer --leaders",
    "transfer --commitment",
    "transfer --to",
    "transfer --lamports",
    "send --rpc",
    "send --ws",
    "send --identity",
    "send --json",
    "send --leaders",
    "send --commitment"
  })
  void sendsToTheLeadersAndWaitsForTheCommitment(String command) throws Exception {
    cluster.commitment("processed");
    cluster.landOnlyIf(cluster::hasWebSocketClient);

    Set<String> leaders = attemptedLeaders(command, "--leaders=8", "--commitment=processed");

    assertEquals(LEADERS, leaders.size());
    Arrival arrival = cluster.arrivals().getFirst();
    assertEquals(Optional.of(identity.publicKey()), arrival.client());
    Message message = arrival.transaction().message();
    assertEquals(List.of(identity.publicKey(), recipient), message.accounts().subList(0, 2));
    // The instruction data is the index 2 (transfer) and the amount, both little-endian.
    assertEquals(
        "020000004d00000000000000",
        HexFormat.of().formatHex(message.instructions().getFirst().data().bytes()));
  }

  @Test
  @EffectOf("transfer --with-compute-unit-price")
  void addsAPriorityFeeForTheUnitsThatATransferNeeds() throws IOException {
    var _ = attemptedLeaders("transfer", "--with-compute-unit-price=258");
    Message message = cluster.arrivals().getFirst().transaction().message();
    assertTrue(message.accounts().contains(WellKnownPrograms.COMPUTE_BUDGET));
    assertEquals(
        List.of("02c2010000", "030201000000000000"),
        message.instructions().stream()
            .skip(1)
            .map(each -> HexFormat.of().formatHex(each.data().bytes()))
            .toList());
  }

  @ParameterizedTest
  @CsvSource({"0, has no balance", "null, cannot check the recipient's balance"})
  @EffectOf("transfer --allow-unfunded-recipient")
  void paysARecipientWithoutAKnownBalanceOnlyOnRequest(String balance, String message) {
    cluster
        .rpc()
        .stub(
            "getBalance",
            params ->
                StubCluster.withContext(
                    params.path(0).asText().equals(recipient.toString()) ? balance : "1"));

    CliRun refused = RunningCommand.run(arguments("transfer"), "--skip-preflight", "--count=3");

    assertEquals(2, refused.exitCode(), refused::toString);
    assertTrue(refused.err().contains(message), refused.err());
    assertEquals(List.of(), cluster.arrivals());
    RunningCommand.runSuccessfully(arguments("transfer"), "--allow-unfunded-recipient");
  }

  @Test
  void aTransfersSignatureIsPrintedBeforeItLands() throws Exception {
    cluster.landOnlyIf(() -> false);
    try (var transfer = RunningCommand.start(arguments("transfer"))) {
      Await.until(() -> !cluster.arrivals().isEmpty());
      transfer.awaitErr(
          "signature  " + cluster.arrivals().getFirst().transaction().signatures().getFirst());
      cluster.landOnlyIf(() -> true);
    }
  }

  @Test
  void aTransactionWithAnInvalidSignatureFailsThePreflightCheck() {
    byte[] bytes = Base64.getDecoder().decode(signedTransfer(Hash.ZERO));
    bytes[1] ^= 1;
    CliRun run =
        CliRun.of(
            RunningCommand.flatten(
                "send", cluster.rpcOptions(), Base64.getEncoder().encodeToString(bytes)));
    assertTrue(run.err().contains("did not pass signature verification"), run.err());
    assertEquals(List.of(), cluster.arrivals());
  }

  @Test
  @EffectOf({"transfer --count", "transfer --rate"})
  void pacesItsTransfers() {
    var scheduleRequestNs = new AtomicLong();
    cluster
        .rpc()
        .stub(
            "getEpochSchedule",
            _ -> {
              scheduleRequestNs.compareAndSet(0, System.nanoTime());
              return "{\"slotsPerEpoch\":64,\"warmup\":false}";
            });

    RunningCommand.runSuccessfully(arguments("transfer"), "--count=4", "--rate=1");

    assertEquals(4, cluster.arrivals().stream().map(Arrival::transaction).distinct().count());
    long elapsedNs = cluster.arrivals().getLast().atNs() - scheduleRequestNs.get();
    assertTrue(elapsedNs >= TimeUnit.SECONDS.toNanos(3), elapsedNs + " ns");
  }

  @ParameterizedTest
  @ValueSource(strings = {"transfer", "send"})
  @EffectOf({"transfer --skip-preflight", "send --skip-preflight"})
  void sendsATransactionThatFailsPreflightOnlyOnRequest(String command) {
    cluster
        .rpc()
        .stub("simulateTransaction", _ -> StubCluster.withContext("{\"err\":\"AccountNotFound\"}"));

    var refused = RunningCommand.run(arguments(command));
    assertEquals(2, refused.exitCode());
    assertTrue(refused.err().contains("fund the fee payer"), refused.err());
    RunningCommand.runSuccessfully(arguments(command), "--skip-preflight");
  }

  @ParameterizedTest
  @ValueSource(strings = {"transfer", "send"})
  @EffectOf({"transfer --strict-leader-keys", "send --strict-leader-keys"})
  void sendsNothingToALeaderWithASeparateTlsKey(String command) {
    cluster.landOnlyIf(
        () -> cluster.arrivals().stream().map(Arrival::leader).distinct().count() >= LEADERS / 2);

    RunningCommand.runSuccessfully(arguments(command), "--strict-leader-keys", "--leaders=8");

    assertEquals(
        Set.of(0, 2, 4, 6),
        cluster.arrivals().stream().map(Arrival::leader).collect(Collectors.toSet()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"transfer", "send"})
  @EffectOf({
    "transfer --leader-allowlist", "transfer --leader-denylist",
    "send --leader-allowlist", "send --leader-denylist"
  })
  void followsALeaderList(String command) throws Exception {
    String listed = cluster.identity(3).toString();
    Path list = Files.writeString(directory.resolve("leaders"), listed);

    assertEquals(
        Set.of(listed), attemptedLeaders(command, "--leaders=8", "--leader-allowlist=" + list));
    cluster.arrivals().clear();
    Set<String> others = attemptedLeaders(command, "--leaders=8", "--leader-denylist=" + list);
    assertFalse(others.isEmpty() || others.contains(listed), others::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"transfer", "send"})
  @EffectOf({"transfer --enable-masque", "send --enable-masque"})
  void sendsThroughTheProxy(String command) throws Exception {
    try (var proxy = RunningProxy.selfSigned(directory, "")) {
      RunningCommand.runSuccessfully(arguments(command), proxy.masqueOptions());

      assertTrue(proxy.metric("datagrams_to_targets") > 0);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "transfer, --gossip-bind",
    "transfer, --tvu-bind",
    "send, --gossip-bind",
    "send, --tvu-bind"
  })
  @EffectOf({
    "transfer --entrypoint", "transfer --gossip-bind", "transfer --tvu-bind",
    "send --entrypoint", "send --gossip-bind", "send --tvu-bind"
  })
  void joinsGossipOnlyIfItCanBindTheChosenPort(String command, String option) throws Exception {
    try (var occupied = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + occupied.getLocalPort();

      CliRun run =
          RunningCommand.run(
              arguments(command),
              "--entrypoint=" + cluster.startGossip(Map.of()),
              option + "=" + address);

      assertEquals(2, run.exitCode(), run::toString);
      assertTrue(run.err().contains(address), run.err());
    }
  }

  /// Without an RPC node or a known leader, `send` sends to all three validators.
  @Test
  @EffectOf({"send --leader", "send --leader-schedule"})
  void withoutRpcItSendsToTheScheduledLeader() throws Exception {
    try (var running = RunningLocalnet.withIpEcho(LocalnetRules.DEFAULT)) {
      running.awaitBlock();
      List<String> validators =
          running.localnet().cluster().members().stream()
              .map(member -> member.identity().publicKey().toString())
              .toList();
      List<String> send =
          List.of(
              "send", "--entrypoint=" + running.localnet().entrypoint(), signedTransfer(Hash.ZERO));
      Path schedule =
          Files.writeString(
              directory.resolve("schedule.json"),
              "{\"%s\":%s}"
                  .formatted(validators.get(2), IntStream.range(0, 10_000).boxed().toList()));

      assertSendsTo(validators.subList(1, 2), send, "--leader=" + validators.get(1));
      assertSendsTo(validators.subList(2, 3), send, "--leader-schedule=" + schedule);
    }
  }

  /// Alpenglow has no votes in gossip, so only a scheduled leader's shred reveals the slot.
  @Test
  void withoutRpcItWaitsForTheSlotBeforeUsingTheSchedule() throws Exception {
    try (var running =
        RunningLocalnet.withIpEcho(LocalnetRules.DEFAULT.withConsensus(Consensus.ALPENGLOW))) {
      running.awaitBlock();
      int firstSlot = 28; // about 11 s from now
      String leader =
          running.localnet().cluster().schedule().leader(firstSlot).orElseThrow().toString();
      Path schedule =
          Files.writeString(
              directory.resolve("schedule.json"),
              "{\"%s\":%s}".formatted(leader, IntStream.range(0, 10_000).boxed().toList()));

      assertSendsTo(
          List.of(leader),
          List.of(
              "send", "--entrypoint=" + running.localnet().entrypoint(), signedTransfer(Hash.ZERO)),
          "--leader-schedule=" + schedule,
          "--epoch-start=" + firstSlot);
    }
  }

  /// The voters are usually known within seconds, and a leader's address can arrive later.
  @Test
  void withoutRpcItWaitsForTheLeadersAddressBeforeSendingToTheVoters() throws Exception {
    try (var running = RunningLocalnet.withIpEcho(LocalnetRules.DEFAULT)) {
      running.awaitBlock();
      List<String> send =
          List.of(
              "send", "--entrypoint=" + running.localnet().entrypoint(), signedTransfer(Hash.ZERO));
      long startNs = System.nanoTime();
      // The recipient is not in gossip.
      try (var process =
          VexorProcess.start(RunningCommand.flatten(send, "--leader=" + recipient))) {
        process.await(() -> !leaders(process, "sent").isEmpty());

        // Only a lower bound, so that a slow machine cannot fail it.
        assertTrue(System.nanoTime() - startNs >= 15_000_000_000L, process.err()::toString);
      }
    }
  }

  /// A localnet would take too long to reach a later epoch, so this checks the schedule itself.
  @Test
  @EffectOf("send --epoch-start")
  void shiftsTheScheduleToTheStartOfItsEpoch() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("schedule.json"), "{\"%s\":[0,1,2,3]}".formatted(recipient));
    Object options =
        RunningCommand.parse("send", "--leader-schedule=" + file, "--epoch-start=432000", "-")
            .getMixins()
            .get("leaderOptions");

    SlotLeaders leaders =
        assertInstanceOf(LeaderOptions.class, options).slotLeaders().orElseThrow();

    assertTrue(leaders.leader(432_000, new byte[Pubkey.LENGTH]));
    assertFalse(leaders.leader(0, new byte[Pubkey.LENGTH]));
  }

  /// Checks to which validators a command sends, and kills it while it waits for a block.
  private static void assertSendsTo(List<String> expected, List<String> send, String... options)
      throws IOException {
    try (var process = VexorProcess.start(RunningCommand.flatten(send, List.of(options)))) {
      process.await(
          () ->
              leaders(process, "acknowledged").containsAll(expected)
                  || ProcessHandle.of(process.pid()).isEmpty());
      assertEquals(Set.copyOf(expected), leaders(process, "sent"), process.err()::toString);
    }
  }

  /// The leaders in the output lines of a delivery step.
  private static Set<String> leaders(VexorProcess process, String step) {
    return Pattern.compile("(?m)^" + step + " .*?(\\w{32,44})")
        .matcher(String.join("\n", process.out()))
        .results()
        .map(match -> match.group(1))
        .collect(Collectors.toSet());
  }
}
