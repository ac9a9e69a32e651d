package org.vexor.serve.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.vexor.serve.rpc.PubSubFixture.signature;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.vexor.serve.rpc.PubSubFixture.Client;
import org.vexor.testkit.Fixtures;

/// Compares the proxy, the localnet's subscriptions and [StubPubSub] with the exchanges that
/// `system-tests/rpc/subscriptions` has recorded from Agave. In them, `"$N"` stands for the Nth
/// distinct subscription ID of a connection.
final class RecordedSubscriptionsTest {
  private static List<JsonNode> recorded(String member, Predicate<String> name) {
    List<JsonNode> lines =
        new String(Fixtures.solanaBytes("rpc/subscriptions.jsonl"), StandardCharsets.UTF_8)
            .lines()
            .map(PubSub::parse)
            .filter(line -> line.has(member) && name.test(line.path("name").asText()))
            .toList();
    assertFalse(lines.isEmpty());
    return lines;
  }

  /// @param server returns the response to a request
  private static void replay(JsonNode scenario, UnaryOperator<String> server) {
    List<Long> ids = new ArrayList<>();
    for (JsonNode step : scenario.path("steps")) {
      String request = step.path("request").toString();
      for (int i = 0; i < ids.size(); i++) {
        request = request.replace("\"$" + (i + 1) + '"', ids.get(i).toString());
      }
      JsonNode response = PubSub.parse(server.apply(request));
      for (JsonNode each : response.isArray() ? response : List.of(response)) {
        if (each.path("result").isNumber()) {
          Long id = each.path("result").longValue();
          if (!ids.contains(id)) {
            ids.add(id);
          }
          ((ObjectNode) each).put("result", "$" + (ids.indexOf(id) + 1));
        }
      }
      assertEquals(step.path("response"), response, scenario.path("name") + " " + request);
    }
  }

  private static String only(List<String> messages) {
    assertEquals(1, messages.size(), messages::toString);
    return messages.getFirst();
  }

  private static void replay(JsonNode scenario, PubSubFixture server) {
    Client client = server.client();
    replay(
        scenario,
        request -> {
          client.sendText(request);
          server.advance(Subscribers.RETRY_DELAY);
          server.flush();
          return only(client.take());
        });
  }

  @Test
  void theStubRespondsAsAgaveDoes() {
    for (JsonNode scenario : recorded("steps", name -> name.startsWith("valid"))) {
      var stub = new StubPubSub();
      Client client = new PubSubFixture(false).client();
      stub.connect(client);
      replay(
          scenario,
          request -> {
            stub.onMessage(client, request);
            return only(client.take());
          });
    }
  }

  @Test
  void theProxyRespondsToValidRequestsAsAgaveDoes() {
    recorded("steps", name -> !name.startsWith("invalid"))
        .forEach(scenario -> replay(scenario, PubSubFixture.connected()));
  }

  @Test
  void theProxyReturnsAgavesErrors() {
    for (JsonNode scenario : recorded("steps", name -> name.startsWith("invalid"))) {
      for (JsonNode step : scenario.path("steps")) {
        PubSubFixture proxy = PubSubFixture.connected();
        Client client = proxy.client();
        client.sendText(step.path("request").toString());
        if (!proxy.toUpstream.isEmpty()) {
          assertEquals(step.path("request"), PubSub.parse(proxy.toUpstream.remove()));
          proxy.subscribers.onUpstreamMessage(step.path("response").toString());
        }
        assertEquals(step.path("response"), PubSub.parse(only(client.take())));
      }
    }
  }

  @Test
  void aServerWithoutAnUpstreamNodeRespondsAsAgaveDoes() {
    recorded("steps", name -> !name.contains("upstream"))
        .forEach(scenario -> replay(scenario, new PubSubFixture(false)));
  }

  /// Checks a notification, and the response to the unsubscribe request after it.
  private static void assertNotified(JsonNode expected, Client client, String kind) {
    JsonNode actual = PubSub.parse(only(client.take()));
    ((ObjectNode) actual.path("params"))
        .put("subscription", "$" + actual.at("/params/subscription"));
    assertEquals(expected.path("notification"), actual);
    assertEquals(
        expected.path("unsubscribe"), PubSub.parse(only(client.call(kind + "Unsubscribe", "[1]"))));
  }

  @Test
  void forwardedNotificationsEqualAgaves() {
    for (JsonNode line : recorded("notification", _ -> true)) {
      String kind = line.at("/notification/method").asText().replace("Notification", "");
      PubSubFixture proxy = PubSubFixture.connected();
      Client client = proxy.client();
      client.subscribe(kind + "Subscribe", "['" + signature(1) + "']");
      proxy.publish(kind, line.at("/notification/params/result").toString());
      assertEquals(kind.equals("signature") ? 0 : 1, proxy.node.subscriptionCount());
      assertNotified(line, client, kind);
    }
  }

  @Test
  void localNotificationsEqualAgaves() {
    for (JsonNode line : recorded("notification", name -> !name.startsWith("account"))) {
      JsonNode result = line.at("/notification/params/result");
      var server = new PubSubFixture(false);
      Client client = server.client();
      if (result.has("parent")) {
        client.subscribe("slotSubscribe", "[]");
        server.subscribers.onSlot(
            new SlotNotification(
                result.path("slot").asLong(),
                result.path("parent").asLong(),
                result.path("root").asLong()));
        assertNotified(line, client, "slot");
      } else {
        client.subscribe("signatureSubscribe", "['" + signature(1) + "']");
        Optional<String> error =
            Optional.of(result.at("/value/err"))
                .filter(json -> !json.isNull())
                .map(JsonNode::toString);
        server.statuses.put(
            signature(1),
            new TransactionStatus(
                result.at("/context/slot").asLong(), Commitment.FINALIZED, 0, error));
        server.subscribers.pollSignatures();
        assertNotified(line, client, "signature");
      }
    }
  }
}
