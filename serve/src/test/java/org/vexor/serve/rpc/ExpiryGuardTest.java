package org.vexor.serve.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.serve.rpc.PubSubFixture.signature;

import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.vexor.serve.rpc.PubSubFixture.Client;
import org.vexor.solana.rpc.RpcException;

final class ExpiryGuardTest {
  private static final RpcParams NO_PARAMS =
      new RpcParams(MissingNode.getInstance(), MissingNode.getInstance());
  private static final String PARAMS = "['%s']".formatted(signature(1));

  private final PubSubFixture proxy = PubSubFixture.connected();
  private final Client wallet = proxy.client();

  private void failPoll() {
    proxy.pollFailures.add(new RpcException("busy", 429));
    proxy.subscribers.pollSignatures();
  }

  @Test
  void aRoundOfTimelyRequestsCanBeTooSlow() {
    proxy.fail(false);
    for (int i = 0; i < 600; i++) {
      wallet.subscribe("signatureSubscribe", "['%s']".formatted(signature(i)));
    }
    proxy.duringPoll = () -> proxy.advance(Duration.ofMillis(700));
    proxy.subscribers.pollSignatures();
    assertTrue(proxy.subscribers.mayOweConfirmation());
    proxy.duringPoll = () -> proxy.advance(Duration.ofMillis(600));
    proxy.subscribers.pollSignatures();
    proxy.advance(Duration.ofSeconds(5));
    assertFalse(proxy.subscribers.mayOweConfirmation());
  }

  @Test
  void withholdsTheBlockHeightWhileAConfirmationMayBeOverdue() throws Exception {
    var guard = new ExpiryGuard((_, _) -> RpcOutcome.of(7), proxy.subscribers);
    wallet.subscribe("signatureSubscribe", PARAMS);
    failPoll();
    assertEquals(RpcOutcome.of(7), guard.call("getBlockHeight", NO_PARAMS), "the WebSocket works");
    proxy.fail(false);
    for (String method : List.of("getBlockHeight", "getEpochInfo")) {
      assertEquals(-32005, ((RpcOutcome.Failure) guard.call(method, NO_PARAMS)).code());
    }
    assertEquals(RpcOutcome.of(7), guard.call("getSlot", NO_PARAMS));
    proxy.subscribers.pollSignatures();
    assertEquals(RpcOutcome.of(7), guard.call("getBlockHeight", NO_PARAMS), "the polls work");
  }

  @Test
  void theGuardClosesAWithheldStreamAndKeepsTheLimitOfLargeResponses() throws Exception {
    var isClosed = new AtomicBoolean();
    var methods =
        new RpcMethods() {
          @Override
          public RpcOutcome call(String method, RpcParams params) {
            return new RpcOutcome.Streamed(
                new ByteArrayInputStream(new byte[0]) {
                  @Override
                  public void close() {
                    isClosed.set(true);
                  }
                });
          }

          @Override
          public boolean buildsLargeResponse(String method) {
            return method.equals("large");
          }
        };
    var guard = new ExpiryGuard(methods, proxy.subscribers);
    proxy.fail(false);
    wallet.subscribe("signatureSubscribe", PARAMS);
    failPoll();
    guard.call("getBlockHeight", NO_PARAMS);
    assertTrue(isClosed.get());
    assertTrue(guard.buildsLargeResponse("large"));
    assertFalse(guard.buildsLargeResponse("small"));
  }
}
