package org.vexor.node.cli.localnet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.vexor.localnet.Cluster;
import org.vexor.localnet.chain.ChainView;

/// Builds the result of `getVoteAccounts` (solana.com/docs/rpc/http/getvoteaccounts), which lists
/// each validator's stake and last vote.
final class VoteAccountsJson {
  /// A vote account is delinquent if its last vote is more than this many slots behind the newest
  /// block.
  private static final long DELINQUENT_SLOTS = 128;

  private VoteAccountsJson() {}

  /// Returns the result for the current state of the cluster.
  ///
  /// @param options the request's configuration object; its `votePubkey` selects one account
  static JsonNode of(Cluster cluster, ChainView chainView, JsonNode options) {
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    var current = result.putArray("current");
    var delinquent = result.putArray("delinquent");
    String votePubkeyFilter = options.path("votePubkey").asText();
    long newestSlot = chainView.blocks().latest().slot();
    for (Cluster.Member member : cluster.members()) {
      String votePubkey = member.voteAccount().toString();
      if (!votePubkeyFilter.isEmpty() && !votePubkeyFilter.equals(votePubkey)) {
        continue;
      }
      long lastVotedSlot = chainView.votedBy(member.voteAccount());
      ObjectNode account =
          (newestSlot - lastVotedSlot > DELINQUENT_SLOTS ? delinquent : current)
              .addObject()
              .put("votePubkey", votePubkey)
              .put("nodePubkey", member.identity().publicKey().toString())
              .put("activatedStake", member.lamports())
              .put("epochVoteAccount", true)
              .put("commission", 0)
              .put("lastVote", lastVotedSlot)
              .put("rootSlot", chainView.rootOf(member.voteAccount()));
      account.putArray("epochCredits");
    }
    return result;
  }
}
