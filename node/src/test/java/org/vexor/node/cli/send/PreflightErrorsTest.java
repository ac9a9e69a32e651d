package org.vexor.node.cli.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.vexor.node.settings.Secrets;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.RpcUrl;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.testkit.Await;

/// Tests the preflight check of many transactions.
final class PreflightErrorsTest {
  private static final TransactionSigner PAYER =
      TransactionSigner.of(Keypair.fromSeed(new byte[32]));

  private static byte[] transfer(long lamports) {
    return Transaction.sign(
            new MessageBuilder(PAYER.pubkey())
                .add(SystemProgram.transfer(PAYER.pubkey(), PAYER.pubkey(), lamports))
                .buildLegacy(Hash.ZERO),
            List.of(PAYER))
        .toByteArray();
  }

  @Test
  void afterARateLimitEveryTransactionIsStillCheckedConcurrently() throws Exception {
    Set<String> simulated = ConcurrentHashMap.newKeySet();
    var requestCount = new AtomicInteger();
    var acceptedCount = new AtomicInteger();
    var json = new JsonMapper();
    var lastTwo = new CountDownLatch(2);
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          JsonNode request = json.readTree(exchange.getRequestBody());
          if (requestCount.incrementAndGet() == 10) {
            exchange.getResponseHeaders().add("Retry-After", "1");
            exchange.sendResponseHeaders(429, -1);
          } else {
            simulated.add(request.path("params").path(0).asText());
            if (acceptedCount.incrementAndGet() >= 299) {
              lastTwo.countDown();
              Await.until(
                  Duration.ofSeconds(20),
                  () -> "a concurrent request",
                  () -> lastTwo.getCount() == 0);
            }
            String body =
                "{\"result\":{\"value\":{\"err\":null}},\"id\":%s}".formatted(request.get("id"));
            exchange.sendResponseHeaders(200, body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
          }
          exchange.close();
        });
    server.setExecutor(Thread::startVirtualThread);
    server.start();
    URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    try (var client = new RpcClient(url, Duration.ofSeconds(30))) {
      var _ =
          PreflightErrors.check(
              new ClusterRpc(client),
              LongStream.range(0, 300).mapToObj(PreflightErrorsTest::transfer).toList());
    } finally {
      server.stop(0);
    }
    assertEquals(300, simulated.size());
    assertEquals(300, acceptedCount.get(), "no request may time out and be repeated");
  }

  @Test
  void alreadyProcessedIsEvidenceOfLandingEvenWithoutAStatus() throws Exception {
    var node = node(_ -> "AlreadyProcessed", JsonNodeFactory.instance.nullNode());
    assertEquals(List.of(Optional.empty()), List.copyOf(check(node, transfer(1)).values()));
  }

  private static Map<Signature, Optional<SignatureStatus>> check(
      RpcClient.Handler node, byte[]... transactions) throws ConfigException {
    try (var client = RpcClient.inProcess(RpcUrl.parse("localhost"), node)) {
      return PreflightErrors.check(new ClusterRpc(client), List.of(transactions));
    }
  }

  private static String refusal(RpcClient.Handler node, byte[]... transactions) {
    return String.valueOf(
        assertThrows(ConfigException.class, () -> check(node, transactions)).getMessage());
  }

  /// A node whose simulations give these errors.
  ///
  /// @param errorOf maps a simulation's parameters to its `err`; empty for none
  /// @param status what it finds in its history for any signature
  private static RpcClient.Handler node(Function<JsonNode, String> errorOf, JsonNode status) {
    return (method, params) -> {
      ObjectNode result = JsonNodeFactory.instance.objectNode();
      if (method.equals("simulateTransaction")) {
        String error = errorOf.apply(params);
        result.putObject("value").put("err", error.isEmpty() ? null : error);
      } else {
        result.putArray("value").add(status);
      }
      return result;
    };
  }

  @Test
  void nothingIsSentWithoutSimulations() {
    RpcClient.Handler node =
        (_, _) -> {
          throw new RpcException("Method not found", RpcException.METHOD_NOT_FOUND);
        };
    assertTrue(refusal(node, transfer(1)).endsWith("use another RPC node, or --skip-preflight"));
    byte[] invalid = transfer(1);
    invalid[1] ^= 1;
    assertTrue(refusal(node, invalid).contains("signature verification"));
  }

  @Test
  void aPaymentBelowTheRentMinimumGetsNoAdviceToSkipPreflight() throws Exception {
    JsonNode failure =
        new JsonMapper()
            .readTree("{\"value\":{\"err\":{\"InsufficientFundsForRent\":{\"account_index\":1}}}}");
    RpcClient.Handler history = node(_ -> "", NullNode.instance);
    String refusal =
        refusal(
            (method, params) ->
                method.equals("simulateTransaction") ? failure : history.call(method, params),
            transfer(1));
    assertTrue(refusal.contains("at least the rent-exempt minimum"), refusal);
    assertFalse(refusal.contains("--skip-preflight"), refusal);
  }

  @Test
  void theRefusalNamesTheTransaction() {
    String failing = Base64.getEncoder().encodeToString(transfer(2));
    var node =
        node(
            params -> params.path(0).asText().equals(failing) ? "AccountInUse" : "",
            NullNode.instance);
    String printed = Secrets.redact(refusal(node, transfer(1), transfer(2), transfer(3)));
    assertTrue(printed.contains(Signature.of(transfer(2), 1).toString().substring(0, 16)), printed);
  }

  @Test
  void anUnknownBlockhashIsSimulatedAgainWithTheNodesOwn() throws Exception {
    for (String error : List.of("", "AccountInUse")) {
      var node =
          node(
              params -> params.path(1).has("replaceRecentBlockhash") ? error : "BlockhashNotFound",
              NullNode.instance);
      if (error.isEmpty()) {
        assertEquals(Map.of(), check(node, transfer(1)));
      } else {
        assertTrue(refusal(node, transfer(1)).contains("Account in use"));
      }
    }
  }

  @Test
  void aTransactionThatLandedLongAgoIsNotRefused() throws Exception {
    JsonNode status =
        JsonNodeFactory.instance.objectNode().put("slot", 7).put("confirmationStatus", "finalized");
    Map<Signature, Optional<SignatureStatus>> landed =
        check(node(_ -> "BlockhashNotFound", status), transfer(1));
    assertEquals(
        List.of(7L),
        landed.values().stream().flatMap(Optional::stream).map(SignatureStatus::slot).toList());
  }
}
