package org.vexor.votor.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsSignature;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Certificate;
import org.vexor.solana.certificate.CertificateKind;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.certificate.VoteKind;
import org.vexor.solana.crypto.Keypair;
import org.vexor.votor.TestValidators;
import org.vexor.votor.message.CertificateMessage;
import org.vexor.votor.message.VoteMessage;
import org.vexor.votor.message.VotorDatagrams;

final class VotePoolTest {
  private static final BlockRef BLOCK = TestValidators.block(4, 0);
  private static final BlockRef OTHER_BLOCK = TestValidators.block(4, 1);
  private static final Vote NOTARIZE = Vote.of(VoteKind.NOTARIZE, 4, BLOCK.id());
  private static final Vote SKIP = Vote.of(VoteKind.SKIP, 4);

  private final TestValidators validators = new TestValidators(5);
  private final VotePool pool =
      new VotePool(
          TestValidators.SHRED_VERSION,
          slot -> slot < 1_000 ? Optional.of(validators.ranks()) : Optional.empty(),
          validators.identity(0).publicKey(),
          TestValidators.GENESIS);
  private final List<PoolEvent> events = new ArrayList<>();

  private BlsSignature sign(int rank, Vote vote) {
    return validators.key(rank).sign(vote.payload(TestValidators.SHRED_VERSION));
  }

  private VoteMessage message(int rank, Vote vote) {
    return read(VotorDatagrams.write(vote, sign(rank, vote), TestValidators.SHRED_VERSION));
  }

  private static VoteMessage read(byte[] datagram) {
    return assertInstanceOf(VoteMessage.class, VotorDatagrams.read(datagram));
  }

  private PoolVerdict vote(int rank, Vote vote) {
    PoolVerdict verdict = pool.add(validators.identity(rank).publicKey(), message(rank, vote));
    events.addAll(pool.drain());
    return verdict;
  }

