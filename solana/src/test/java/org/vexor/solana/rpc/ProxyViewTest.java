package org.vexor.solana.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that the calls of [RpcClient#forProxy] affect neither each other nor other clients.
final class ProxyViewTest {
  private static final int NO_RESPONSE = 0;

  /// Returns its name as the result of every method but `getBlock`.
  private static final class Node {
    final HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    volatile int blockStatus = 200;

    Node(String name) throws IOException {
      byte[] body = "{\"result\":\"%s\"}".formatted(name).getBytes(StandardCharsets.UTF_8);
      server.createContext(
          "/",
          exchange -> {
            var request =
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            int status = request.contains("getBlock") ? blockStatus : 200;
            if (status != NO_RESPONSE) {
              exchange.getResponseHeaders().add("Retry-After", "60");
              exchange.sendResponseHeaders(status, body.length);
              exchange.getResponseBody().write(body);
              exchange.close();
            }
          });
      server.start();
    }

    RpcUrl url() {
      return RpcUrl.parse("http://127.0.0.1:" + server.getAddress().getPort());
    }
  }

  private final Node first = new Node("first");
  private final Node second = new Node("second");
  private final RpcClients clients =
      new RpcClients(
          List.of(first.url(), second.url()),
          Duration.ofMinutes(1),
          Optional.empty(),
          InstantSource.system());
  private final RpcClient own = clients.open().failFastOnRateLimit();
  private final RpcClient proxyBase = clients.open();
  private final RpcClient proxy = proxyBase.forProxy(Duration.ofMinutes(1));

  ProxyViewTest() throws IOException {}

  @AfterEach
  void close() {
    first.server.stop(0);
    second.server.stop(0);
    own.close();
    proxy.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 503, 504})
  void aFailedCallFailsOverAlone(int status) throws RpcException {
    first.blockStatus = status;
    assertEquals("second", proxy.call("getBlock").asText());
    assertEquals("first", proxy.call("getSlot").asText());
    assertEquals("first", own.call("getSlot").asText());
  }

  @Test
  void aTimeoutIsThatOfTheViewAndDemotesNoUrl() {
    first.blockStatus = NO_RESPONSE;
    second.blockStatus = NO_RESPONSE;
    RpcClient impatient = proxyBase.forProxy(Duration.ofMillis(50));
    RpcException timeout = assertThrows(RpcException.class, () -> impatient.call("getBlock"));
    assertTrue(timeout.detail().contains("timeout after 0 s"), timeout.detail());
    assertEquals(List.of(), impatient.problems());
  }

  @Test
  void reportsARateLimitWithoutPausing() throws RpcException {
    first.blockStatus = 429;
    second.blockStatus = 429;
    assertEquals(
        Optional.of(Duration.ofMinutes(1)),
        assertThrows(RpcException.class, () -> proxy.call("getBlock")).retryAfter());
    assertEquals("first", proxy.call("getSlot").asText());
  }

  @Test
  void isNotPausedByTheRateLimitOfOtherClients() throws RpcException {
    first.blockStatus = 429;
    second.blockStatus = 429;
    assertThrows(RpcException.class, () -> own.call("getBlock"));
    assertEquals("first", proxy.call("getSlot").asText());
  }

  @Test
  void followsTheFailoverOfTheOtherClients() throws RpcException {
    first.blockStatus = 504;
    assertEquals("second", own.call("getBlock").asText());
    assertEquals("second", proxy.call("getSlot").asText());
    assertEquals("first", proxyBase.call("getSlot").asText());
    assertEquals("first", proxy.call("getSlot").asText());
  }

  @Test
  void demotesAUrlThatRefusesConnections() throws RpcException {
    first.server.stop(0);
    assertEquals("second", proxy.call("getSlot").asText());
    assertEquals(1, proxy.problems().size());
  }
}
