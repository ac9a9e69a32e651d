package org.vexor.node.localnet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import org.vexor.base.BoundedMaps;
import org.vexor.localnet.Localnet;
import org.vexor.localnet.chain.ChainView;
import org.vexor.localnet.chain.RecentBlocks;
import org.vexor.serve.rpc.Commitment;
import org.vexor.serve.rpc.RpcMethods;
import org.vexor.serve.rpc.RpcOutcome;
import org.vexor.serve.rpc.RpcParams;
import org.vexor.serve.rpc.SendTransactionMethod;
import org.vexor.serve.rpc.SubmitResult;
import org.vexor.serve.rpc.TransactionDecoder;
import org.vexor.solana.rpc.RankMapRpc;

/// Serves JSON-RPC from the state of the first node of a localnet, which is a cluster that runs in
/// this process. Slot 0 is the genesis block, so a latest slot of 0 means that no block has been
/// produced yet. Thread-safe.
public final class LocalnetRpc implements RpcMethods {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final Localnet localnet;
  private final ChainView chain;
  private final ClusterMethods cluster;
  private final TransactionMethods transactions;
  private final AccountMethods accounts;
  private final SendTransactionMethod sendTransaction;

  /// The Unix time at which each recent block arrived.
  private final Map<Long, Long> blockTimes =
      Collections.synchronizedMap(BoundedMaps.fifo(RecentBlocks.BLOCKHASH_LIFE));

  public LocalnetRpc(Localnet localnet) {
    this.localnet = localnet;
    chain = localnet.view();
    chain.onBlock(block -> blockTimes.put(block.slot(), Instant.now().getEpochSecond()));
    cluster = new ClusterMethods(localnet);
    transactions = new TransactionMethods(localnet);
    accounts = new AccountMethods(localnet);
    sendTransaction =
        new SendTransactionMethod(
            (method, params) -> result(method, new RpcParams(params, NullNode.instance)),
            (signature, transaction, _, _) ->
                localnet.submit(signature, transaction)
                    ? new SubmitResult.Accepted()
                    : new SubmitResult.Refused(
                        "too many transactions are pending, or the localnet has stopped"));
  }

  @Override
  public RpcOutcome call(String method, RpcParams params) throws RpcParams.Invalid, IOException {
    if (!method.equals("sendTransaction")) {
      return new RpcOutcome.Result(result(method, params));
    }
    // As in Agave, a failed lookup rejects the call even if preflight is skipped.
    var _ =
        transactions.loadAddresses(
            TransactionDecoder.decode(params), RpcContext.at(chain, Commitment.PROCESSED));
    return sendTransaction.prepare(params).run();
  }

  @Override
  public boolean buildsLargeResponse(String method) {
    return method.equals("getLeaderSchedule");
  }

  private JsonNode result(String method, RpcParams params) throws RpcParams.Invalid {
    return switch (method) {
      case "getSlot" -> JSON.numberNode(RpcContext.of(chain, params, 0).slot());
      case "getBlockHeight" -> JSON.numberNode(RpcContext.of(chain, params, 0).block().height());
      case "getLatestBlockhash" -> {
        RpcContext context = RpcContext.of(chain, params, 0);
        yield context.wrap(context.latestBlockhash());
      }
      case "isBlockhashValid" -> {
        RpcContext context = RpcContext.of(chain, params, 1);
        yield context.wrap(
            JSON.booleanNode(context.isBlockhashValid(Base58Params.hash(params.at(0)))));
      }
      case "getBlockTime" -> {
        params.requireCount(1, 1);
        yield JSON.numberNode(
            blockTimes.get(RpcParams.optionalUnsigned(params.at(0), "slot").orElse(-1)));
      }
      case "getEpochInfo" -> cluster.epochInfo(params);
      case "getSlotLeader" -> cluster.slotLeader(params);
      case "getSlotLeaders" -> cluster.slotLeaders(params);
      case "getLeaderSchedule" -> cluster.leaderSchedule(params);
      case "getRecentPerformanceSamples" -> cluster.performanceSamples(params);
      case "getVoteAccounts" -> VoteAccountsJson.of(localnet.cluster(), chain, params);
      case RankMapRpc.METHOD, RankMapRpc.LEGACY_METHOD ->
          AlpenglowMethods.rankMap(
              localnet.ranks().orElseThrow(LocalnetRpc::methodNotFound), chain, params);
      case "getSignatureStatuses" -> transactions.signatureStatuses(params);
      case "simulateTransaction" -> transactions.simulate(params);
      case "getFeeForMessage" -> transactions.feeForMessage(params);
      case "getBalance" -> accounts.balance(params);
      case "getAccountInfo" -> accounts.accountInfo(params);
      case "getMultipleAccounts" -> accounts.multipleAccounts(params);
      case "getMinimumBalanceForRentExemption" -> AccountMethods.minimumBalance(params);
      case "requestAirdrop" -> accounts.requestAirdrop(params);
      default -> {
        JsonNode result = resultWithoutParams(method);
        params.requireCount(0, 0);
        yield result;
      }
    };
  }

  private JsonNode resultWithoutParams(String method) throws RpcParams.Invalid {
    return switch (method) {
      case "getHealth" -> health();
      case "getClusterNodes" -> cluster.nodes();
      case "getEpochSchedule" -> ClusterMethods.epochSchedule();
      case "getGenesisHash" -> JSON.textNode(localnet.cluster().genesis().toString());
      case "getIdentity" ->
          JSON.objectNode()
              .put(
                  "identity",
                  localnet.cluster().members().getFirst().identity().publicKey().toString());
      case "getVersion" ->
          JSON.objectNode().put("solana-core", RpcContext.VERSION).put("feature-set", 0);
      // A cluster with Tower consensus has no Alpenglow genesis certificate.
      case "getAgGenesisCert" ->
          localnet.ranks().isPresent()
              ? AlpenglowMethods.genesisCertificate(localnet.cluster().genesis())
              : JSON.nullNode();
      default -> throw methodNotFound();
    };
  }

  private JsonNode health() throws RpcParams.Invalid {
    if (chain.blocks().latest().slot() == 0) {
      throw new RpcParams.Invalid(
          RpcOutcome.error(
              RpcOutcome.NODE_UNHEALTHY, "Node is unhealthy: no block has been produced yet"));
    }
    return JSON.textNode("ok");
  }

  private static RpcParams.Invalid methodNotFound() {
    return new RpcParams.Invalid(RpcOutcome.error(RpcOutcome.METHOD_NOT_FOUND, "Method not found"));
  }
}
