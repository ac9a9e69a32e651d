package org.vexor.examples.nats;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.impl.NatsMessage;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// Tests the retries for the responses that a client gets during a leader failover.
final class BatchFetcherTest {
  private static BatchFetcher fetcher(Supplier<CompletableFuture<Message>> responses) {
    var connection =
        (Connection)
            Proxy.newProxyInstance(
                Connection.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                (_, _, arguments) -> {
                  assertEquals("$JS.API.STREAM.MSG.GET.blocks", arguments[0]);
                  return responses.get();
                });
    return new BatchFetcher(connection, "blocks", Duration.ZERO, Duration.ZERO);
  }

  private static CompletableFuture<Message> response(String json) {
    return CompletableFuture.completedFuture(
        NatsMessage.builder().subject("inbox").data(json).build());
  }

  private static CompletableFuture<Message> cancelled() {
    var response = new CompletableFuture<Message>();
    response.cancel(true);
    return response;
  }

  @Test
  void retriesAfterACancellationATimeoutAndAServerError() throws Exception {
    var responses =
        List.of(
                cancelled(),
                new CompletableFuture<Message>(),
                response("{\"error\":{\"code\":503,\"err_code\":10008}}"),
                response("{\"message\":{\"data\":\"Bw==\"}}"))
            .iterator();
    assertArrayEquals(new byte[] {7}, fetcher(responses::next).fetch(List.of(1L)).getFirst());
  }

  @Test
  void omitsARemovedMessage() throws Exception {
    BatchFetcher fetcher = fetcher(() -> response("{\"error\":{\"err_code\":10037}}"));
    assertEquals(List.of(), fetcher.fetch(List.of(1L)));
  }

  @Test
  void failsWithAnIoExceptionIfNoLeaderResponds() {
    BatchFetcher fetcher = fetcher(BatchFetcherTest::cancelled);
    IOException e = assertThrows(IOException.class, () -> fetcher.fetch(List.of(1L)));
    assertTrue(String.valueOf(e.getMessage()).contains("stream blocks"), e::toString);
  }
}
