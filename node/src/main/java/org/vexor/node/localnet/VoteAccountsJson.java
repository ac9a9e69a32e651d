package org.vexor.node.localnet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import org.vexor.localnet.Cluster;
import org.vexor.localnet.chain.ChainView;
import org.vexor.serve.rpc.RpcParams;
import org.vexor.solana.Pubkey;

/// Builds the result of `getVoteAccounts` (solana.com/docs/rpc/http/getvoteaccounts), which lists
/// each validator's stake and last vote.
final class VoteAccountsJson {
  /// By default, a vote account is delinquent if its last vote is more than this many slots behind
  /// the newest block.
  private static final long DELINQUENT_SLOTS = 128;

  private VoteAccountsJson() {}

  /// Returns the result for the current state of the cluster.
  static JsonNode of(Cluster cluster, ChainView chainView, RpcParams params)
      throws RpcParams.Invalid {
    params.requireCount(0, 1);
    JsonNode options = params.options(0);
    Optional<Pubkey> filter = Base58Params.optionalPubkey(options.path("votePubkey"));
    long maxDistance =
        RpcParams.optionalUnsigned(options.path("delinquentSlotDistance"), "delinquentSlotDistance")
            .orElse(DELINQUENT_SLOTS);
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    var current = result.putArray("current");
    var delinquent = result.putArray("delinquent");
    long newestSlot = chainView.blocks().latest().slot();
    for (Cluster.Member member : cluster.members()) {
      if (!filter.orElse(member.voteAccount()).equals(member.voteAccount())) {
        continue;
      }
      long lastVotedSlot = chainView.votedBy(member.voteAccount());
      ObjectNode account =
          (newestSlot - lastVotedSlot > maxDistance ? delinquent : current)
              .addObject()
              .put("votePubkey", member.voteAccount().toString())
              .put("nodePubkey", member.identity().publicKey().toString())
              .put("activatedStake", member.lamports())
              .put("epochVoteAccount", true)
              .put("commission", 0)
              .put("inflationRewardsCommissionBps", 0)
              .put("lastVote", lastVotedSlot)
              .put("rootSlot", chainView.rootOf(member.voteAccount()));
      account.putArray("epochCredits");
    }
    return result;
  }
}
