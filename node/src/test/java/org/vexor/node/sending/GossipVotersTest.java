package org.vexor.node.sending;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.crds.CrdsData;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.solana.vote.Lockout;
import org.vexor.solana.vote.TowerSync;
import org.vexor.solana.vote.VoteInstruction;
import org.vexor.solana.vote.VoteTransactions;

final class GossipVotersTest {
  private final GossipVoters voters = new GossipVoters();
  private final Pubkey firstVoter = Keypair.generate().publicKey();
  private final Pubkey secondVoter = Keypair.generate().publicKey();

  private static CrdsData.Vote vote(Pubkey owner, long slot) {
    Keypair signer = Keypair.generate();
    var tower =
        new TowerSync(
            OptionalLong.empty(),
            List.of(new Lockout(slot, 1)),
            Hash.ZERO,
            OptionalLong.empty(),
            Hash.ZERO);
    Transaction transaction =
        Transaction.sign(
            VoteTransactions.message(
                signer.publicKey(),
                Keypair.generate().publicKey(),
                signer.publicKey(),
                new VoteInstruction.Vote(tower, Optional.empty()),
                Hash.ZERO),
            List.of(TransactionSigner.of(signer)));
    return new CrdsData.Vote(0, owner, Octets.of(transaction.toByteArray()), 1);
  }

  @Test
  void ordersVotersByLastVotedSlot() {
    voters.onVote(vote(firstVoter, 7));
    voters.onVote(vote(secondVoter, 9));
    voters.onVote(vote(firstVoter, 8));
    assertEquals(List.of(secondVoter, firstVoter), voters.all());
    assertEquals(9, voters.newestSlot());
    voters.onVote(vote(firstVoter, 12));
    voters.onVote(vote(firstVoter, 3));
    assertEquals(List.of(firstVoter, secondVoter), voters.all());
    assertEquals(12, voters.newestSlot());
  }

  @Property(tries = 200)
  void ignoresInvalidVotes(@ForAll byte[] bytes) {
    voters.onVote(new CrdsData.Vote(0, firstVoter, Octets.of(bytes), 1));
    assertEquals(List.of(), voters.all());
    assertEquals(-1, voters.newestSlot());
  }
}
