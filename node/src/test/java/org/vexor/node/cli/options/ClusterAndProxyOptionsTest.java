package org.vexor.node.cli.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.localnet.Localnet;
import org.vexor.localnet.LocalnetRules;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.node.cli.CliRun;
import org.vexor.node.cli.localnet.RunningLocalnet;
import org.vexor.node.cli.proxy.LocalProxy;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.cluster.PublicCluster;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.testkit.EffectOf;
import org.vexor.testkit.ProxyFiles;
import org.vexor.testkit.rpc.StubRpc;
import picocli.CommandLine;

/// Tests `--cluster` and `--proxy` with the commands that share them. No test contacts a public
/// cluster.
final class ClusterAndProxyOptionsTest {
  @TempDir private Path directory;
  private String transfer = "";
  private String send = "";
  private String vote = "";

  @BeforeEach
  void prepareCommands() throws IOException {
    Path identity = directory.resolve("id.json");
    Keypair keypair = KeypairFile.generate(identity, false);
    var message =
        new MessageBuilder(keypair.publicKey())
            .add(SystemProgram.transfer(keypair.publicKey(), Pubkey.ZERO, 1))
            .buildLegacy(Hash.ZERO);
    byte[] signed = Transaction.sign(message, List.of(TransactionSigner.of(keypair))).toByteArray();
    transfer =
        "transfer --identity=%s --to=%s --lamports=1 --allow-unfunded-recipient"
            .formatted(identity, Pubkey.ZERO);
    send = "send " + Base64.getEncoder().encodeToString(signed);
    vote =
        "vote send --identity=%s --vote-account=%s --guard=%s --create-guard --skip=1"
            .formatted(identity, Pubkey.ZERO, directory.resolve("guard"));
  }

  private CliRun run(String commandLine) {
    return CliRun.of(Map.of("HOME", directory.toString()), commandLine.split(" ", -1));
  }

  private void assertRefused(String commandLine, String reason) {
    CliRun run = run(commandLine);
    assertEquals(2, run.exitCode(), () -> commandLine + ": " + run);
    assertTrue(run.err().contains(reason), () -> commandLine + ": " + run.err());
  }

  /// Returns a socket that holds a TCP port, at which connections are refused.
  private static Socket closedPort() throws IOException {
    var socket = new Socket();
    socket.bind(Endpoint.loopback(0).toSocketAddress());
    return socket;
  }

  @Test
  @EffectOf({"spy --cluster", "vote send --proxy"})
  void findsALocalnetByItsRpcPort() throws Exception {
    try (var cluster = RunningLocalnet.withIpEcho(LocalnetRules.DEFAULT)) {
      Localnet localnet = cluster.localnet();
      String option = " --cluster=localnet:" + cluster.url().getPort();
      CliRun spy = run("spy --gossip-bind=127.0.0.1:0 --until=1 --json" + option);
      assertEquals(0, spy.exitCode(), spy.err());
      assertTrue(spy.out().contains(":" + localnet.cluster().shredVersion() + ","), spy.out());
      cluster.stopIpEcho();
      // Without the IP echo server, a command that joins gossip fails at the entrypoint.
      assertRefused(vote + option, localnet.entrypoint().toString());
      assertRefused(
          transfer + option + " --tvu-bind=127.0.0.1:0", localnet.entrypoint().toString());
      try (Socket proxy = closedPort()) {
        assertRefused(
            vote + option + " --masque-policy=require --proxy=127.0.0.1:" + proxy.getLocalPort(),
            "gossip of --cluster would bypass the proxy");
      }
    }
  }

  @Test
  @EffectOf({"gossip serve --cluster", "vote send --cluster", "doctor --cluster"})
  void saysHowToStartALocalnetThatIsNotRunning() throws IOException {
    try (Socket socket = closedPort()) {
      String option = " --cluster=localnet:" + socket.getLocalPort();
      for (String command :
          List.of(
              "spy",
              "gossip serve --listen=127.0.0.1:0 --shred-version=1 --seconds=1",
              transfer,
              send,
              vote)) {
        assertRefused(command + option, "start one with 'vexor localnet'");
      }
      CliRun doctor = run("doctor --tvu-bind=127.0.0.1:0" + option);
      assertTrue(doctor.toString().contains("start one with 'vexor localnet'"), doctor::toString);
      assertTrue(doctor.exitCode() > 0, doctor::toString);
    }
  }

