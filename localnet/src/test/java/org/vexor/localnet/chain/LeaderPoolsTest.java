package org.vexor.localnet.chain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;

final class LeaderPoolsTest {
  private final TransactionSigner payer = TransactionSigner.of(Keypair.generate());
  private final RecentBlocks chain = new RecentBlocks(hash(0));
  private final LeaderPools leaderPools = new LeaderPools(2, chain);

  private static Hash hash(int number) {
    byte[] bytes = new byte[Hash.LENGTH];
    bytes[0] = (byte) number;
    return Hash.of(bytes);
  }

  private Transaction transfer(long lamports, Hash blockhash) {
    return Transaction.sign(
        new MessageBuilder(payer.pubkey())
            .add(SystemProgram.transfer(payer.pubkey(), payer.pubkey(), lamports))
            .buildLegacy(blockhash),
        List.of(payer));
  }

  private long count(LeaderPoolCount count) {
    return leaderPools.counts().getOrDefault(count, -1L);
  }

  @Test
  void keepsSeparatePoolPerLeader() {
    Transaction transfer = transfer(1, hash(0));
    assertTrue(leaderPools.offer(1, transfer.toByteArray()));
    assertEquals(List.of(), leaderPools.take(0, 10, _ -> true));
    assertEquals(List.of(transfer), leaderPools.take(1, 10, _ -> true));
    assertEquals(1, count(LeaderPoolCount.INCLUDED));
  }

  @Test
  void deduplicatesAcrossLeaders() {
    byte[] transfer = transfer(1, hash(0)).toByteArray();
    leaderPools.offer(0, transfer.clone());
    leaderPools.offer(1, transfer.clone());
    assertEquals(1, leaderPools.take(0, 10, _ -> true).size());
    leaderPools.made();
    assertEquals(0, leaderPools.take(1, 10, _ -> true).size());
    assertEquals(1, count(LeaderPoolCount.DUPLICATE));
  }

  @Test
  void countsRejectionsByReason() {
    byte[] forged = transfer(1, hash(0)).toByteArray();
    forged[5] ^= 1;
    leaderPools.offer(0, forged);
    leaderPools.offer(0, new byte[100]);
    leaderPools.offer(0, transfer(1, hash(9)).toByteArray());
    assertEquals(List.of(), leaderPools.take(0, 10, _ -> true));
    assertEquals(1, count(LeaderPoolCount.BAD_SIGNATURE));
    assertEquals(1, count(LeaderPoolCount.MALFORMED));
    assertEquals(1, count(LeaderPoolCount.OLD_BLOCKHASH));
  }

  @Test
  void deduplicatesForLifetimeOfBlockhash() {
    Transaction transfer = transfer(1, hash(0));
    leaderPools.offer(0, transfer.toByteArray());
    assertEquals(1, leaderPools.take(0, 10, _ -> true).size());
    leaderPools.made();
    for (int block = 1; block < RecentBlocks.BLOCKHASH_LIFE; block++) {
      chain.add(block, block - 1, hash(block));
      leaderPools.offer(0, transfer.toByteArray());
      assertEquals(0, leaderPools.take(0, 10, _ -> true).size());
      leaderPools.made();
    }
    assertEquals(RecentBlocks.BLOCKHASH_LIFE - 1, count(LeaderPoolCount.DUPLICATE));
    assertTrue(chain.withBlockhash(hash(0)).isPresent());
    chain.add(150, 149, hash(150));
    assertFalse(chain.withBlockhash(hash(0)).isPresent());
  }

  @Test
  void abandonedForkFreesTransactionsAndInvalidatesBlockhash() {
    byte[] transfer = transfer(1, hash(0)).toByteArray();
    leaderPools.begin(1, 0);
    leaderPools.offer(0, transfer.clone());
    assertEquals(1, leaderPools.take(0, 10, _ -> true).size());
    leaderPools.made();
    chain.add(1, 0, hash(1));
    leaderPools.begin(2, 0);
    leaderPools.offer(1, transfer.clone());
    leaderPools.offer(1, transfer(2, hash(1)).toByteArray());
    assertEquals(
        1, leaderPools.take(1, 10, _ -> true).size(), "its first block is on another fork");
    assertEquals(1, count(LeaderPoolCount.OLD_BLOCKHASH));
    leaderPools.made();
    leaderPools.begin(3, 2);
    leaderPools.offer(0, transfer.clone());
    assertEquals(0, leaderPools.take(0, 10, _ -> true).size());
  }

  @Test
  void deduplicatesAgainstRevivedFork() {
    byte[] transfer = transfer(1, hash(0)).toByteArray();
    leaderPools.begin(1, 0);
    leaderPools.offer(0, transfer.clone());
    assertEquals(1, leaderPools.take(0, 10, _ -> true).size());
    leaderPools.made();
    leaderPools.begin(2, 0);
    leaderPools.made();
    leaderPools.begin(3, 1);
    leaderPools.offer(1, transfer.clone());
    assertEquals(0, leaderPools.take(1, 10, _ -> true).size());
    assertEquals(1, count(LeaderPoolCount.DUPLICATE));
  }

  @Test
  void unfinishedBlockFreesTransactions() {
    byte[] transfer = transfer(1, hash(0)).toByteArray();
    leaderPools.begin(1, 0);
    leaderPools.offer(0, transfer.clone());
    assertEquals(1, leaderPools.take(0, 10, _ -> true).size());
    leaderPools.begin(4, 0);
    leaderPools.offer(1, transfer.clone());
    assertEquals(1, leaderPools.take(1, 10, _ -> true).size());
  }

  @Test
  void fullPoolRejectsAndCounts() {
    byte[] transfer = transfer(1, hash(0)).toByteArray();
    int taken = 0;
    while (leaderPools.offer(0, transfer)) {
      taken++;
    }
    assertEquals(1 << 14, taken);
    assertEquals(1, count(LeaderPoolCount.POOL_FULL));
  }
}
