package org.vexor.serve.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.vexor.serve.rpc.PubSubFixture.Client;

final class PubSubFuzzTest {
  private static final JsonMapper JSON = new JsonMapper();

  /// Uses the input as a client's message, as parameters, and as the upstream node's message.
  @FuzzTest(maxDuration = "30s")
  void anyTextIsAnsweredWithJsonAndLeaksNothing(byte[] input) throws IOException {
    String text = new String(input, StandardCharsets.UTF_8);
    for (PubSubFixture server : List.of(PubSubFixture.connected(), new PubSubFixture(false))) {
      Client client = server.client();
      client.subscribe("slotSubscribe", "[]");
      client.sendText(text);
      List.of("signatureSubscribe", "slotSubscribe", "slotUnsubscribe")
          .forEach(method -> client.start(method, text));
      if (server.upstream().isPresent()) {
        server.subscribers.onUpstreamMessage(text);
      }
      for (String message : client.take()) {
        if (!message.equals(PubSubClient.INTERRUPTED)) {
          JsonNode parsed = JSON.readTree(message);
          assertTrue(parsed.isArray() || parsed.has("jsonrpc"), message);
        }
      }
      client.disconnect();
      assertEquals(0, server.subscribers.status().subscriptions());
    }
  }
}
