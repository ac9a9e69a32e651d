package org.vexor.solana.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.vexor.solana.Epochs;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.cluster.LeaderSchedule;
import org.vexor.solana.cluster.LeaderScheduleJson;
import org.vexor.solana.cluster.SlotGates;
import org.vexor.solana.cluster.StakesJson;
import org.vexor.solana.transaction.AddressTable;
import org.vexor.solana.transaction.WellKnownPrograms;

/// The methods of a node's JSON-RPC that Vexor asks, with their types. Names and fields:
/// solana.com/docs/rpc/http. Any thread; each call blocks as [RpcClient#call] does.
public final class ClusterRpc {
  /// Signatures that one call of getSignatureStatuses takes.
  private static final int MOST_SIGNATURES = 256;

  /// The newest the node has, before the cluster agreed to it.
  private static final Map<String, String> PROCESSED = Map.of("commitment", "processed");

  private static final Map<String, String> CONFIRMED = Map.of("commitment", "confirmed");

  private static final long NS_PER_SECOND = 1_000_000_000L;
  private static final long NS_PER_MS = 1_000_000L;
  private static final int NONCE_AT = 2 * Integer.BYTES + Pubkey.LENGTH;

  private static final String TABLES = WellKnownPrograms.ADDRESS_LOOKUP_TABLE.toString();

  private final RpcClient client;

  public ClusterRpc(RpcClient client) {
    this.client = client;
  }

  /// The client that asks.
  public RpcClient client() {
    return client;
  }

  /// The slot whose block the node is at, agreed or not.
  public long slot() throws RpcException {
    return client.ask("getSlot", ClusterRpc::number, PROCESSED);
  }

  /// The processed slot, for a caller that polls. If the preferred node is below `expected`, the
  /// other URLs are queried too, and one that is far behind is demoted until it has caught up.
  ///
  /// @param expected a slot that a healthy node has reached
  /// @return the slot of the node that is preferred now, which may be below `expected`
  public long pollSlot(long expected) throws RpcException {
    return client.pollSlot(expected, "getSlot", ClusterRpc::number, PROCESSED);
  }

  /// The highest slot whose block has a commitment.
  ///
  /// @param commitment `processed`, `confirmed` or `finalized`
  public long slot(String commitment) throws RpcException {
    return client.ask("getSlot", ClusterRpc::number, Map.of("commitment", commitment));
  }

  /// How many blocks lie below the node's newest; what a blockhash's life is counted in.
  public long blockHeight() throws RpcException {
    return client.ask("getBlockHeight", ClusterRpc::number, PROCESSED);
  }

  /// How many blocks lie below the highest with a commitment.
  public long blockHeight(String commitment) throws RpcException {
    return client.ask("getBlockHeight", ClusterRpc::number, Map.of("commitment", commitment));
  }

  /// Nanoseconds that slots took of late; empty when the node does not say.
  public OptionalLong slotNs() throws RpcException {
    return client.ask(
        "getRecentPerformanceSamples",
        samples -> {
          JsonNode last = samples.path(0);
          if (!last.has("numSlots") || number(last.path("numSlots")) < 1) {
            return OptionalLong.empty();
          }
          long seconds = number(last.path("samplePeriodSecs"));
          return OptionalLong.of(seconds * NS_PER_SECOND / number(last.path("numSlots")));
        },
        1);
  }

  /// Which features have shortened slots, and since when.
  public SlotGates slotGates() throws RpcException {
    return client.ask(
        "getMultipleAccounts",
        SlotGates::parse,
        SlotGates.ACCOUNTS,
        Map.of("commitment", "confirmed", "encoding", "base64"));
  }

  /// Nanoseconds of a slot by the best source there is: what features have set, else what slots
  /// took of late; empty when the node tells neither.
  ///
  /// @param slot of which it is wanted
  /// @param epochs of the cluster
  public OptionalLong slotNs(long slot, Epochs epochs) throws RpcException {
    OptionalLong gated = OptionalLong.empty();
    try {
      gated = slotGates().slotMs(slot, epochs);
    } catch (RpcException e) {
      // Not every node tells accounts.
    }
    return gated.isPresent() ? OptionalLong.of(gated.getAsLong() * NS_PER_MS) : slotNs();
  }

  /// The cluster's genesis.
  public Hash genesisHash() throws RpcException {
    return client.ask("getGenesisHash", answer -> Hash.fromBase58(answer.asText()));
  }

  /// How slots make epochs.
  public Epochs epochs() throws RpcException {
    return client.ask(
        "getEpochSchedule",
        answer ->
            new Epochs(number(answer.path("slotsPerEpoch")), answer.path("warmup").asBoolean()));
  }

