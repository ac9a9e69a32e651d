package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.vexor.solana.Epochs;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.LatestBlockhash;
import org.vexor.solana.rpc.RpcResponse;

/// Implements the JSON-RPC methods other than subscriptions. Thread-safe.
final class RpcMethods implements RpcDispatcher.Methods {
  /// The maximum number of signatures in a `getSignatureStatuses` call, as in Agave
  /// (rpc-client-api/src/request.rs).
  static final int MAX_SIGNATURES = 256;

  /// The maximum number of slots in a `getSlotLeaders` call, also as in Agave.
  private static final int MAX_LEADERS = 5_000;

  /// The commitment of a request that specifies none (solana.com/docs/rpc).
  private static final Commitment DEFAULT_COMMITMENT = Commitment.FINALIZED;

  private final RpcSource source;
  private final SendTransactionMethod sendTransaction;
  private final String version;

  RpcMethods(RpcSource source, String version) {
    this.source = source;
    this.version = version;
    sendTransaction = new SendTransactionMethod(source);
  }

  @Override
  public RpcOutcome call(String method, RpcParams params) throws RpcParams.Invalid, IOException {
    return switch (method) {
      case "sendTransaction" -> sendTransaction.send(params);
      case "getSignatureStatuses" -> signatureStatuses(params);
      case "getLatestBlockhash" -> latestBlockhash(params);
      case "isBlockhashValid" -> isBlockhashValid(params);
      case "getSlot" -> numberOrError("the slot", source.slot(commitment(params, 0)));
      case "getBlockHeight" ->
          numberOrError("the block height", source.blockHeight(commitment(params, 0)));
      case "getSlotLeader" -> slotLeader(params);
      case "getSlotLeaders" -> slotLeaders(params);
      case "getLeaderSchedule" -> leaderSchedule(params);
      case "getClusterNodes" -> clusterNodes();
      case "getEpochInfo" -> epochInfo(params);
      case "getEpochSchedule" -> epochSchedule();
      case "getGenesisHash" ->
          source
              .genesisHash()
              .map(hash -> RpcOutcome.of(hash.toString()))
              .orElseGet(() -> RpcOutcome.notKnownYet("the genesis hash"));
      case "getIdentity" ->
          new RpcOutcome.Result(newObject().put("identity", source.identity().toString()));
      case "getVersion" -> new RpcOutcome.Result(version(params));
      case "getHealth" ->
          source
              .unhealthyReason()
              .map(
                  reason ->
                      RpcOutcome.error(RpcOutcome.NODE_UNHEALTHY, "Node is unhealthy: " + reason))
              .orElseGet(() -> RpcOutcome.of("ok"));
      default -> forwardOrRefuse(method, params);
    };
  }

  /// Forwards a call to the source, or returns "method not found" if the source cannot serve it.
  private RpcOutcome forwardOrRefuse(String method, RpcParams params) throws IOException {
    if (method.endsWith("Subscribe") || method.endsWith("Unsubscribe")) {
      return RpcOutcome.error(
          RpcOutcome.METHOD_NOT_FOUND,
          "Method not found: subscriptions require a WebSocket connection");
    }
    Optional<RpcOutcome> response = forward(method, params);
    if (response.isPresent()) {
      return response.get();
    }
    return switch (method) {
      case "simulateTransaction", "getBalance", "getAccountInfo", "getTokenAccountBalance" ->
          RpcOutcome.error(
              RpcOutcome.METHOD_NOT_FOUND,
              method + ": this node has no account state; use a full RPC node");
      default -> RpcOutcome.error(RpcOutcome.METHOD_NOT_FOUND, "Method not found");
    };
  }

  private Optional<RpcOutcome> forward(String method, RpcParams params) throws IOException {
    return source
        .forward(method, params.list(), params.id())
        .map(
            response ->
                switch (response) {
                  case RpcResponse.Result(JsonNode value) -> new RpcOutcome.Result(value);
                  case RpcResponse.Streamed(InputStream body) -> new RpcOutcome.Streamed(body);
                });
  }

  /// Returns the commitment in the options object at `index`. Throws if the options have a
  /// `minContextSlot` that the source has not reached at that commitment.
  private Commitment commitment(RpcParams params, int index) throws RpcParams.Invalid, IOException {
    Commitment commitment = params.commitment(index, DEFAULT_COMMITMENT);
    params.checkMinContextSlot(index, commitment, source);
    return commitment;
  }