  @Test
  @EffectOf({"transfer --cluster", "send --cluster"})
  void sendsNothingToAnRpcNodeOfAnotherCluster() throws IOException {
    try (var rpc = new StubRpc(Pubkey.ZERO.toString())) {
      String options =
          " --cluster=devnet --rpc=%s --ws=ws://%s".formatted(rpc.url(), rpc.url().getAuthority());
      assertRefused(transfer + options, "genesis hash");
      assertRefused(send + options, "genesis hash");
      assertEquals(0, rpc.calls("simulateTransaction"));
    }
  }

  @Test
  void aPublicClusterOnTheLocalnetsPortIsRefused() throws IOException {
    try (var rpc = new StubRpc(Pubkey.ZERO.toString());
        var entrypoint = IpEchoServer.start(Endpoint.loopback(0), 1)) {
      rpc.stub("getGenesisHash", _ -> "\"" + PublicCluster.MAINNET_BETA.genesis() + "\"");
      String cluster = " --cluster=localnet:" + rpc.url().getPort();
      String reason = "serves mainnet-beta, not a localnet";
      assertRefused(vote + cluster, reason);
      assertRefused(vote + cluster + " --entrypoint=" + entrypoint.localEndpoint(), reason);
      cluster += " --ws=ws://" + rpc.url().getAuthority();
      for (String command : List.of(transfer, send)) {
        assertRefused(command + cluster, reason);
        assertRefused(command + cluster + " --entrypoint=" + entrypoint.localEndpoint(), reason);
      }
      assertRefused(
          "run --tvu-bind=127.0.0.1:0 --entrypoint=" + entrypoint.localEndpoint() + cluster,
          reason);
      assertEquals(0, rpc.calls("simulateTransaction"));
    }
  }

  @Test
  void aLocalnetCannotExpectThePublicGenesisHash() throws IOException {
    try (var rpc = new StubRpc(Pubkey.ZERO.toString())) {
      assertRefused(
          "run --tvu-bind=127.0.0.1:0 --entrypoint=127.0.0.1:%1$d --cluster=localnet:%1$d --expected-genesis-hash=%2$s"
              .formatted(rpc.url().getPort(), PublicCluster.MAINNET_BETA.genesis()),
          "identifies mainnet-beta, not a localnet");
    }
  }

  @Test
  void runWaitsForALocalnetThatIsStarting() throws IOException {
    try (var rpc = new StubRpc(Pubkey.ZERO.toString())) {
      rpc.stub(
          "getGenesisHash",
          _ -> {
            // The RPC client itself makes three attempts.
            rpc.silent(rpc.calls("getGenesisHash") <= 3);
            return "\"" + Hash.ZERO + "\"";
          });
      rpc.stub("getIdentity", _ -> "{}");
      CliRun run = run("run --tvu-bind=127.0.0.1:0 --cluster=localnet:" + rpc.url().getPort());
      assertTrue(run.err().contains("waiting up to 60 s for the localnet"), run.err());
      // The next step fails, because the stub has no gossip address.
      assertTrue(run.err().contains("reports no gossip address"), run.err());
    }
  }

  @Test
  void theWaitForALocalnetTimesOut() throws IOException {
    try (Socket socket = closedPort()) {
      ClusterOption option = named("localnet:" + socket.getLocalPort());
      ConfigException error =
          assertThrows(
              ConfigException.class,
              () -> option.pinLocalnet(List.of(), Duration.ofMillis(100), _ -> {}));
      assertTrue(error.toString().contains("no localnet found"), error::toString);
    }
  }