  /// Who leads in the epoch of `slot`; empty when the node does not know that epoch.
  ///
  /// @param epochs of the cluster
  public Optional<LeaderSchedule> leaderSchedule(long slot, Epochs epochs) throws RpcException {
    long epoch = epochs.epoch(slot);
    return client.find(
        "getLeaderSchedule",
        answer ->
            answer.isNull()
                ? Optional.empty()
                : Optional.of(
                    LeaderScheduleJson.parse(
                        answer, epochs.firstSlot(epoch), Math.toIntExact(epochs.slots(epoch)))),
        slot);
  }

  /// Lamports staked behind each identity in this epoch, on all its vote accounts, delinquent or
  /// not.
  public Map<Pubkey, Long> stakes() throws RpcException {
    return client.ask("getVoteAccounts", StakesJson::parse, PROCESSED);
  }

  /// Lamports staked on a vote account in this epoch; empty when the node knows no such vote
  /// account.
  public OptionalLong voteAccountStake(Pubkey voteAccount) throws RpcException {
    return client.ask(
        "getVoteAccounts",
        answer -> {
          for (String list : List.of("current", "delinquent")) {
            for (JsonNode account : answer.path(list)) {
              return OptionalLong.of(number(account.path("activatedStake")));
            }
          }
          return OptionalLong.empty();
        },
        Map.of(
            "commitment",
            "processed",
            "votePubkey",
            voteAccount.toString(),
            "keepUnstakedDelinquents",
            true));
  }

  /// Whether transactions with a blockhash can still get into blocks.
  public boolean isBlockhashValid(Hash blockhash) throws RpcException {
    return blockhashValidity(blockhash, "processed").isValid();
  }

  /// The same, and at which slot the node said so.
  ///
  /// @param commitment of the block whose view it is
  public Validity blockhashValidity(Hash blockhash, String commitment) throws RpcException {
    return client.ask(
        "isBlockhashValid",
        answer -> {
          if (!answer.path("value").isBoolean()) {
            throw new IllegalArgumentException("expected a boolean");
          }
          return new Validity(answer.path("value").asBoolean(), contextSlot(answer));
        },
        blockhash.toString(),
        Map.of("commitment", commitment));
  }

  /// Whether a nonce account still holds this nonce; the use of it puts another there.
  ///
  /// @param commitment of the block whose view it is
  public Validity nonceValidity(Pubkey account, Hash nonce, String commitment) throws RpcException {
    return client.ask(
        "getAccountInfo",
        answer ->
            new Validity(
                nonceOf(answer.path("value").path("data").path(0).asText())
                    .equals(Optional.of(nonce)),
                contextSlot(answer)),
        account.toString(),
        Map.of("commitment", commitment, "encoding", "base64"));
  }

  /// Whether transactions with a blockhash or a nonce can still land.
  ///
  /// @param slot at which it was so
  public record Validity(boolean isValid, long slot) {}

  /// Version u32, state u32 (1: in use), authority, nonce, fee u64 (solana-nonce, bincode).
  private static Optional<Hash> nonceOf(String base64) {
    byte[] data = Base64.getDecoder().decode(base64);
    return data.length < NONCE_AT + Hash.LENGTH || data[Integer.BYTES] != 1
        ? Optional.empty()
        : Optional.of(Hash.of(data, NONCE_AT));
  }

  /// The nodes that the node's gossip knows; entries without a key are left out, and so are private
  /// addresses if most nodes have a public one.
  public List<ClusterNode> clusterNodes() throws RpcException {
    return client.ask(
        "getClusterNodes",
        answer -> {
          if (!answer.isArray()) {
            throw new IllegalArgumentException("expected an array");
          }
          List<ClusterNode> nodes = new ArrayList<>();
          answer.forEach(node -> ClusterNode.read(node).ifPresent(nodes::add));
          return ClusterNode.withoutPrivateAddresses(nodes);
        });
  }

  /// A blockhash to put into transactions.
  public LatestBlockhash latestBlockhash() throws RpcException {
    return latestBlockhash("confirmed");
  }

  /// The blockhash of the highest block with a commitment.
  public LatestBlockhash latestBlockhash(String commitment) throws RpcException {
    return client.ask(
        "getLatestBlockhash",
        answer ->
            new LatestBlockhash(
                Hash.fromBase58(answer.path("value").path("blockhash").asText()),
                number(answer.path("value").path("lastValidBlockHeight")),
                contextSlot(answer)),
        Map.of("commitment", commitment));
  }

  /// Has a signed transaction tried at the node's newest block, without sending it.
  ///
  /// @return what it would fail with, as the node's JSON: `err`, `logs`; empty when it would not
  public Optional<JsonNode> trial(byte[] transaction) throws RpcException {
    return client.ask(
        "simulateTransaction",
        answer -> Optional.of(answer.path("value")).filter(value -> value.hasNonNull("err")),
        Base64.getEncoder().encodeToString(transaction),
        Map.of("encoding", "base64", "commitment", "processed"));
  }

