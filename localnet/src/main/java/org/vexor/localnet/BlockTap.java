package org.vexor.localnet;

import java.util.ArrayList;
import java.util.List;
import org.vexor.localnet.chain.SeenBlock;
import org.vexor.localnet.chain.SeenBlock.SeenVote;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.solana.vote.VoteParseResult;
import org.vexor.solana.vote.VoteTransactions;
import org.vexor.turbine.block.TransactionVisitor;

/// Collects the signatures and votes of the block that a node is reading. Not thread-safe.
final class BlockTap implements TransactionVisitor {

  private List<Signature> signatures = new ArrayList<>();
  private List<SeenVote> votes = new ArrayList<>();

  @Override
  public void transaction(TransactionView transaction) {
    signatures.add(Signature.of(transaction.bytes(), transaction.signatureOffset(0)));
    if (VoteTransactions.read(transaction) instanceof VoteParseResult.Vote vote) {
      votes.add(new SeenVote(vote.voteAccount(), vote.vote().tower()));
    }
  }

  /// Returns the collected block and resets.
  SeenBlock take(long slot, long parent, Hash blockhash) {
    SeenBlock block = new SeenBlock(slot, parent, blockhash, signatures, votes);
    reset();
    return block;
  }

  /// Discards what has been collected.
  void reset() {
    signatures = new ArrayList<>();
    votes = new ArrayList<>();
  }
}