  @Test
  void aUrlInPlaceOfTheClusterNameIsNotPrinted() {
    CliRun run = run("spy --cluster=http://127.0.0.1:1/?api-key=SECRET");
    assertTrue(run.err().contains("use --rpc") && !run.err().contains("SECRET"), run.err());
  }

  @Test
  void warnsOfAnUnknownMasqueVariable() throws IOException {
    try (var rpc = new StubRpc(Pubkey.ZERO.toString())) {
      String options =
          " --cluster=devnet --rpc=%s --ws=ws://%s".formatted(rpc.url(), rpc.url().getAuthority());
      var environment =
          Map.of(
              "HOME", directory.toString(),
              "VEXOR_MASQUE_POLCY", "require",
              "VEXOR_MASQUE_ENABLED", "false",
              "VEXOR_MASQUE_SERVICE_HOST", "127.0.0.1");
      String err = CliRun.of(environment, (transfer + options).split(" ", -1)).err();
      List<String> warnings = err.lines().filter(line -> line.contains("known variable")).toList();
      assertEquals(1, warnings.size(), err);
      assertTrue(warnings.getFirst().contains("VEXOR_MASQUE_POLICY"), err);
    }
  }

  @Test
  void checkingAFileOrAnRpcUrlOffLoopbackQueriesNoLocalnet() throws IOException {
    try (var rpc = new StubRpc(Pubkey.ZERO.toString())) {
      int port = rpc.url().getPort();
      Path file =
          Files.writeString(
              directory.resolve("vexor.toml"), "[run]\ncluster = 'localnet:" + port + "'\n");
      CliRun check = run("config check " + file);
      assertEquals(0, check.exitCode(), check.err());
      assertRefused(
          transfer + " --cluster=localnet --rpc=http://0.0.0.0:" + port, "not on loopback");
      assertEquals(0, rpc.calls("getIdentity"));
    }
  }

  @Test
  void resolvesNamesWithoutNetworkAccess() throws ConfigException {
    assertEquals(
        "entrypoint.mainnet-beta.solana.com:8001",
        named("mainnet").entrypoints(List.of(), List.of()).getFirst());
    assertEquals(List.of("a:1"), named("localnet").entrypoints(List.of("a:1"), List.of()));
    assertEquals(8899, named("localnet").withRpc(List.of()).rpc().getFirst().uri().getPort());
    assertRefused("spy", "set --cluster NAME or --entrypoint");
    for (String name : List.of("local", "localnet:0", "localnet:65536")) {
      assertRefused("spy --cluster=" + name, "is not one of mainnet");
    }
  }

  /// Only a command that has connected to the proxy can learn that it requires credentials.
  @Test
  @EffectOf({"run --proxy", "transfer --proxy", "send --proxy", "tpu send --proxy"})
  void oneOptionEnablesAndLocatesTheProxy() throws Exception {
    try (MasqueProxy proxy = LocalProxy.startWithAuthentication(directory, "127.0.0.1", "[]");
        var rpc = new StubRpc(Pubkey.ZERO.toString());
        var target = new DatagramSocket(Endpoint.loopback(0).toSocketAddress())) {
      String address = "127.0.0.1:" + target.getLocalPort();
      String options =
          " --proxy=127.0.0.1:%d --masque-policy=require --masque-ca=%s --masque-echo=%s"
              .formatted(
                  proxy.localAddress().getPort(), ProxyFiles.caCertificate(directory), address);
      for (String command :
          List.of(
              "run --shred-version=1 --allow-unverified-shreds --tvu-bind=127.0.0.1:0 --backend=udp --status-socket=none",
              transfer + " --rpc=" + rpc.url(),
              send + " --rpc=" + rpc.url(),
              "tpu send --to=" + address)) {
        assertRefused(command + options, "credentials are not accepted");
      }
      assertRefused(
          "tpu send --masque-proxy-port=1 --to=" + address + options, "no effect with --proxy");
    }
  }

  private static ClusterOption named(String name) {
    return CommandLine.populateCommand(new ClusterOption(), "--cluster=" + name);
  }
}