  /// Hands over a signed transaction, without having it tried first.
  public Signature sendTransaction(byte[] transaction) throws RpcException {
    return client.ask(
        "sendTransaction",
        answer -> Signature.fromBase58(answer.asText()),
        Base64.getEncoder().encodeToString(transaction),
        Map.of("encoding", "base64", "skipPreflight", true));
  }

  /// What became of transactions, in their order; empty for those the node has not seen. In as many
  /// calls as it takes.
  public List<Optional<SignatureStatus>> signatureStatuses(List<Signature> signatures)
      throws RpcException {
    List<Optional<SignatureStatus>> statuses = new ArrayList<>();
    signatureStatuses(signatures, (_, status) -> statuses.add(status));
    return List.copyOf(statuses);
  }

  /// The same, for who can use the answers of the calls before one that fails.
  ///
  /// @param told of each transaction, in their order, after each call
  public void signatureStatuses(
      List<Signature> signatures, BiConsumer<Signature, Optional<SignatureStatus>> told)
      throws RpcException {
    for (int from = 0; from < signatures.size(); from += MOST_SIGNATURES) {
      List<Signature> asked =
          signatures.subList(from, Math.min(signatures.size(), from + MOST_SIGNATURES));
      List<Optional<SignatureStatus>> statuses = signatureStatuses(asked, false).each();
      for (int i = 0; i < asked.size(); i++) {
        told.accept(asked.get(i), statuses.get(i));
      }
    }
  }

  /// What a node says of several transactions.
  ///
  /// @param slot that it had got to
  /// @param each in the order of the question; empty for those it does not know
  public record Statuses(long slot, List<Optional<SignatureStatus>> each) {}

  /// What became of at most 256 transactions, by one call.
  ///
  /// @param history whether those count that are older than the node's cache of some minutes: a
  ///   node without a history refuses that by the code -32011
  public Statuses signatureStatuses(List<Signature> signatures, boolean history)
      throws RpcException {
    List<String> names = signatures.stream().map(Signature::toString).toList();
    return client.ask(
        "getSignatureStatuses",
        answer -> {
          List<Optional<SignatureStatus>> each = new ArrayList<>();
          answer.path("value").forEach(status -> each.add(SignatureStatus.parse(status)));
          if (each.size() != signatures.size()) {
            throw new IllegalArgumentException("the number of results differs from the request");
          }
          return new Statuses(contextSlot(answer), List.copyOf(each));
        },
        history
            ? new Object[] {names, Map.of("searchTransactionHistory", true)}
            : new Object[] {names});
  }

  /// Address tables as they are on chain.
  ///
  /// @param keys at most 100
  /// @return those that there are
  public List<AddressTable> addressTables(List<Pubkey> keys) throws RpcException {
    return addressTablesAt(keys, 0).tables();
  }

  /// Address lookup tables as of a slot.
  ///
  /// @param slot the response's context slot; it says nothing about tables created or extended
  ///   later
  /// @param tables those that existed then
  public record Tables(long slot, List<AddressTable> tables) {}

  /// Fetches address lookup tables from a node that has reached a slot.
  ///
  /// @param keys at most 100
  /// @param minContextSlot 0 to accept a response of any age
  /// @throws RpcException with [RpcException#MIN_CONTEXT_SLOT_NOT_REACHED] if every node is behind
  public Tables addressTablesAt(List<Pubkey> keys, long minContextSlot) throws RpcException {
    Map<String, Object> options = new TreeMap<>(PROCESSED);
    options.put("encoding", "base64");
    if (minContextSlot > 0) {
      options.put("minContextSlot", minContextSlot);
    }
    return client.askAtSlot(
        minContextSlot,
        "getMultipleAccounts",
        answer -> {
          List<AddressTable> tables = new ArrayList<>();
          for (int i = 0; i < keys.size(); i++) {
            JsonNode account = answer.path("value").path(i);
            if (account.path("owner").asText().equals(TABLES)) {
              byte[] data = Base64.getDecoder().decode(account.path("data").path(0).asText());
              AddressTable.ofAccount(keys.get(i), data).ifPresent(tables::add);
            }
          }
          return new Tables(contextSlot(answer), List.copyOf(tables));
        },
        keys.stream().map(Pubkey::toString).toList(),
        options);
  }

  /// Lamports of an account.
  public long balance(Pubkey account) throws RpcException {
    return client.ask(
        "getBalance", answer -> number(answer.path("value")), account.toString(), CONFIRMED);
  }

  private static long contextSlot(JsonNode answer) {
    return answer.path("context").path("slot").asLong();
  }

  /// Some providers write numbers as texts.
  private static long number(JsonNode node) {
    if (node.isTextual()) {
      return Long.parseLong(node.textValue());
    }
    if (!node.isIntegralNumber()) {
      throw new IllegalArgumentException("expected a number");
    }
    return node.longValue();
  }
}
