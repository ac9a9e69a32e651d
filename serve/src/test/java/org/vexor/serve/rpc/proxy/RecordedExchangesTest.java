package org.vexor.serve.rpc.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.testkit.rpc.RecordedExchange;
import org.vexor.testkit.rpc.StubRpc;

/// Checks the proxy and [StubRpc] against the recorded responses of a real Agave node.
final class RecordedExchangesTest {
  private final List<RecordedExchange> exchanges = RecordedExchange.all();

  RecordedExchangesTest() throws IOException {}

  @Test
  void theProxySendsAndRefusesTheSameTransactionsAsAgave() throws IOException {
    List<RecordedExchange> sends =
        exchanges.stream()
            .filter(each -> each.method().equals("sendTransaction") && !each.forwarded())
            .filter(each -> !each.proxyDiffers())
            .toList();
    assertFalse(sends.isEmpty());
    try (var proxy = new ProxyFixture()) {
      for (RecordedExchange agave : sends) {
        proxy.reset();
        JsonNode preflight = agave.preflight();
        proxy.answer(preflight.path("method").asText(), preflight.path("response"));
        JsonNode response = proxy.calls.dispatch(agave.request());
        for (JsonNode request : proxy.upstreamRequests) {
          assertEquals(preflight.path("method"), request.path("method"), agave::toString);
          assertEquals(preflight.path("params"), request.path("params"), agave::toString);
        }
        // The slot may have advanced between the two recorded calls.
        boolean hasSlot = agave.response().at("/error/data").has("contextSlot");
        assertEquals(
            hasSlot ? preflight.path("response") : agave.response(), response, agave::toString);
        assertEquals(
            agave.response().at("/error/code"), response.at("/error/code"), agave::toString);
        assertEquals(response.has("result") ? 1 : 0, proxy.submitted.size(), agave::toString);
      }
    }
  }

  @Test
  void theProxyForwardsAllOtherCallsUnchanged() throws IOException {
    List<RecordedExchange> forwarded =
        exchanges.stream().filter(RecordedExchange::forwarded).toList();
    assertFalse(forwarded.isEmpty());
    try (var proxy = new ProxyFixture()) {
      for (RecordedExchange agave : forwarded) {
        proxy.reset();
        proxy.answer(agave.method(), agave.response());
        assertEquals(agave.response(), proxy.calls.dispatch(agave.request()), agave::toString);
        assertEquals(List.of(agave.method()), proxy.upstreamMethods(), agave::toString);
        assertEquals(
            agave.params(), proxy.upstreamRequests.getFirst().path("params"), agave::toString);
        assertEquals(List.of(), proxy.submitted, agave::toString);
      }
    }
  }

  @Test
  void theProxysOwnResultsHaveAgavesMembers() throws IOException {
    try (var proxy = new ProxyFixture()) {
      proxy.answer("getHealth", firstSuccess("getHealth").response());
      for (String method : List.of("getHealth", "getIdentity", "getClusterNodes")) {
        RecordedExchange agave = firstSuccess(method);
        Set<String> members = paths(proxy.calls.dispatch(agave.request()), false);
        members.remove("/result/*/tpuVote"); // Agave 4.5 dropped it; older clients read it
        assertEquals(paths(agave.response(), false), members, method);
      }
    }
  }

  /// The stub's results may omit members, but those that they have must exist in one of Agave's,
  /// with the same type.
  @Test
  void theStubsResultsHaveAgavesStructure() throws IOException {
    try (var stub = new StubRpc(ProxyFixture.IDENTITY.toString());
        var client = new RpcClient(stub.url(), Duration.ofMinutes(1))) {
      stub.rankMethod("getRankMap");
      stub.slot(2 * StubRpc.SLOTS);
      for (String method : StubRpc.METHODS) {
        Set<String> known = new TreeSet<>();
        exchanges.stream()
            .filter(each -> each.method().equals(method) && each.response().has("result"))
            .forEach(each -> known.addAll(paths(each.response().path("result"), true)));
        Set<String> unknown = paths(call(client, firstSuccess(method)), true);
        unknown.removeAll(known);
        assertEquals(Set.of(), unknown, method);
      }
    }
  }

  @Test
  void theStubReportsUnknownMethodsAndUnreachedSlotsAsAgaveDoes() throws IOException {
    int compared = 0;
    try (var stub = new StubRpc(ProxyFixture.IDENTITY.toString());
        var client = new RpcClient(stub.url(), Duration.ofMinutes(1))) {
      stub.rankMethod("getRankMap");
      for (RecordedExchange agave : exchanges) {
        JsonNode error = agave.response().path("error");
        int code = error.path("code").asInt();
        if (code == RpcException.METHOD_NOT_FOUND
            || (code == RpcException.MIN_CONTEXT_SLOT_NOT_REACHED
                && StubRpc.METHODS.contains(agave.method()))) {
          stub.slot(error.at("/data/contextSlot").asLong());
          RpcException actual =
              assertThrows(RpcException.class, () -> call(client, agave), agave::toString);
          RpcException expected = RpcException.of("", error);
          assertEquals(
              List.of(expected.code(), expected.detail(), expected.data()),
              List.of(actual.code(), actual.detail(), actual.data()),
              agave::toString);
          compared++;
        }
      }
    }
    assertTrue(compared > 0);
  }

  private static JsonNode call(RpcClient client, RecordedExchange exchange) throws RpcException {
    return client.call(exchange.method(), exchange.params().valueStream().toArray());
  }

  private RecordedExchange firstSuccess(String method) {
    return exchanges.stream()
        .filter(each -> each.method().equals(method) && each.response().has("result"))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no recorded result of " + method));
  }

  /// The paths of all values. Array indexes, and names that are public keys, become `*`.
  private static Set<String> paths(JsonNode value, boolean withTypes) {
    Set<String> paths = new TreeSet<>(Set.of(withTypes ? ":" + value.getNodeType() : ""));
    if (value.isArray()) {
      value.forEach(each -> paths(each, withTypes).forEach(path -> paths.add("/*" + path)));
    }
    for (Map.Entry<String, JsonNode> member : value.properties()) {
      String name = member.getKey().length() > 40 ? "*" : member.getKey();
      paths(member.getValue(), withTypes).forEach(path -> paths.add("/" + name + path));
    }
    return paths;
  }
}