  private <E extends PoolEvent> List<E> events(Class<E> type) {
    return events.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private List<CertificateKind> certificateKinds() {
    return events(PoolEvent.Certified.class).stream()
        .map(event -> event.certificate().kind())
        .toList();
  }

  @Test
  void votesAddUpToCertificatesAndFinality() {
    assertEquals(PoolVerdict.TAKEN, vote(0, NOTARIZE));
    assertEquals(PoolVerdict.TAKEN, vote(1, NOTARIZE));
    assertEquals(List.of(), certificateKinds());
    assertEquals(PoolVerdict.TAKEN, vote(2, NOTARIZE));
    assertTrue(certificateKinds().contains(CertificateKind.NOTARIZE));
    for (int rank = 0; rank < 3; rank++) {
      assertEquals(PoolVerdict.TAKEN, vote(rank, Vote.of(VoteKind.FINALIZE, 4)));
    }
    assertEquals(BLOCK, pool.root());
    assertEquals(PoolVerdict.TOO_OLD, vote(3, NOTARIZE));
  }

  @Test
  void reportsReasonForRejectedVotes() {
    assertEquals(PoolVerdict.TAKEN, vote(1, NOTARIZE));
    assertEquals(PoolVerdict.KNOWN, vote(1, NOTARIZE));
    assertEquals(PoolVerdict.CONTRADICTING, vote(1, SKIP));
    assertEquals(
        PoolVerdict.CONTRADICTING, vote(1, Vote.of(VoteKind.NOTARIZE, 4, OTHER_BLOCK.id())));
    assertEquals(PoolVerdict.TOO_NEW, vote(1, Vote.of(VoteKind.SKIP, 41)));
    Pubkey unstakedNode = Keypair.generate().publicKey();
    assertEquals(PoolVerdict.NOT_STAKED, pool.add(unstakedNode, message(1, SKIP)));
    Pubkey sender = validators.identity(2).publicKey();
    byte[] wrongRankVote =
        VotorDatagrams.write(SKIP, sign(2, SKIP), 3, TestValidators.SHRED_VERSION);
    assertEquals(PoolVerdict.WRONG_RANK, pool.add(sender, read(wrongRankVote)));
    byte[] wrongShredVersionVote = VotorDatagrams.write(SKIP, sign(2, SKIP), 1);
    assertEquals(PoolVerdict.WRONG_SHRED_VERSION, pool.add(sender, read(wrongShredVersionVote)));
  }

  @Test
  void detectsForgedVoteAtThreshold() {
    assertEquals(PoolVerdict.TAKEN, vote(1, NOTARIZE));
    assertEquals(PoolVerdict.TAKEN, vote(2, NOTARIZE));
    Pubkey forger = validators.identity(3).publicKey();
    byte[] forged = VotorDatagrams.write(NOTARIZE, sign(3, SKIP), TestValidators.SHRED_VERSION);
    assertEquals(PoolVerdict.TAKEN, pool.add(forger, read(forged)));
    events.addAll(pool.drain());
    assertEquals(List.of(new PoolEvent.Forged(forger, NOTARIZE)), events(PoolEvent.Forged.class));
    assertEquals(List.of(), certificateKinds());
    assertEquals(PoolVerdict.TAKEN, vote(4, NOTARIZE));
    assertTrue(certificateKinds().contains(CertificateKind.NOTARIZE));
  }

  @Test
  void verifiesOnlyNewCertificates() {
    Certificate valid =
        Certificate.sum(
            CertificateKind.NOTARIZE,
            4,
            Optional.of(BLOCK.id()),
            Map.of(0, sign(0, NOTARIZE), 1, sign(1, NOTARIZE), 2, sign(2, NOTARIZE)),
            Map.of());
    assertEquals(PoolVerdict.TAKEN, pool.add(valid));
    byte[] corrupted = VotorDatagrams.write(valid, TestValidators.SHRED_VERSION);
    corrupted[100] ^= 1;
    assertEquals(
        PoolVerdict.KNOWN,
        pool.add(assertInstanceOf(CertificateMessage.class, VotorDatagrams.read(corrupted))));
    corrupted[2]++;
    assertEquals(
        PoolVerdict.FORGED,
        pool.add(assertInstanceOf(CertificateMessage.class, VotorDatagrams.read(corrupted))));
    assertEquals(
        PoolVerdict.TOO_LITTLE_STAKE,
        pool.add(
            Certificate.sum(
                CertificateKind.FAST_FINALIZE,
                4,
                Optional.of(BLOCK.id()),
                Map.of(0, sign(0, NOTARIZE), 1, sign(1, NOTARIZE), 2, sign(2, NOTARIZE)),
                Map.of())));
  }

  /// Checks the thresholds of the Alpenglow white paper, with five validators of 20% stake each. A
  /// block is safe to notarize if 40% voted for it, or if 20% did and they reach 60% together with
  /// the skip votes. A slot is safe to skip if 40% voted to skip it or for blocks other than the
  /// leading one.
  @Test
  void emitsFallbackEventsAtThresholds() {
    assertEquals(PoolVerdict.TAKEN, vote(0, NOTARIZE));
    assertEquals(PoolVerdict.TAKEN, vote(1, SKIP));
    assertEquals(List.of(), events(PoolEvent.SafeToSkip.class));
    assertEquals(PoolVerdict.TAKEN, vote(2, SKIP));
    assertEquals(1, events(PoolEvent.SafeToSkip.class).size());
    assertEquals(List.of(), events(PoolEvent.SafeToNotarize.class));
    assertEquals(PoolVerdict.TAKEN, vote(3, Vote.of(VoteKind.NOTARIZE, 4, OTHER_BLOCK.id())));
    assertEquals(
        List.of(new PoolEvent.SafeToNotarize(OTHER_BLOCK)), events(PoolEvent.SafeToNotarize.class));
  }
}
