package org.vexor.localnet.chain;

import java.util.List;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.vote.TowerSync;

/// A complete block, as received by one node.
///
/// @param blockhash the hash of its last entry
/// @param transactions the first signature of each transaction
/// @param votes the vote transactions
public record SeenBlock(
    long slot, long parent, Hash blockhash, List<Signature> transactions, List<SeenVote> votes) {
  public SeenBlock {
    transactions = List.copyOf(transactions);
    votes = List.copyOf(votes);
  }

  /// A vote in a block.
  public record SeenVote(Pubkey voteAccount, TowerSync tower) {}
}
