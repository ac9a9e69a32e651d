package org.vexor.serve.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.serve.http.Refusals;

/// Tests batches, malformed requests, and responses that cannot be delivered.
final class RpcDispatcherTest {
  private static final String BATCH =
      """
      [{"id":0,"method":"sendTransaction"}, {"id":1,"method":"sendTransaction"},
       {"id":2,"method":"getBlock"}, {"id":3,"method":"sendTransaction"}]
      """;

  private final RpcCalls echo = new RpcCalls((method, _) -> RpcOutcome.of(method));

  @Test
  void keepsBatchOrderAndIgnoresNotifications() {
    JsonNode responses =
        echo.dispatch(
            """
            [{"id":"a","method":"getSlot"}, {"method":"getSlot"}, {"id":2}, {"id":3,"method":"getHealth"}]
            """);
    assertEquals(List.of("a", "2", "3"), responses.findValuesAsText("id"));
    assertEquals(RpcOutcome.INVALID_REQUEST, responses.at("/1/error/code").asInt());
    assertEquals("getHealth", responses.at("/2/result").asText());
    assertTrue(echo.dispatch("{\"method\":\"getSlot\"}").isNull());
  }

  @Test
  void rejectsInvalidBatchSizesAndMalformedJson() {
    String fullBatch = "{\"id\":1,\"method\":\"getSlot\"},".repeat(RpcDispatcher.MAX_BATCH_SIZE);
    assertEquals(RpcOutcome.INVALID_REQUEST, errorCode("[" + fullBatch + "{}]"));
    assertEquals(RpcOutcome.PARSE_ERROR, errorCode("[".repeat(10_000)));
    assertEquals(RpcOutcome.PARSE_ERROR, errorCode("{} {}"));
    assertEquals(RpcOutcome.INVALID_REQUEST, errorCode("[]"));
  }

  private int errorCode(String request) {
    return echo.dispatch(request).at("/error/code").asInt();
  }

  @Test
  void releasesThePermitOfEachCall() {
    var streaming =
        new RpcCalls((_, _) -> new RpcOutcome.Streamed(new ByteArrayInputStream(new byte[] {'1'})));
    for (int i = 0; i <= RpcDispatcher.MAX_CALLS; i++) {
      assertTrue(echo.call("getSlot", "[]").has("result"));
      assertEquals(1, streaming.call("getBlock", "[]").asInt());
    }
  }

  @FuzzTest(maxDuration = "10s")
  void dispatchesArbitraryBytesWithoutThrowing(byte[] request) {
    var method =
        new SendTransactionMethod(
            (_, _) -> RpcCalls.json("{'value':{'err':null}}"),
            (_, _, _, _) -> new SubmitResult.Accepted());
    Optional<String> response =
        new RpcDispatcher(new Refusals())
            .executeToString(request, (_, params) -> method.prepare(params).run());
    assertFalse(response.orElse("").contains("\"message\":\"Internal error\""));
  }

  /// The failure happens while the response is still buffered, or after streaming has begun.
  @ParameterizedTest
  @ValueSource(ints = {10, 1 << 20})
  void anIncompleteResponseDoesNotFailCallsThatTookEffect(int receivedBytes) throws IOException {
    InputStream closed = InputStream.nullInputStream();
    closed.close();
    assertOnlyUnfinishedCallsFail(
        new SequenceInputStream(new ByteArrayInputStream(new byte[receivedBytes]), closed),
        "the upstream response is incomplete");
  }

  @Test
  void anOversizedResponseDoesNotFailCallsThatTookEffect() throws IOException {
    assertOnlyUnfinishedCallsFail(
        new ByteArrayInputStream(new byte[9 << 20]), "the response exceeds the WebSocket limit");
  }

  private static void assertOnlyUnfinishedCallsFail(InputStream block, String message)
      throws IOException {
    List<String> executed = new ArrayList<>();
    RpcMethods methods =
        (method, _) -> {
          if (method.equals("getBlock")) {
            return new RpcOutcome.Streamed(block);
          }
          executed.add(method);
          return RpcOutcome.of(method);
        };
    String text =
        new RpcDispatcher(new Refusals())
            .executeToString(BATCH.getBytes(StandardCharsets.UTF_8), methods)
            .orElseThrow();
    JsonNode responses = new JsonMapper().readTree(text);
    assertEquals(List.of("sendTransaction", "sendTransaction"), executed);
    assertEquals(List.of("0", "1", "2", "3"), responses.findValuesAsText("id"));
    assertEquals("sendTransaction", responses.at("/0/result").asText(), text);
    assertEquals("sendTransaction", responses.at("/1/result").asText(), text);
    assertTrue(responses.at("/2/error/message").asText().startsWith(message), text);
    assertTrue(responses.at("/3/error/message").asText().startsWith(message), text);
  }

  @Test
  void largeMessagesShareABudgetThatSmallOnesBypass() {
    var dispatcher = new RpcDispatcher(new Refusals(), new MessageBudget(1 << 20));
    RpcMethods methods =
        (method, _) ->
            method.equals("getBlock")
                ? new RpcOutcome.Streamed(new ByteArrayInputStream(new byte[200_000]))
                : RpcOutcome.of(method);
    Function<String, String> call =
        request ->
            dispatcher
                .executeToString(request.getBytes(StandardCharsets.UTF_8), methods)
                .orElse("");
    String request = "{\"id\":1,\"method\":\"%s\",\"params\":[\"%s\"]}";
    String padding = "a".repeat(200_000);
    byte[] large = request.formatted("getBlock", padding).getBytes(StandardCharsets.UTF_8);
    String refusal = "the limit of 1048576 bytes of memory";

    try (var _ = dispatcher.reply(large, methods, Optional.empty()).rest().orElseThrow()) {
      assertEquals(
          OptionalLong.of(1), dispatcher.reply(large, methods, Optional.empty()).retryAfter());
      assertTrue(call.apply(request.formatted("getBlock", "")).contains(refusal));
      assertTrue(call.apply(request.formatted("sendTransaction", "")).contains("result"));
    }
    for (int i = 0; i < 3; i++) {
      assertTrue(call.apply(request.formatted("getSlot", padding)).contains("result"));
      assertTrue(call.apply("{" + padding).contains("Parse error"));
      assertEquals(200_000, call.apply(request.formatted("getBlock", "")).length());
    }
    assertTrue(call.apply("[" + "{},".repeat(10_000) + "{}]").contains(refusal));
  }
}
