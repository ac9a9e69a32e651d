package org.vexor.node.localnet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.localnet.Cluster;
import org.vexor.localnet.Localnet;
import org.vexor.packet.Endpoint;
import org.vexor.serve.rpc.Commitment;
import org.vexor.serve.rpc.NodeJson;
import org.vexor.serve.rpc.RpcNode;
import org.vexor.serve.rpc.RpcOutcome;
import org.vexor.serve.rpc.RpcParams;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;

/// A localnet's JSON-RPC methods for epochs, leaders and nodes. Thread-safe.
record ClusterMethods(Localnet localnet) {
  private static final Epochs EPOCHS = Epochs.PUBLIC_CLUSTERS;
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  // The limits and the error code are Agave's.
  private static final int MAX_LEADERS = 5_000;
  private static final int MAX_SAMPLES = 720;
  private static final int IDENTITY_NOT_IN_SCHEDULE = -32022;

  static JsonNode epochSchedule() {
    return JSON.objectNode()
        .put("slotsPerEpoch", EPOCHS.slotsPerEpoch())
        .put("leaderScheduleSlotOffset", EPOCHS.slotsPerEpoch())
        .put("warmup", EPOCHS.warmUp())
        .put("firstNormalEpoch", EPOCHS.firstNormalEpoch())
        .put("firstNormalSlot", EPOCHS.firstNormalSlot());
  }

  JsonNode epochInfo(RpcParams params) throws RpcParams.Invalid {
    RpcContext context = RpcContext.of(localnet.view(), params, 0);
    long epoch = EPOCHS.epoch(context.slot());
    return JSON.objectNode()
        .put("absoluteSlot", context.slot())
        .put("blockHeight", context.block().height())
        .put("epoch", epoch)
        .put("slotIndex", EPOCHS.slotIndex(context.slot()))
        .put("slotsInEpoch", EPOCHS.slots(epoch))
        .put("transactionCount", localnet.view().transactionCount(context.slot()));
  }

  JsonNode slotLeader(RpcParams params) throws RpcParams.Invalid {
    return JSON.textNode(leader(RpcContext.of(localnet.view(), params, 0).slot()).toString());
  }

  JsonNode slotLeaders(RpcParams params) throws RpcParams.Invalid {
    params.requireCount(2, 2);
    long firstSlot = RpcParams.unsigned(params.at(0), "the start slot");
    long limit = RpcParams.unsigned(params.at(1), "the limit");
    if (limit > MAX_LEADERS) {
      throw new RpcParams.Invalid("Invalid limit; max " + MAX_LEADERS);
    }
    ArrayNode leaders = JSON.arrayNode();
    for (int i = 0; i < limit; i++) {
      leaders.add(leader(firstSlot + i).toString());
    }
    return leaders;
  }

  private Pubkey leader(long slot) throws RpcParams.Invalid {
    return localnet
        .cluster()
        .schedule()
        .leader(slot)
        .orElseThrow(
            () ->
                new RpcParams.Invalid(
                    "Invalid slot range: leader schedule for epoch %d is unavailable"
                        .formatted(EPOCHS.epoch(slot))));
  }

  /// Returns the slot indexes of each leader in the epoch of the requested slot; JSON null if that
  /// schedule is unknown. A request may omit the slot, and pass the options first.
  JsonNode leaderSchedule(RpcParams params) throws RpcParams.Invalid {
    params.requireCount(0, 2);
    int optionsIndex = params.at(0).isObject() ? 0 : 1;
    JsonNode options = params.options(optionsIndex);
    Optional<Pubkey> identity = Base58Params.optionalPubkey(options.path("identity"));
    boolean isByVoteAccount =
        options.hasNonNull("keyByVoteAccount") && RpcParams.flag(options, "keyByVoteAccount");
    long slot =
        RpcContext.at(localnet.view(), params.commitment(optionsIndex, Commitment.FINALIZED))
            .slot();
    if (optionsIndex == 1) {
      slot = RpcParams.optionalUnsigned(params.at(0), "the slot").orElse(slot);
    }
    if (localnet.cluster().schedule().leader(slot).isEmpty()) {
      return JSON.nullNode();
    }
    Map<Pubkey, String> keys = new HashMap<>();
    for (Cluster.Member member : localnet.cluster().members()) {
      Pubkey key = member.identity().publicKey();
      if (identity.orElse(key).equals(key)) {
        keys.put(key, (isByVoteAccount ? member.voteAccount() : key).toString());
      }
    }
    long epoch = EPOCHS.epoch(slot);
    ObjectNode schedule = JSON.objectNode();
    for (int i = 0; i < EPOCHS.slots(epoch); i++) {
      String key = keys.get(leader(EPOCHS.firstSlot(epoch) + i));
      if (key != null) {
        schedule.withArrayProperty(key).add(i);
      }
    }
    if (identity.isPresent() && schedule.isEmpty()) {
      throw new RpcParams.Invalid(
          RpcOutcome.error(
              IDENTITY_NOT_IN_SCHEDULE,
              "Node " + identity.get() + " was not in the leader schedule for specified epoch"));
    }
    return schedule;
  }

  /// Returns one sample that covers the whole run; none until the localnet has run for a second and
  /// has produced a block.
  JsonNode performanceSamples(RpcParams params) throws RpcParams.Invalid {
    params.requireCount(0, 1);
    long limit = RpcParams.optionalUnsigned(params.at(0), "the limit").orElse(MAX_SAMPLES);
    if (limit > MAX_SAMPLES) {
      throw new RpcParams.Invalid("Invalid limit; max " + MAX_SAMPLES);
    }
    ArrayNode samples = JSON.arrayNode();
    long seconds = TimeUnit.NANOSECONDS.toSeconds(localnet.runningNs());
    long latestSlot = localnet.view().blocks().latest().slot();
    if (limit > 0 && seconds > 0 && latestSlot > 0) {
      samples
          .addObject()
          .put("slot", latestSlot)
          .put("numSlots", latestSlot)
          .put("numTransactions", localnet.view().transactionCount(latestSlot))
          .putNull("numNonVoteTransactions")
          .put("samplePeriodSecs", seconds);
    }
    return samples;
  }

  /// Returns the result of `getClusterNodes`, without RPC addresses and software versions.
  JsonNode nodes() {
    return NodeJson.of(
        localnet.cluster().members().stream()
            .map(
                member ->
                    new RpcNode(
                        member.identity().publicKey(),
                        address(member, SocketKey.GOSSIP),
                        address(member, SocketKey.TVU),
                        address(member, SocketKey.TPU_QUIC),
                        address(member, SocketKey.TPU_VOTE),
                        Optional.empty(),
                        Optional.empty(),
                        localnet.cluster().shredVersion()))
            .toList());
  }

  private Optional<InetSocketAddress> address(Cluster.Member member, SocketKey key) {
    return localnet.socket(member.number(), key).map(Endpoint::toSocketAddress);
  }
}