  private RpcOutcome signatureStatuses(RpcParams params) throws RpcParams.Invalid, IOException {
    if (!params.at(0).isArray() || params.at(0).size() > MAX_SIGNATURES) {
      throw new RpcParams.Invalid(
          "Invalid params: need an array of at most " + MAX_SIGNATURES + " signatures");
    }
    params.checkMinContextSlot(1, Commitment.PROCESSED, source);
    List<Signature> signatures = new ArrayList<>();
    for (var text : params.at(0)) {
      signatures.add(signature(text.asText()));
    }
    boolean searchesHistory = params.options(1).path("searchTransactionHistory").asBoolean();
    ArrayNode statuses = JsonNodeFactory.instance.arrayNode();
    RpcSource.Statuses reported = source.statuses(signatures, searchesHistory);
    for (Optional<TransactionStatus> transactionStatus : reported.statuses()) {
      transactionStatus.ifPresentOrElse(found -> statuses.add(status(found)), statuses::addNull);
    }
    return withContext(reported.slot(), statuses);
  }

  /// Parses a base58 signature from the parameters of a call.
  static Signature signature(String text) throws RpcParams.Invalid {
    try {
      return Signature.fromBase58(text);
    } catch (IllegalArgumentException e) {
      throw new RpcParams.Invalid("Invalid param: " + e.getMessage());
    }
  }

  private static ObjectNode status(TransactionStatus transactionStatus) {
    ObjectNode status = newObject().put("slot", transactionStatus.slot());
    if (transactionStatus.commitment() == Commitment.FINALIZED) {
      status.putNull("confirmations");
    } else {
      status.put("confirmations", transactionStatus.confirmations());
    }
    ErrorJson.put(status, transactionStatus.error());
    ObjectNode resultJson = status.putObject("status");
    if (transactionStatus.error().isPresent()) {
      resultJson.set("Err", status.get("err"));
    } else {
      resultJson.putNull("Ok");
    }
    return status.put("confirmationStatus", transactionStatus.commitment().text());
  }

  private RpcOutcome latestBlockhash(RpcParams params) throws RpcParams.Invalid, IOException {
    Optional<LatestBlockhash> latest = source.latestBlockhash(commitment(params, 0));
    if (latest.isEmpty()) {
      return RpcOutcome.notKnownYet("a blockhash");
    }
    return withContext(
        latest.get().slot(),
        newObject()
            .put("blockhash", latest.get().blockhash().toString())
            .put("lastValidBlockHeight", latest.get().lastValidBlockHeight()));
  }

  private RpcOutcome isBlockhashValid(RpcParams params) throws RpcParams.Invalid, IOException {
    Hash blockhash;
    try {
      blockhash = Hash.fromBase58(params.text(0, "blockhash"));
    } catch (IllegalArgumentException e) {
      throw new RpcParams.Invalid("Invalid param: " + e.getMessage());
    }
    Optional<RpcOutcome> upstreamResponse = forward("isBlockhashValid", params);
    if (upstreamResponse.isPresent()) {
      // Prefer the upstream response, which has the context slot for which the result is valid.
      return upstreamResponse.get();
    }
    params.checkMinContextSlot(1, Commitment.PROCESSED, source);
    Optional<Boolean> valid = source.isBlockhashValid(blockhash);
    return valid.isEmpty()
        ? RpcOutcome.notKnownYet("whether this blockhash is valid")
        : withContext(JsonNodeFactory.instance.booleanNode(valid.get()));
  }

  private RpcOutcome slotLeader(RpcParams params) throws RpcParams.Invalid, IOException {
    OptionalLong slot = source.slot(commitment(params, 0));
    if (slot.isEmpty()) {
      return RpcOutcome.notKnownYet("the slot");
    }
    var leaders = source.leaders(slot.getAsLong(), 1);
    return leaders.isEmpty()
        ? RpcOutcome.notKnownYet("the leader of slot " + slot.getAsLong())
        : RpcOutcome.of(leaders.getFirst().toString());
  }

  private RpcOutcome slotLeaders(RpcParams params) throws RpcParams.Invalid, IOException {
    OptionalLong firstSlot = params.number(0);
    OptionalLong count = params.number(1);
    if (firstSlot.isEmpty()
        || firstSlot.getAsLong() < 0
        || count.isEmpty()
        || count.getAsLong() < 1
        || count.getAsLong() > MAX_LEADERS) {
      throw new RpcParams.Invalid(
          "Invalid params: need a start slot and a limit of 1 to " + MAX_LEADERS);
    }
    List<Pubkey> scheduled = source.leaders(firstSlot.getAsLong(), (int) count.getAsLong());
    if (scheduled.size() < count.getAsLong()) {
      throw new RpcParams.Invalid(
          "Invalid slot range: leader schedule for epoch "
              + source.epochs().epoch(firstSlot.getAsLong() + scheduled.size())
              + " is unavailable");
    }
    ArrayNode leaders = JsonNodeFactory.instance.arrayNode();
    scheduled.forEach(leader -> leaders.add(leader.toString()));
    return new RpcOutcome.Result(leaders);
  }

