package org.vexor.node.cli.localnet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.localnet.Localnet;
import org.vexor.localnet.chain.ChainView;
import org.vexor.localnet.chain.RecentBlocks;
import org.vexor.packet.Endpoint;
import org.vexor.serve.rpc.Commitment;
import org.vexor.serve.rpc.RpcNode;
import org.vexor.serve.rpc.RpcSource;
import org.vexor.serve.rpc.SubmitResult;
import org.vexor.serve.rpc.TransactionStatus;
import org.vexor.solana.Epochs;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.LatestBlockhash;
import org.vexor.solana.rpc.RankMapRpc;
import org.vexor.solana.rpc.RpcException;

/// Serves JSON-RPC from the state of the first node of a localnet, which is a cluster that runs in
/// this process. Slot 0 is the genesis block, so a latest slot of 0 means that no block has been
/// produced yet.
public final class LocalnetRpc implements RpcSource {
  private final Localnet localnet;
  private final ChainView chainView;

  /// The account methods, such as `getBalance`; empty if the localnet keeps no account state.
  private final Optional<AccountMethods> accountMethods;

  public LocalnetRpc(Localnet localnet) {
    this.localnet = localnet;
    chainView = localnet.view();
    accountMethods =
        localnet.banks().map(banks -> new AccountMethods(localnet, banks, this::highestSlot));
  }

  @Override
  public OptionalLong slot(Commitment commitment) {
    return OptionalLong.of(highestSlot(commitment));
  }

  private long highestSlot(Commitment commitment) {
    return switch (commitment) {
      case PROCESSED -> chainView.blocks().latest().slot();
      case CONFIRMED -> chainView.confirmedSlot();
      case FINALIZED -> chainView.rootedSlot();
    };
  }

  @Override
  public OptionalLong blockHeight(Commitment commitment) {
    return OptionalLong.of(chainView.blocks().at(highestSlot(commitment)).height());
  }

  @Override
  public Optional<LatestBlockhash> latestBlockhash(Commitment commitment) {
    RecentBlocks.Block block = chainView.blocks().at(highestSlot(commitment));
    return Optional.of(
        new LatestBlockhash(
            block.blockhash(),
            block.height() + RecentBlocks.BLOCKHASH_LIFE,
            chainView.blocks().latest().slot()));
  }

  @Override
  public Optional<Boolean> isBlockhashValid(Hash blockhash) {
    return Optional.of(chainView.blocks().withBlockhash(blockhash).isPresent());
  }

  @Override
  public SubmitResult submit(Signature signature, byte[] transaction) {
    return localnet.submit(signature, transaction)
        ? new SubmitResult.Accepted()
        : new SubmitResult.Refused(
            "too many transactions are pending, or the localnet has stopped");
  }

  @Override
  public Optional<TransactionStatus> cachedStatus(Signature signature) {
    OptionalLong slot = chainView.slotOf(signature);
    if (slot.isEmpty()) {
      return Optional.empty();
    }
    long blockSlot = slot.getAsLong();
    Commitment highestCommitment = Commitment.PROCESSED;
    for (Commitment commitment : Commitment.values()) {
      if (blockSlot <= highestSlot(commitment)) {
        highestCommitment = commitment;
      }
    }
    long confirmations =
        chainView.blocks().latest().height() - chainView.blocks().at(blockSlot).height();
    Optional<String> error =
        localnet.banks().flatMap(banks -> banks.at(blockSlot).error(signature));
    return Optional.of(new TransactionStatus(blockSlot, highestCommitment, confirmations, error));
  }

  /// Executes an RPC method that has no dedicated method in [RpcSource]. Returns empty if the
  /// localnet does not support it.
  @Override
  public Optional<JsonNode> call(String method, JsonNode params) throws RpcException {
    switch (method) {
      case "getVoteAccounts" -> {
        return Optional.of(VoteAccountsJson.of(localnet.cluster(), chainView, params.path(0)));
      }
      case "getRecentPerformanceSamples" -> {
        return Optional.of(performanceSamples());
      }
      default -> {}
    }
    // The rank map (the ordered validator set) exists only with Alpenglow consensus.
    if (localnet.ranks().isPresent()) {
      switch (method) {
        case RankMapRpc.METHOD, RankMapRpc.LEGACY_METHOD -> {
          long contextSlot = highestSlot(Commitment.FINALIZED);
          return Optional.of(
              AlpenglowMethods.rankMap(localnet.ranks().get(), params.path(0), contextSlot));
        }
        case "getAgGenesisCert" -> {
          return Optional.of(AlpenglowMethods.genesisCertificate(localnet.cluster().genesis()));
        }
        default -> {}
      }
    } else if (method.equals("getAgGenesisCert")) {
      // A cluster with Tower consensus has no Alpenglow genesis certificate.
      return Optional.of(JsonNodeFactory.instance.nullNode());
    }
    return accountMethods.isPresent()
        ? accountMethods.get().call(method, params)
        : Optional.empty();
  }

  /// Returns the result of `getRecentPerformanceSamples`: one sample that covers the whole run. The
  /// result is empty until the localnet has run for a second and has produced a block.
  private JsonNode performanceSamples() {
    ArrayNode samples = JsonNodeFactory.instance.arrayNode();
    long seconds = TimeUnit.NANOSECONDS.toSeconds(localnet.runningNs());
    long latestSlot = chainView.blocks().latest().slot();
    if (seconds > 0 && latestSlot > 0) {
      samples
          .addObject()
          .put("slot", latestSlot)
          .put("numSlots", latestSlot)
          .put("samplePeriodSecs", seconds);
    }
    return samples;
  }

  @Override
  public List<Pubkey> leaders(long firstSlot, int count) {
    List<Pubkey> leaders = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Optional<Pubkey> leader = localnet.cluster().schedule().leader(firstSlot + i);
      if (leader.isEmpty()) {
        break;
      }
      leaders.add(leader.get());
    }
    return leaders;
  }

  /// Returns the result of `getClusterNodes`. Each node's RPC address and software version are left
  /// empty.
  @Override
  public List<RpcNode> nodes() {
    return localnet.cluster().members().stream()
        .map(
            member ->
                new RpcNode(
                    member.identity().publicKey(),
                    socketAddress(member.number(), SocketKey.GOSSIP),
                    socketAddress(member.number(), SocketKey.TVU),
                    socketAddress(member.number(), SocketKey.TPU_QUIC),
                    socketAddress(member.number(), SocketKey.TPU_VOTE),
                    Optional.empty(),
                    Optional.empty(),
                    localnet.cluster().shredVersion()))
        .toList();
  }

  private Optional<InetSocketAddress> socketAddress(int nodeIndex, SocketKey key) {
    return localnet.socket(nodeIndex, key).map(Endpoint::toSocketAddress);
  }

  @Override
  public Optional<String> unhealthyReason() {
    return chainView.blocks().latest().slot() == 0
        ? Optional.of("no block has been produced yet")
        : Optional.empty();
  }

  @Override
  public Pubkey identity() {
    return localnet.cluster().members().getFirst().identity().publicKey();
  }

  @Override
  public Optional<Hash> genesisHash() {
    return Optional.of(localnet.cluster().genesis());
  }

  @Override
  public Epochs epochs() {
    return Epochs.PUBLIC_CLUSTERS;
  }
}
