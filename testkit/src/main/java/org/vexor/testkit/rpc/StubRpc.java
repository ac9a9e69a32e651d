package org.vexor.testkit.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// A stub RPC node for a cluster with one leader and epochs of 64 slots. The test sets the current
/// slot.
public final class StubRpc implements AutoCloseable {
  public static final int SLOTS = 64;

  /// The methods that the stub has, with the name that Agave's recorded responses have for the rank
  /// map. A test compares each with those responses.
  public static final Set<String> METHODS =
      Set.of(
          "getRankMap",
          "getHealth",
          "getGenesisHash",
          "getEpochSchedule",
          "getSlot",
          "getBlockHeight",
          "getSlotLeaders",
          "getLeaderSchedule",
          "getVoteAccounts",
          "getClusterNodes",
          "isBlockhashValid",
          "getSignatureStatuses",
          "simulateTransaction",
          "getBalance",
          "getMultipleAccounts",
          "getAgGenesisCert");

  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpServer server;

  /// The generator of G1: the public key of the secret key 1.
  private static final String BLS_KEY =
      "6aGxBiDyBZxEL9RKJz8W2h7VQUUKv9BPqHbC2DNWKExVRM7GWtLk6mTQBYXbpgRHwp";

  private final String leader;
  private volatile long slot = 10;
  private volatile boolean isUnavailable;
  private volatile String rankMethod = "getVatActiveSetRankMap";
  private volatile long oldestSlot;
  private volatile int assignedSlots = SLOTS;
  private final Queue<String> calls = new ConcurrentLinkedQueue<>();
  private final Map<String, Function<JsonNode, String>> stubs = new ConcurrentHashMap<>();

  public StubRpc(String leader) throws IOException {
    this.leader = leader;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          JsonNode request = JSON.readTree(exchange.getRequestBody());
          String method = request.path("method").asText();
          calls.add(method);
          byte[] body =
              "{\"jsonrpc\":\"2.0\",%s,\"id\":%s}"
                  .formatted(respond(method, request.path("params")), request.get("id"))
                  .getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(isUnavailable ? 503 : 200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
  }

  /// Returns the `result` or `error` member of the response.
  private String respond(String method, JsonNode params) {
    Optional<String> result =
        Optional.ofNullable(stubs.get(method))
            .map(stub -> stub.apply(params))
            .or(() -> Optional.ofNullable(result(method, params)));
    if (result.isEmpty()) {
      return "\"error\":{\"code\":-32601,\"message\":\"Method not found\"}";
    }
    if (params.path(params.size() - 1).path("minContextSlot").asLong() > slot) {
      return """
      "error":{"code":-32016,"message":"Minimum context slot has not been reached",
      "data":{"contextSlot":%d}}"""
          .formatted(slot);
    }
    return "\"result\":" + result.get();
  }

  /// Returns a method's result; null if the stub lacks the method.
  private @Nullable String result(String method, JsonNode params) {
    return switch (method) {
      case "getVatActiveSetRankMap", "getRankMap" ->
          method.equals(rankMethod) ? withContext(ranks(params.path(0).asLong())) : null;
      case "getHealth" -> "\"ok\"";
      case "getGenesisHash" -> "\"" + leader + "\"";
      case "getEpochSchedule" -> "{\"slotsPerEpoch\":64,\"warmup\":false}";
      case "getSlot", "getBlockHeight" -> Long.toString(slot);
      case "getSlotLeaders" -> repeat("\"" + leader + "\"", params.path(1).asInt());
      case "getLeaderSchedule" -> schedule(params.path(0).asLong(slot));
      case "getVoteAccounts" ->
          "{\"current\":[{\"nodePubkey\":\"%s\",\"activatedStake\":%d}],\"delinquent\":[]}"
              .formatted(leader, 1_000_000_000L * (1 + slot / SLOTS));
      case "getClusterNodes" -> "[]";
      case "isBlockhashValid" -> withContext("true");
      case "getSignatureStatuses" -> withContext(repeat("null", params.path(0).size()));
      case "simulateTransaction" -> withContext("{\"err\":null,\"logs\":[]}");
      case "getBalance" -> withContext("123");
      case "getMultipleAccounts" -> withContext(featureGates());
      case "getAgGenesisCert" ->
          slot < SLOTS ? "null" : "{\"block\":{\"slot\":%d}}".formatted(SLOTS + 6);
      default -> null;
    };
  }

  private String withContext(String value) {
    return "{\"context\":{\"slot\":%d},\"value\":%s}".formatted(slot, value);
  }

  private static String repeat(String element, int count) {
    return "[" + String.join(",", Collections.nCopies(count, element)) + "]";
  }

  /// The slot duration feature gates: 350 ms is active since slot 0, 250 ms since slot 64, and 300
  /// ms is pending.
  private static String featureGates() {
    return "[%s,%s,%s,null]"
        .formatted(featureGate("AQAAAAAAAAAA"), featureGate("AA=="), featureGate("AUAAAAAAAAAA"));
  }

  private static String featureGate(String data) {
    return "{\"owner\":\"Feature111111111111111111111111111111111111\",\"data\":[\"%s\",\"base64\"]}"
        .formatted(data);
  }

  /// The leader schedule of a slot's epoch; JSON `null` if the slot is purged or beyond the next
  /// epoch. Makes leader schedules assign only their first `count` slots.
  public void assignedSlots(int count) {
    assignedSlots = count;
  }

  private String schedule(long requestedSlot) {
    if (requestedSlot < oldestSlot || requestedSlot / SLOTS > slot / SLOTS + 1) {
      return "null";
    }
    String indexes =
        LongStream.range(0, assignedSlots)
            .mapToObj(String::valueOf)
            .collect(Collectors.joining(","));
    return "{\"%s\":[%s]}".formatted(leader, indexes);
  }

  private String ranks(long requestedSlot) {
    if (schedule(requestedSlot).equals("null")) {
      return "null";
    }
    return """
    {"epoch":%d,"validators":[{"rank":0,"votePubkey":"%s","nodePubkey":"%s",
    "blsPubkeyCompressed":"%s","stake":%d}]}"""
        .formatted(requestedSlot / SLOTS, leader, leader, BLS_KEY, 1 + requestedSlot / SLOTS);
  }

  public void rankMethod(String name) {
    rankMethod = name;
  }

  public void purgeBefore(long oldest) {
    oldestSlot = oldest;
  }

  public long calls(String method) {
    return calls.stream().filter(method::equals).count();
  }

  public URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  public void slot(long newSlot) {
    slot = newSlot;
  }

  /// Sets whether every request fails with HTTP 503.
  public void silent(boolean newSilent) {
    isUnavailable = newSilent;
  }

  /// Replaces or adds a method.
  ///
  /// @param result maps the parameters of a request to the JSON text of its result
  public void stub(String method, Function<JsonNode, String> result) {
    stubs.put(method, result);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