  /// Implements `getLeaderSchedule`. The result has the slot indexes of each leader in the epoch of
  /// the requested slot, or is JSON `null` if that schedule is unknown. A request may omit the
  /// slot, which selects the current epoch, and pass the options first.
  private RpcOutcome leaderSchedule(RpcParams params) throws RpcParams.Invalid, IOException {
    JsonNode options = params.options(params.at(0).isObject() ? 0 : 1);
    // Keying by vote account needs account state, which only a full RPC node has.
    if (options.path("keyByVoteAccount").asBoolean()) {
      return forwardOrRefuse("getLeaderSchedule", params);
    }
    Optional<Pubkey> identityFilter = Optional.empty();
    if (options.hasNonNull("identity")) {
      identityFilter = Optional.of(pubkey(options.path("identity").asText()));
    }
    OptionalLong slot =
        params.number(0).isPresent() ? params.number(0) : source.slot(Commitment.PROCESSED);
    Epochs epochs = source.epochs();
    long epoch = epochs.epoch(Math.max(0, slot.orElse(0)));
    List<Pubkey> leaders =
        source.leaders(epochs.firstSlot(epoch), Math.toIntExact(epochs.slots(epoch)));
    if (leaders.isEmpty()) {
      return new RpcOutcome.Result(NullNode.instance);
    }
    Map<Pubkey, ArrayNode> indexes = new LinkedHashMap<>();
    for (int i = 0; i < leaders.size(); i++) {
      if (identityFilter.isEmpty() || identityFilter.get().equals(leaders.get(i))) {
        indexes
            .computeIfAbsent(leaders.get(i), leader -> JsonNodeFactory.instance.arrayNode())
            .add(i);
      }
    }
    ObjectNode schedule = newObject();
    indexes.forEach((leader, slots) -> schedule.set(leader.toString(), slots));
    return new RpcOutcome.Result(schedule);
  }

  private static Pubkey pubkey(String text) throws RpcParams.Invalid {
    try {
      return Pubkey.fromBase58(text);
    } catch (IllegalArgumentException e) {
      throw new RpcParams.Invalid("Invalid param: " + e.getMessage());
    }
  }

  private RpcOutcome clusterNodes() throws IOException {
    ArrayNode nodes = JsonNodeFactory.instance.arrayNode();
    source.nodes().forEach(node -> nodes.add(NodeJson.of(node)));
    return new RpcOutcome.Result(nodes);
  }

  private RpcOutcome epochInfo(RpcParams params) throws RpcParams.Invalid, IOException {
    Commitment commitment = commitment(params, 0);
    OptionalLong slot = source.slot(commitment);
    OptionalLong height = source.blockHeight(commitment);
    if (slot.isEmpty() || height.isEmpty()) {
      return RpcOutcome.notKnownYet("the slot");
    }
    Epochs epochs = source.epochs();
    long epoch = epochs.epoch(slot.getAsLong());
    return new RpcOutcome.Result(
        newObject()
            .put("absoluteSlot", slot.getAsLong())
            .put("blockHeight", height.getAsLong())
            .put("epoch", epoch)
            .put("slotIndex", epochs.slotIndex(slot.getAsLong()))
            .put("slotsInEpoch", epochs.slots(epoch))
            .putNull("transactionCount"));
  }

  private RpcOutcome epochSchedule() throws IOException {
    Epochs epochs = source.epochs();
    return new RpcOutcome.Result(
        newObject()
            .put("slotsPerEpoch", epochs.slotsPerEpoch())
            .put("leaderScheduleSlotOffset", epochs.slotsPerEpoch())
            .put("warmup", epochs.warmUp())
            .put("firstNormalEpoch", epochs.firstNormalEpoch())
            .put("firstNormalSlot", epochs.firstNormalSlot()));
  }

  /// Implements `getVersion`. It returns the upstream node's version if available, because client
  /// SDKs use the version to decide which features they may use. Otherwise it returns this
  /// program's version.
  private JsonNode version(RpcParams params) {
    ObjectNode localVersion = newObject().put("solana-core", version).put("feature-set", 0);
    try {
      return source
          .call("getVersion", params.list())
          .filter(response -> response.has("solana-core"))
          .orElse(localVersion);
    } catch (IOException e) {
      return localVersion;
    }
  }

  /// Whether `getHealth` would succeed.
  boolean isHealthy() {
    return source.unhealthyReason().isEmpty();
  }

  private static RpcOutcome numberOrError(String description, OptionalLong value) {
    return value.isPresent()
        ? RpcOutcome.of(value.getAsLong())
        : RpcOutcome.notKnownYet(description);
  }

  private RpcOutcome withContext(JsonNode value) throws IOException {
    return withContext(source.slot(Commitment.PROCESSED).orElse(0), value);
  }

  private RpcOutcome withContext(long slot, JsonNode value) {
    ObjectNode result = newObject();
    result.putObject("context").put("slot", slot).put("apiVersion", version);
    result.set("value", value);
    return new RpcOutcome.Result(result);
  }

  private static ObjectNode newObject() {
    return JsonNodeFactory.instance.objectNode();
  }
}
