package org.vexor.bench.mainnet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.cluster.SlotGates;
import org.vexor.solana.entry.BlsAggregate;

/// The cluster's JSON-RPC endpoint, with the latency and request rate limits of the public ones. It
/// is a round-robin load balancer whose nodes lag the cluster by different numbers of slots. Each
/// knows leaders and validator sets up to its next epoch. Thread-safe.
final class SimulatedRpc implements AutoCloseable {
  static final Hash GENESIS_HASH =
      Hash.of("vexor simulated mainnet genesis.".getBytes(StandardCharsets.US_ASCII));
  private static final int EPOCH_SLOTS = Validators.SLOTS_PER_EPOCH;
  private static final int LATENCY_MS = 300;
  private static final int WINDOW_MS = 10_000;
  private static final int CALLS_PER_WINDOW = 100;
  private static final int METHOD_CALLS_PER_WINDOW = 40;
  static final List<Integer> LAG_SLOTS = List.of(2, 4, 12);
  private static final int MIN_CONTEXT_SLOT_NOT_REACHED = -32016;
  private static final JsonMapper JSON = new JsonMapper();

  private record Call(long ms, String method) {}

  private final Validators validators;
  private final Timeline timeline;
  private final List<ContactInfo> contacts;
  private final HttpServer server;
  private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
  private final AtomicInteger nextNode = new AtomicInteger();
  private final Deque<Call> recent = new ArrayDeque<>();
  private final Map<String, Integer> counts = new ConcurrentHashMap<>();

  SimulatedRpc(
      Endpoint address, Validators validators, Timeline timeline, List<ContactInfo> contacts)
      throws IOException {
    this.validators = validators;
    this.timeline = timeline;
    this.contacts = contacts;
    server = HttpServer.create(address.toSocketAddress(), 0);
    server.createContext("/", this::handle);
    server.setExecutor(executor);
    server.start();
  }

