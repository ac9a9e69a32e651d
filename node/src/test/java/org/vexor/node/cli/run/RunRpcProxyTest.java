package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.GossipListener;
import org.vexor.gossip.node.GossipOptions;
import org.vexor.gossip.service.GossipService;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.CliRun;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortOptions;
import org.vexor.packet.channel.ChannelEngine;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.runtime.cluster.PortCheck;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.testkit.net.FreePorts;
import org.vexor.testkit.rpc.StubRpc;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.Stakes;
import org.vexor.tpu.server.TpuServer;

/// Tests `vexor run` as a JSON-RPC proxy, in a cluster with one leader.
final class RunRpcProxyTest {
  private static final int SHRED_VERSION = 78;

  private final int metricsPort = FreePorts.reserve();
  private final Keypair leader = Keypair.generate();
  private final BlockingQueue<byte[]> receivedTransactions = new LinkedBlockingQueue<>();

  private void onTransaction(ByteBuffer transaction) {
    byte[] bytes = new byte[transaction.remaining()];
    transaction.get(bytes);
    receivedTransactions.add(bytes);
  }

  /// Starts the leader's gossip node, which advertises `tpu` as its TPU address.
  private GossipService startEntrypoint(TpuServer tpu) {
    Endpoint address = Endpoint.loopback(FreePorts.reserve());
    return GossipService.start(
        new ChannelEngine(EngineOptions.DEFAULT.withMaxPayloadBytes(1232).withFrames(512, 256)),
        PortOptions.bind(address),
        leader,
        GossipOptions.of(
            SHRED_VERSION,
            Map.of(SocketKey.GOSSIP, address, SocketKey.TPU_QUIC, Endpoint.of(tpu.localAddress())),
            TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()),
            List.of()),
        GossipListener.NONE,
        Optional.empty());
  }

  private static Transaction transfer() {
    TransactionSigner payer = TransactionSigner.of(Keypair.generate());
    return Transaction.sign(
        new MessageBuilder(payer.pubkey())
            .add(SystemProgram.transfer(payer.pubkey(), Keypair.generate().publicKey(), 5))
            .buildLegacy(Hash.ZERO),
        List.of(payer));
  }

  private static boolean isHealthy(RpcClient client) {
    try {
      return client.call("getHealth").asText().equals("ok");
    } catch (RpcException e) {
      // -32005 is Agave's JSON-RPC error code for an unhealthy node.
      assertEquals(-32005, e.code(), e::getMessage);
      return false;
    }
  }

  @Test
  void sendsTransactionsToTheLeaderFromGossip() throws Exception {
    withProxy(
        ServerLimits.DEFAULT,
        (client, node) -> {
          assertTpuClientIsInThePortRange(node);
          assertPortsHaveTheirOwnVerdicts();
          assertAnswersQueries(client);
          assertSendsTransaction(client, node);
          assertDrains(client, node);
        });
  }

  @Test
  void namesTheFeePayerOfAFloodAndStaysReady() throws Exception {
    withProxy(
        ServerLimits.DEFAULT.withRates(100_000, 10),
        (client, node) -> {
          byte[] bytes = transfer().toByteArray();
          for (int i = 0; i < 1_000; i++) {
            ByteBuffer.wrap(bytes).putInt(1, i); // another signature
            var _ =
                client.call(
                    "sendTransaction",
                    Base64.getEncoder().encodeToString(bytes),
                    Map.of("encoding", "base64", "skipPreflight", true));
          }
          var view = new TransactionView();
          assertEquals(TransactionRefusal.NONE, view.parseExact(bytes, 0, bytes.length));
          String warning = node.awaitErr(line -> line.contains("wait longer than two slots"));
          assertTrue(
              warning.contains("fee payer " + Pubkey.of(bytes, view.accountOffset(0))), warning);
          assertReadiness(Map.of("/rpc", 200));
        });
  }

  private interface ProxyCheck {
    void run(RpcClient client, VexorProcess node) throws Exception;
  }

  private void withProxy(ServerLimits leaderLimits, ProxyCheck check) throws Exception {
    try (PortLoops loops =
            PortLoops.start("tpu", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
        TpuServer tpu =
            TpuServer.start(
                loops,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                1,
                leader,
                leaderLimits,
                Stakes.NONE,
                (transaction, _) -> onTransaction(transaction));
        GossipService entrypoint = startEntrypoint(tpu);
        IpEchoServer _ =
            IpEchoServer.start(entrypoint.node().port().localEndpoint(), SHRED_VERSION);
        StubRpc upstream = new StubRpc(leader.publicKey().toString());
        VexorProcess node = startNode(entrypoint, upstream)) {
      long startNs = System.nanoTime();
      upstream.stub(
          "getSlot",
          _ -> {
            long slot = 10 + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);
            upstream.slot(slot);
            return Long.toString(slot);
          });
      upstream.stub("getEpochInfo", _ -> "{\"absoluteSlot\":10,\"blockHeight\":10}");
      String line = node.awaitErr(each -> each.startsWith("  JSON-RPC"));
      URI url = URI.create(line.strip().split("[ ,]+", -1)[1]);
      try (RpcClient client = new RpcClient(url, Duration.ofSeconds(10))) {
        node.await(() -> isHealthy(client));
        node.awaitErr(each -> each.contains("/metrics"));
        check.run(client, node);
      }
    }
  }

  /// The transaction is never confirmed, so the node serves until its timeout.
  private void assertDrains(RpcClient client, VexorProcess node) throws Exception {
    assertTrue(ProcessHandle.of(node.pid()).orElseThrow().destroy());
    node.await(() -> !isHealthy(client));
    assertReadiness(Map.of("/rpc", 503, "/websocket", 503));
    assertAnswersQueries(client);
    assertEquals(0, node.awaitExit());
    assertTrue(node.err().toString().contains("with 1 unconfirmed"), node.err()::toString);
  }

  /// The node receives no shreds, which the proxy does not need.
  private void assertPortsHaveTheirOwnVerdicts() throws Exception {
    assertReadiness(Map.of("", 503, "/rpc", 200, "/websocket", 200, "/streams", 404));
  }

  private void assertReadiness(Map<String, Integer> statuses) throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      for (var expected : statuses.entrySet()) {
        URI url = URI.create("http://127.0.0.1:" + metricsPort + "/readyz" + expected.getKey());
        var response =
            http.send(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.ofString());
        assertEquals(expected.getValue(), response.statusCode(), url + ": " + response.body());
      }
    }
  }

  private static void assertTpuClientIsInThePortRange(VexorProcess node) {
    String line = node.awaitErr(each -> each.startsWith("  TPU client"));
    int port = Integer.parseInt(line.replaceAll("\\D", ""));
    // The node's --dynamic-port-range is 21300-21400. The port is not the first of that range,
    // because gossip and repair bind theirs earlier.
    assertTrue(port > 21300 && port < 21400, line);
    assertFalse(PortCheck.isFree(Endpoint.loopback(port)), line);
    assertEquals(1, node.err().stream().filter(each -> each.endsWith("port " + port)).count());
  }

  private void assertAnswersQueries(RpcClient client) throws IOException {
    JsonNode nodes = client.call("getClusterNodes");
    // The cluster consists of the leader and the node under test.
    assertEquals(2, nodes.size(), nodes::toString);
    assertEquals(
        List.of(leader.publicKey().toString(), leader.publicKey().toString()),
        client.call("getSlotLeaders", 3, 2).valueStream().map(JsonNode::asText).toList());
    // The node forwards getBalance to the stub RPC node, which always responds with 123.
    assertEquals(
        123, client.call("getBalance", leader.publicKey().toString()).path("value").asInt());
  }

  private void assertSendsTransaction(RpcClient client, VexorProcess node) throws Exception {
    Transaction transaction = transfer();
    String base64 = Base64.getEncoder().encodeToString(transaction.toByteArray());
    String signature = transaction.signatures().getFirst().toString();
    assertEquals(
        signature, client.call("sendTransaction", base64, Map.of("encoding", "base64")).asText());
    byte[] arrived = receivedTransactions.poll(2, TimeUnit.MINUTES);
    assertTrue(arrived != null, () -> "the leader did not receive the transaction; " + node.err());
    assertArrayEquals(transaction.toByteArray(), arrived);
    JsonNode statuses = client.call("getSignatureStatuses", List.of(signature)).path("value");
    assertTrue(statuses.get(0).isNull(), statuses::toString);
  }

  private VexorProcess startNode(GossipService entrypoint, StubRpc upstream) throws IOException {
    return VexorProcess.start(
        "run",
        "--backend",
        "udp",
        "--tvu-bind",
        "127.0.0.1:0",
        "--status-socket",
        "none",
        "--entrypoint",
        entrypoint.node().port().localEndpoint().toString(),
        "--rpc",
        upstream.url().toString(),
        "--dynamic-port-range",
        "21300-21400",
        "--metrics=" + metricsPort,
        "--rpc-bind",
        "127.0.0.1:0");
  }

  @Test
  void rpcBindLeavesAPortForTheWebSocket() {
    CliRun run =
        CliRun.of(
            "run",
            "--entrypoint",
            "127.0.0.1:1",
            "--rpc",
            "http://127.0.0.1:1",
            "--shred-version",
            "5",
            "--tvu-bind",
            "127.0.0.1:0",
            "--backend",
            "udp",
            "--status-socket",
            "none",
            "--rpc-bind",
            "65535");
    assertEquals(2, run.exitCode(), run.out());
    assertTrue(run.err().contains("--rpc-bind 65535: the WebSocket API needs"), run.err());
  }

  @Test
  void rpcBindRequiresAnEntrypoint() {
    CliRun run =
        CliRun.of(
            "run",
            "--shred-version",
            "5",
            "--tvu-bind",
            "127.0.0.1:0",
            "--backend",
            "udp",
            "--status-socket",
            "none",
            "--rpc-bind",
            "0");
    assertEquals(2, run.exitCode(), run.out());
    assertTrue(run.err().contains("--rpc-bind needs --entrypoint"), run.err());
  }
}
