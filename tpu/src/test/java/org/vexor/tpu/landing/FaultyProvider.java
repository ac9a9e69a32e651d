package org.vexor.tpu.landing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.tpu.send.TpuTarget;

/// A mock RPC node for a cluster with one leader. It injects a random [Fault] into about half of
/// its responses.
final class FaultyProvider implements AutoCloseable {
  private static final int SLOTS_PER_EPOCH = 8_192;
  private static final long SLOT_MS = 250;

  private final HttpServer server;
  private final SplittableRandom random = new SplittableRandom(16);
  private final ObjectMapper mapper = new ObjectMapper();
  private final TpuTarget leader;
  private final long startMs = System.currentTimeMillis();
  private final Map<Signature, Long> slotBySignature = new ConcurrentHashMap<>();
  private final Map<Fault, Integer> injectedFaults = new EnumMap<>(Fault.class);

  /// The kinds of faulty response, which are modeled on real RPC providers.
  enum Fault {
    /// HTTP status 429.
    TOO_MANY_REQUESTS,

    /// HTTP status 200 with JSON-RPC error code 429.
    TOO_MANY_REQUESTS_IN_JSON,

    /// The JSON-RPC error of an unhealthy node, code -32005.
    NODE_IS_BEHIND,

    /// The result is `null`.
    NULL,

    /// Numbers are encoded as JSON strings.
    NUMBERS_AS_TEXTS,

    /// The fields `confirmations`, `confirmationStatus` and `tpuVote` are missing.
    WITHOUT_SOME_FIELDS,

    /// The leader schedule covers only half of the epoch.
    HALF,

    /// An HTML error page with status 502.
    PAGE,

    /// An empty response body.
    NOTHING,

    /// The connection is closed without a response.
    HANGS_UP
  }

  FaultyProvider(TpuTarget leader) throws IOException {
    this.leader = leader;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::respond);
    server.start();
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  /// Records the transaction as included in the current slot.
  void markLanded(Signature signature) {
    slotBySignature.putIfAbsent(signature, currentSlot());
  }

  synchronized boolean hasInjectedEveryFault() {
    return injectedFaults.size() == Fault.values().length;
  }

  private long currentSlot() {
    return 100 + (System.currentTimeMillis() - startMs) / SLOT_MS;
  }

  private synchronized void respond(HttpExchange exchange) throws IOException {
    JsonNode request = mapper.readTree(exchange.getRequestBody());
    JsonNode result = correctResult(request.path("method").asText(), request.path("params"));
    if (random.nextBoolean()) {
      send(exchange, 200, successResponse(result));
      return;
    }
    Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
    injectedFaults.merge(fault, 1, Integer::sum);
    switch (fault) {
      case TOO_MANY_REQUESTS -> send(exchange, 429, "slow down");
      case TOO_MANY_REQUESTS_IN_JSON -> send(exchange, 200, errorResponse(429, "slow down"));
      case NODE_IS_BEHIND ->
          send(exchange, 200, errorResponse(-32005, "Node is behind by 42 slots"));
      case NULL -> send(exchange, 200, "{\"result\":null}");
      case NUMBERS_AS_TEXTS ->
          send(
              exchange,
              200,
              successResponse(result).replaceAll("(?<=[:,\\[])(\\d+)(?=[,}\\]])", "\"$1\""));
      case WITHOUT_SOME_FIELDS -> {
        for (String field : new String[] {"confirmations", "confirmationStatus", "tpuVote"}) {
          result.findParents(field).forEach(parent -> ((ObjectNode) parent).remove(field));
        }
        send(exchange, 200, successResponse(result));
      }
      case HALF -> {
        if (result.path(leader.identity().toString()) instanceof ArrayNode slots) {
          while (slots.size() > SLOTS_PER_EPOCH / 2) {
            slots.remove(slots.size() - 1);
          }
        }
        send(exchange, 200, successResponse(result));
      }
      case PAGE -> send(exchange, 502, "<html>Bad Gateway</html>");
      case NOTHING -> send(exchange, 200, "");
      case HANGS_UP -> exchange.close();
    }
  }

  private static String successResponse(JsonNode result) {
    return "{\"jsonrpc\":\"2.0\",\"id\":1,\"result\":" + result + "}";
  }

  private static String errorResponse(int code, String message) {
    return "{\"error\":{\"code\":%d,\"message\":\"%s\"}}".formatted(code, message);
  }

  private static void send(HttpExchange exchange, int status, String text) throws IOException {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  private JsonNode correctResult(String method, JsonNode params) throws IOException {
    long currentSlot = currentSlot();
    String responseTemplate = "{\"context\":{\"slot\":" + currentSlot + "},\"value\":%s}";
    return switch (method) {
      case "getEpochSchedule" ->
          mapper.readTree("{\"slotsPerEpoch\":" + SLOTS_PER_EPOCH + ",\"warmup\":false}");
      case "getSlot", "getBlockHeight" -> mapper.valueToTree(currentSlot);
      case "getLeaderSchedule" -> schedule();
      case "getClusterNodes" ->
          mapper.readTree(
              "[{\"pubkey\":\"%s\",\"tpuQuic\":\"127.0.0.1:%d\",\"tpuVote\":null},{}]"
                  .formatted(leader.identity(), leader.address().getPort()));
      case "getLatestBlockhash" ->
          mapper.readTree(
              responseTemplate.formatted(
                  "{\"blockhash\":\"%s\",\"lastValidBlockHeight\":%d}"
                      .formatted(Hash.ZERO, currentSlot + 150)));
      case "isBlockhashValid" -> mapper.readTree(responseTemplate.formatted("true"));
      case "getSignatureStatuses" -> {
        ArrayNode statuses = mapper.createArrayNode();
        params.path(0).forEach(signature -> statuses.add(status(signature.asText(), currentSlot)));
        yield mapper.readTree(responseTemplate.formatted(statuses));
      }
      default -> mapper.nullNode();
    };
  }

  private JsonNode schedule() {
    ObjectNode schedule = mapper.createObjectNode();
    ArrayNode slots = schedule.putArray(leader.identity().toString());
    for (int slot = 0; slot < SLOTS_PER_EPOCH; slot++) {
      slots.add(slot);
    }
    return schedule;
  }

  private JsonNode status(String signature, long currentSlot) {
    Long slot = slotBySignature.get(Signature.fromBase58(signature));
    if (slot == null) {
      return mapper.nullNode();
    }
    return mapper
        .createObjectNode()
        .put("slot", slot)
        .put("confirmations", 0)
        .put("confirmationStatus", currentSlot > slot + 1 ? "finalized" : "processed")
        .putNull("err");
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
