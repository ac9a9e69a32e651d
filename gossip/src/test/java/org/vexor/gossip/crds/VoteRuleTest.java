package org.vexor.gossip.crds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.AccountMeta;
import org.vexor.solana.transaction.Instruction;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.solana.transaction.WellKnownPrograms;

final class VoteRuleTest {
  private static final TransactionSigner PAYER = TransactionSigner.of(Keypair.generate());

  private static boolean isVote(Instruction instruction) {
    byte[] bytes =
        Transaction.sign(
                new MessageBuilder(PAYER.pubkey()).add(instruction).buildLegacy(Hash.ZERO),
                List.of(PAYER))
            .toByteArray();
    var view = new TransactionView();
    assertEquals(TransactionRefusal.NONE, view.parseExact(bytes, 0, bytes.length));
    return VoteRule.isVote(view);
  }

  /// Returns a vote program instruction with these data bytes. The first four are the instruction
  /// tag, little-endian: 2 is Vote, 3 is Withdraw and 14 is TowerSync.
  private static Instruction vote(int... data) {
    byte[] bytes = new byte[data.length];
    for (int i = 0; i < data.length; i++) {
      bytes[i] = (byte) data[i];
    }
    return new Instruction(
        WellKnownPrograms.VOTE, List.of(AccountMeta.writable(PAYER.pubkey())), Octets.of(bytes));
  }

  @Test
  void acceptsOnlyVotingInstructions() {
    assertTrue(isVote(vote(14, 0, 0, 0)));
    assertTrue(isVote(vote(2, 0, 0, 0, 1)));
    assertFalse(isVote(vote(3, 0, 0, 0)), "a withdrawal");
    assertFalse(isVote(vote(14, 0, 1, 0)));
    assertFalse(isVote(vote(200, 0, 0, 0)));
    assertFalse(isVote(vote(14, 0, 0)));
    assertFalse(isVote(SystemProgram.transfer(PAYER.pubkey(), PAYER.pubkey(), 1)));
  }
}
