package org.vexor.node.cli.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.vexor.node.cli.common.UserException;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.RpcUrl;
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
  void anInvalidSignatureIsRefusedWithoutSimulations() throws Exception {
    byte[] invalid = transfer(1);
    invalid[1] ^= 1;
    try (var client =
        RpcClient.inProcess(
            RpcUrl.parse("localhost"),
            (_, _) -> {
              throw new RpcException("Method not found", RpcException.METHOD_NOT_FOUND);
            })) {
      var rpc = new ClusterRpc(client);
      PreflightErrors.check(rpc, List.of(transfer(1)));
      assertThrows(UserException.class, () -> PreflightErrors.check(rpc, List.of(invalid)));
    }
  }
}
