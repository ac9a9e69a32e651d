package org.vexor.serve.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.vexor.serve.rpc.PubSubClient.INTERRUPTED;
import static org.vexor.serve.rpc.PubSubFixture.signature;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.serve.rpc.SubscriptionSource.StaleResponseException;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;

/// Tests polls of more subscriptions than fit in one call.
final class SignaturePollerTest {
  private static final int COUNT = 2 * 256;

  private final PubSubFixture proxy = PubSubFixture.connected();
  private final PubSubFixture.Client wallet = proxy.client();

  private void subscribeAll(boolean isRefused) {
    for (int i = 0; i < COUNT; i++) {
      String params = "['%s']".formatted(signature(i));
      if (isRefused) {
        wallet.start("signatureSubscribe", params);
        proxy.respond("'error':{'code':-32603,'message':'too many subscriptions'}");
      } else {
        wallet.subscribe("signatureSubscribe", params);
      }
    }
    var _ = wallet.take();
  }

  @Test
  void aSilentWebSocketLeavesNoSubscriptionUnpolled() {
    subscribeAll(false);
    proxy.subscribers.pollSignatures();
    assertEquals(List.of("256"), proxy.polls);
    proxy.isSilent = true;
    proxy.subscribers.pollSignatures();
    assertEquals(List.of("256", "256", "256"), proxy.polls);
  }

  @Test
  void aPollKeepsToTheBatchLimitOfTheProvider() {
    subscribeAll(false);
    proxy.maxSignatures = 5;
    proxy.subscribers.pollSignatures();
    assertEquals(List.of("5"), proxy.polls);
    proxy.isSilent = true;
    proxy.subscribers.pollSignatures();
    assertEquals(Collections.nCopies(1 + 8, "5"), proxy.polls);
  }

  @Test
  void aSlowPollClosesTheClientsOfRefusedSubscriptions() {
    subscribeAll(true);
    List<List<String>> received = new ArrayList<>();
    proxy.duringPoll =
        () -> {
          proxy.advance(SignaturePoller.TIMEOUT);
          received.add(wallet.take());
          assertEquals(
              Optional.of("no response within 5 s"), proxy.subscribers.status().pollFailure());
        };
    proxy.subscribers.pollSignatures();
    assertEquals(List.of(List.of(), List.of(INTERRUPTED)), received);
  }

  @Test
  void aRateLimitPausesThePollsAndClosesLaterClientsToo() throws IOException {
    proxy.fail(false);
    wallet.subscribe("signatureSubscribe", "['%s']".formatted(signature(0)));
    proxy.pollFailures.add(rateLimit(Duration.ofSeconds(90)));
    proxy.subscribers.pollSignatures();
    proxy.advance(SignaturePoller.TIMEOUT);
    proxy.advance(SignaturePoller.TIMEOUT);
    assertEquals(List.of(INTERRUPTED), wallet.take());

    PubSubFixture.Client later = proxy.client();
    later.subscribe("signatureSubscribe", "['%s']".formatted(signature(1)));
    proxy.subscribers.pollSignatures();
    proxy.advance(SignaturePoller.TIMEOUT);
    proxy.advance(SignaturePoller.TIMEOUT);
    assertEquals(List.of(INTERRUPTED), later.take());
    assertEquals(List.of("1"), proxy.polls);
  }

  /// Returns the exception that a client throws for HTTP 429.
  private static RpcException rateLimit(Duration retryAfter) throws IOException {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().add("Retry-After", Long.toString(retryAfter.toSeconds()));
          exchange.sendResponseHeaders(429, -1);
          exchange.close();
        });
    server.start();
    URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    try (var client = new RpcClient(url, Duration.ofSeconds(30))) {
      return assertThrows(RpcException.class, () -> client.failFastOnRateLimit().call("getSlot"));
    } finally {
      server.stop(0);
    }
  }

  @Test
  void aStaleResponseDeliversItsStatusesAndCountsAsFailed() {
    subscribeAll(true);
    List<Optional<TransactionStatus>> statuses =
        new ArrayList<>(Collections.nCopies(proxy.maxSignatures, Optional.empty()));
    statuses.set(
        0, Optional.of(new TransactionStatus(5, Commitment.FINALIZED, 0, Optional.empty())));
    proxy.duringPoll = () -> proxy.pollFailures.add(new StaleResponseException(1_000, statuses));

    proxy.subscribers.pollSignatures();
    assertEquals(2, wallet.take().size());
    proxy.advance(SignaturePoller.TIMEOUT);
    proxy.advance(SignaturePoller.TIMEOUT);
    assertEquals(List.of(INTERRUPTED), wallet.take());
  }
}
