package org.vexor.serve.rpc.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.NodeEnvironment;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.route.Egress;
import org.vexor.serve.http.HttpCall;
import org.vexor.serve.http.HttpPort;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.http.ServerResponse;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.EntryBatches;
import org.vexor.solana.entry.EntryChain;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.leader.SlotClock;
import org.vexor.turbine.shredder.Shredder;

/// Tests the JSON-RPC proxy of a real node against a scripted upstream RPC node. The tests act as
/// the leader, and send blocks to the node as shreds.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RpcProxyServiceTest {
  private static final JsonMapper JSON = new JsonMapper();
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final Keypair LEADER = Keypair.generate();
  private static final int LARGE_RESPONSE_BYTES = 3 << 20;

  private final Map<String, Object> upstreamStatuses = new ConcurrentHashMap<>();
  private final Queue<String> upstreamMethods = new ConcurrentLinkedQueue<>();
  private final CyclicBarrier concurrencyBarrier = new CyclicBarrier(10);
  private final HttpClient http = HttpClient.newHttpClient();
  private final long startNs = System.nanoTime();
  private final HttpPort upstream =
      HttpPort.start(new HttpSite().on("POST", "/", this::respondAsUpstream), ANY_PORT);
  private final RpcProxyService proxy =
      new RpcProxyService(
          ANY_PORT,
          "1.2.3",
          () -> Egress.DIRECT,
          Optional.empty(),
          Optional.empty(),
          HistoryListener.NONE);
  private final VexorNode node =
      VexorNode.start(
          NodeConfig.builder()
              .environment(
                  new NodeEnvironment() {
                    @Override
                    public PacketEngine tvuEngine(Selection selection) {
                      return PacketEngines.local(selection.engine());
                    }
                  })
              .entrypoint("127.0.0.1:1")
              .shredVersion(1)
              .rpc("http://127.0.0.1:" + upstream.address().getPort())
              .tvuBind("127.0.0.1:0")
              .warmUp(Optional.empty())
              .service(proxy)
              .build());

  RpcProxyServiceTest() throws Exception {}

  @AfterAll
  void close() {
    http.shutdownNow();
    node.close();
    upstream.close();
  }

  /// The upstream node's current slot, which starts at 1,000 and advances in real time.
  private long slot() {
    return 1_000 + (System.nanoTime() - startNs) / SlotClock.DEFAULT_SLOT_NS;
  }

  private ServerResponse respondAsUpstream(HttpCall call) throws IOException {
    JsonNode request = JSON.readTree(call.body());
    JsonNode params = request.path("params");
    upstreamMethods.add(request.path("method").asText());
    Object result =
        switch (request.path("method").asText()) {
          case "getSlot" -> slot();
          case "getEpochSchedule" -> Map.of("slotsPerEpoch", 8_192);
          case "getLeaderSchedule" ->
              Map.of(LEADER.publicKey().toString(), IntStream.range(0, 8_192).toArray());
          case "getVoteAccounts" -> Map.of("current", List.of(), "delinquent", List.of());
          case "getClusterNodes" ->
              List.of(Map.of("pubkey", LEADER.publicKey().toString(), "tpuQuic", "127.0.0.1:1"));
          case "getSignatureStatuses" -> {
            List<Object> value = new ArrayList<>();
            params
                .path(0)
                .forEach(
                    signatureText ->
                        value.add(
                            upstreamStatuses.getOrDefault(
                                signatureText.asText(), JSON.nullNode())));
            yield Map.of("context", Map.of("slot", slot()), "value", value);
          }
          // The fake getBlock returns a string whose length is the first parameter.
          case "getBlock" -> "x".repeat(params.path(0).asInt());
          // The fake getBalance echoes its first parameter once ten calls are in flight.
          case "getBalance" -> awaitConcurrentRequests(params.path(0));
          default -> JSON.nullNode();
        };
    return ServerResponse.of(
        "application/json",
        JSON.writeValueAsBytes(Map.of("id", request.path("id"), "result", result)));
  }

  /// Blocks until ten requests are in flight at once, and then returns `result`.
  private Object awaitConcurrentRequests(Object result) throws IOException {
    try {
      concurrencyBarrier.await(8, TimeUnit.SECONDS);
      return result;
    } catch (InterruptedException | BrokenBarrierException | TimeoutException e) {
      throw new IOException(e);
    }
  }

  /// Builds a JSON-RPC request.
  private static Map<String, Object> call(int id, String method, Object... params) {
    return Map.of("jsonrpc", "2.0", "id", id, "method", method, "params", params);
  }

  private URI url(String scheme) {
    return URI.create(scheme + "://127.0.0.1:" + proxy.address().orElseThrow().getPort());
  }

  private JsonNode post(Object request) throws Exception {
    var body = HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(request));
    return JSON.readTree(
        http.send(
                HttpRequest.newBuilder(url("http")).POST(body).build(),
                HttpResponse.BodyHandlers.ofString())
            .body());
  }

  private final class WebSocketClient implements WebSocket.Listener {
    private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
    private final StringBuilder fragments = new StringBuilder();
    private final WebSocket socket = http.newWebSocketBuilder().buildAsync(url("ws"), this).join();

    @Override
    public @Nullable CompletionStage<?> onText(
        WebSocket webSocket, CharSequence text, boolean last) {
      fragments.append(text);
      if (last) {
        messages.add(fragments.toString());
        fragments.setLength(0);
      }
      webSocket.request(1);
      return null;
    }

    JsonNode request(Object request) throws Exception {
      socket.sendText(JSON.writeValueAsString(request), true).join();
      return nextMessage();
    }

    JsonNode nextMessage() throws Exception {
      return JSON.readTree(Objects.requireNonNull(messages.poll(1, TimeUnit.MINUTES), "timed out"));
    }
  }

  private static Signature signature(int number) {
    return Signature.of(ByteBuffer.allocate(Signature.LENGTH).putInt(number).array());
  }

  /// Sends the node the shreds of a block that has one transaction with this signature.
  private void sendBlock(long slot, Signature signature) throws IOException {
    Message message =
        new MessageBuilder(LEADER.publicKey())
            .add(SystemProgram.transfer(LEADER.publicKey(), LEADER.publicKey(), 1))
            .buildLegacy(Hash.ZERO);
    var entries = new EntryChain(Hash.ZERO);
    byte[] batch =
        EntryBatches.serialize(
            List.of(
                entries.record(1, List.of(new Transaction(List.of(signature), message))),
                entries.tick(1)));
    List<byte[]> shreds = new ArrayList<>();
    var shredder = new Shredder(new Ed25519Signer(LEADER)::sign, 1);
    shredder.startSlot(slot, slot - 1, new byte[32]);
    shredder.shred(
        batch,
        0,
        batch.length,
        63,
        true,
        (bytes, offset, length) -> shreds.add(Arrays.copyOfRange(bytes, offset, offset + length)));
    InetSocketAddress tvu = node.context().receiver().port().localEndpoint().toSocketAddress();
    try (var socket = new DatagramSocket(ANY_PORT)) {
      for (byte[] shred : shreds) {
        socket.send(new DatagramPacket(shred, shred.length, tvu));
      }
    }
  }

  @Test
  void aReceivedTransactionHasNoResultUntilUpstreamReportsIt() throws Exception {
    String signature = signature(-1).toString();
    var client = new WebSocketClient();
    client.request(
        call(
            1,
            "signatureSubscribe",
            signature,
            Map.of("commitment", "processed", "enableReceivedNotification", true)));
    long slot = slot();
    sendBlock(slot, signature(-1));
    assertEquals("receivedSignature", client.nextMessage().at("/params/result/value").asText());
    assertTrue(
        post(call(1, "getSignatureStatuses", List.of(signature))).at("/result/value/0").isNull());

    upstreamStatuses.put(
        signature, Map.of("slot", slot, "confirmationStatus", "processed", "err", "Failed"));
    assertEquals("Failed", client.nextMessage().at("/params/result/value/err").asText());
  }

  @Test
  void pollsSignatureStatusesInBatchesEvenWithoutBlocks() throws Exception {
    var client = new WebSocketClient();
    long initialRequestCount = Collections.frequency(upstreamMethods, "getSignatureStatuses");
    long firstSlot = slot();
    for (int i = 0; i < 200; i++) {
      assertTrue(
          client.request(call(i, "signatureSubscribe", signature(i).toString())).has("result"));
    }
    for (int i = 0; i < 200; i++) {
      upstreamStatuses.put(
          signature(i).toString(), Map.of("slot", 5, "confirmationStatus", "finalized"));
    }
    for (int i = 0; i < 200; i++) {
      assertEquals(5, client.nextMessage().at("/params/result/context/slot").asLong());
    }
    // The proxy must make about one status request per slot, and not one per signature.
    assertTrue(
        Collections.frequency(upstreamMethods, "getSignatureStatuses") - initialRequestCount
            <= slot() - firstSlot + 2);
  }

  @Test
  void runsTheForwardedCallsOfABatchConcurrently() throws Exception {
    JsonNode responses =
        post(IntStream.range(0, 10).mapToObj(i -> call(i, "getBalance", i)).toList());
    for (int i = 0; i < 10; i++) {
      assertEquals(i, responses.path(i).path("result").asInt(-1), responses.toString());
    }
  }

  @Test
  void streamsLongResponsesInTheOrderOfTheirBatch() throws Exception {
    JsonNode responses =
        post(
            List.of(
                call(7, "getBlock", LARGE_RESPONSE_BYTES),
                call(8, "getIdentity"),
                call(9, "getBlock", LARGE_RESPONSE_BYTES),
                call(10, "getBlock", 1)));
    assertEquals(List.of("7", "8", "9", "10"), responses.findValuesAsText("id"));
    assertEquals(LARGE_RESPONSE_BYTES, responses.at("/2/result").asText().length());
  }

  @Test
  void refusesAResponseThatIsTooLongForAWebSocket() throws Exception {
    var client = new WebSocketClient();
    assertEquals(
        LARGE_RESPONSE_BYTES,
        client.request(call(1, "getBlock", LARGE_RESPONSE_BYTES)).path("result").asText().length());
    JsonNode response = client.request(call(2, "getBlock", 3 * LARGE_RESPONSE_BYTES));
    assertEquals(2, response.path("id").asInt());
    assertTrue(response.at("/error/message").asText().contains("limit of 8388608 bytes"));
  }

  @Test
  void isUnhealthyWhileNoLeaderResponds() throws Exception {
    String message = post(call(1, "getHealth")).at("/error/message").asText();
    assertTrue(message.startsWith("Node is unhealthy: no leader reached yet: "), message);
    assertTrue(proxy.notReadyReason().orElseThrow().startsWith("no leader reached yet: "));
  }

  @Test
  void fetchesEachLeaderScheduleOnce() {
    assertEquals(
        2,
        Collections.frequency(upstreamMethods, "getLeaderSchedule"),
        "the schedules of the current and the next epoch must be fetched once each");
  }
}