  String summary() {
    return new TreeMap<>(counts).toString();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      JsonNode request = JSON.readTree(exchange.getRequestBody());
      String method = request.path("method").asText();
      int status = timeline.rpcDown.contains(timeline.nowMs()) ? 503 : admit(method) ? 200 : 429;
      counts.merge(status == 200 ? method : "HTTP " + status, 1, Integer::sum);
      if (status != 200) {
        exchange.sendResponseHeaders(status, -1);
        return;
      }
      var response = JSON.createObjectNode().put("jsonrpc", "2.0").putPOJO("id", request.get("id"));
      JsonNode params = request.path("params");
      long slot =
          timeline.slotAt(timeline.nowMs())
              - LAG_SLOTS.get(nextNode.getAndIncrement() % LAG_SLOTS.size());
      try {
        if (params.findPath("minContextSlot").asLong() > slot) {
          counts.merge("minimum context slot not reached", 1, Integer::sum);
          response.putPOJO(
              "error",
              Map.of(
                  "code",
                  MIN_CONTEXT_SLOT_NOT_REACHED,
                  "message",
                  "Minimum context slot has not been reached",
                  "data",
                  Map.of("contextSlot", slot)));
        } else {
          response.putPOJO("result", result(method, params, slot));
        }
      } catch (UnsupportedOperationException e) {
        counts.merge("method not found", 1, Integer::sum);
        response.putPOJO("error", Map.of("code", -32601, "message", "Method not found"));
      }
      byte[] body = JSON.writeValueAsBytes(response);
      Thread.sleep(LATENCY_MS);
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized boolean admit(String method) {
    long nowMs = Timeline.monotonicMs();
    recent.removeIf(call -> nowMs - call.ms() >= WINDOW_MS);
    return recent.size() < CALLS_PER_WINDOW
        && recent.stream().filter(call -> call.method().equals(method)).count()
            < METHOD_CALLS_PER_WINDOW
        && recent.add(new Call(nowMs, method));
  }

  private Object result(String method, JsonNode params, long slot) {
    long epoch = params.path(0).asLong(slot) / EPOCH_SLOTS;
    boolean known = epoch <= slot / EPOCH_SLOTS + 1;
    return switch (method) {
      case "getSlot", "getBlockHeight" -> slot;
      case "getHealth" -> "ok";
      case "getGenesisHash" -> GENESIS_HASH.toString();
      case "getVersion" -> Map.of("solana-core", "4.5.0", "feature-set", 0);
      case "getEpochSchedule" ->
          Map.of(
              "slotsPerEpoch",
              EPOCH_SLOTS,
              "leaderScheduleSlotOffset",
              EPOCH_SLOTS,
              "warmup",
              false,
              "firstNormalEpoch",
              0,
              "firstNormalSlot",
              0);
      case "getEpochInfo" ->
          Map.of(
              "absoluteSlot",
              slot,
              "blockHeight",
              slot,
              "epoch",
              slot / EPOCH_SLOTS,
              "slotIndex",
              slot % EPOCH_SLOTS,
              "slotsInEpoch",
              EPOCH_SLOTS);
      case "getRecentPerformanceSamples" ->
          List.of(
              Map.of("slot", slot, "numSlots", 60_000 / Timeline.SLOT_MS, "samplePeriodSecs", 60));
      case "getLeaderSchedule" -> known ? leaderSchedule(epoch) : JSON.nullNode();
      case "getVatActiveSetRankMap", "getRankMap" ->
          withContext(slot, known ? rankMap(epoch) : JSON.nullNode());
      case "getVoteAccounts" ->
          Map.of(
              "current",
              IntStream.range(0, Validators.STAKED).mapToObj(this::voteAccount).toList(),
              "delinquent",
              List.of());
      case "getClusterNodes" -> contacts.stream().map(SimulatedRpc::clusterNode).toList();
      case "getAgGenesisCert" ->
          Map.of(
              "block",
              Map.of("slot", 1000L * EPOCH_SLOTS, "blockId", Collections.nCopies(Hash.LENGTH, 1)),
              "signature",
              Map.of("signature", new int[BlsAggregate.UNCOMPRESSED_BYTES], "bitmap", List.of()));
      case "getAccountInfo" -> withContext(slot, account(params.path(0), slot));
      case "getMultipleAccounts" ->
          withContext(slot, params.path(0).valueStream().map(key -> account(key, slot)).toList());
      default -> throw new UnsupportedOperationException(method);
    };
  }

  private static Object withContext(long slot, Object value) {
    return Map.of("context", Map.of("slot", slot), "value", value);
  }

  private String identity(int rank) {
    return validators.identity(rank).publicKey().toString();
  }

  private Object leaderSchedule(long epoch) {
    Map<Integer, IntStream.Builder> byRank = new HashMap<>();
    for (int index = 0; index < EPOCH_SLOTS; index++) {
      byRank
          .computeIfAbsent(validators.leader(epoch * EPOCH_SLOTS + index), _ -> IntStream.builder())
          .accept(index);
    }
    Map<String, int[]> schedule = new HashMap<>();
    byRank.forEach((rank, slots) -> schedule.put(identity(rank), slots.build().toArray()));
    return schedule;
  }

  private Object rankMap(long epoch) {
    List<Object> ranks = new ArrayList<>();
    for (int rank = 0; rank < Validators.ADMITTED; rank++) {
      ranks.add(
          Map.of(
              "rank",
              rank,
              "votePubkey",
              identity(rank),
              "nodePubkey",
              identity(rank),
              "blsPubkeyCompressed",
              Validators.blsPublicKey(epoch, rank),
              "stake",
              Validators.stake(rank)));
    }
    return Map.of("epoch", epoch, "totalStake", validators.admittedStake(), "validators", ranks);
  }

  private Object voteAccount(int rank) {
    return Map.of(
        "votePubkey",
        identity(rank),
        "nodePubkey",
        identity(rank),
        "activatedStake",
        Validators.stake(rank),
        "epochVoteAccount",
        true);
  }

  private static Object clusterNode(ContactInfo contact) {
    return Map.of(
        "pubkey",
        contact.owner().toString(),
        "gossip",
        contact.socket(SocketKey.GOSSIP).orElseThrow().toString(),
        "shredVersion",
        contact.shredVersion());
  }

  private static Object account(JsonNode address, long slot) {
    if (SlotGates.ACCOUNTS.contains(address.asText())) {
      byte[] activeSinceGenesis = {1, 0, 0, 0, 0, 0, 0, 0, 0};
      return account("Feature111111111111111111111111111111111111", activeSinceGenesis);
    }
    return TransactionMix.table(Pubkey.fromBase58(address.asText()), slot)
        .map(data -> account("AddressLookupTab1e1111111111111111111111111", data))
        .orElse(JSON.nullNode());
  }

  private static Object account(String owner, byte[] data) {
    return Map.of(
        "owner",
        owner,
        "lamports",
        1,
        "executable",
        false,
        "data",
        List.of(Base64.getEncoder().encodeToString(data), "base64"));
  }

  @Override
  public void close() {
    server.stop(0);
    executor.shutdownNow();
  }
}
