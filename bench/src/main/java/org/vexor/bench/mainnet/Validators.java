package org.vexor.bench.mainnet;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.vexor.solana.Base58;
import org.vexor.solana.certificate.Signers;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.BlsAggregate;
import org.vexor.solana.transaction.Octets;
import supranational.blst.P1;
import supranational.blst.P2;
import supranational.blst.SecretKey;

/// Identities, stakes, leader schedules and BLS keys, the same in every run. Thread-safe.
final class Validators {
  static final int STAKED = 680;

  /// The staked validators with the most stake, which alone may vote and lead.
  static final int ADMITTED = 664;

  static final int SLOTS_PER_EPOCH = 432_000;
  static final int LEADER_WINDOW = 4;
  static final int SHRED_VERSION = 50_093;
  private static final String BLS_DOMAIN = "BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_POP_";

  private final Map<Integer, Keypair> identities = new ConcurrentHashMap<>();
  private final Map<Long, int[]> schedules = new ConcurrentHashMap<>();
  private final long[] cumulativeStake =
      IntStream.range(0, ADMITTED).mapToLong(Validators::stake).toArray();

  Validators() {
    Arrays.parallelPrefix(cumulativeStake, Long::sum);
  }

  /// Lamports; a fit to mainnet's stake distribution.
  static long stake(int rank) {
    return (long) (15e15 / StrictMath.pow(1 + rank / 14.0, 1.38));
  }

  long admittedStake() {
    return cumulativeStake[ADMITTED - 1];
  }

  /// Peers are numbered by rank; those from [#STAKED] on are unstaked.
  Keypair identity(int peer) {
    return identities.computeIfAbsent(
        peer, _ -> Keypair.fromSeed(ByteBuffer.allocate(Keypair.SEED_LENGTH).putInt(peer).array()));
  }

  int leader(long slot) {
    return schedules
        .computeIfAbsent(slot / SLOTS_PER_EPOCH, this::schedule)[
        (int) (slot % SLOTS_PER_EPOCH) / LEADER_WINDOW];
  }

  private int[] schedule(long epoch) {
    return new SplittableRandom(epoch)
        .longs(SLOTS_PER_EPOCH / LEADER_WINDOW, 0, admittedStake())
        .mapToInt(lamport -> Math.abs(Arrays.binarySearch(cumulativeStake, lamport) + 1))
        .toArray();
  }

  /// Keys change with the epoch, so that a certificate verifies against one rank map only.
  static String blsPublicKey(long epoch, int rank) {
    return Base58.encode(new P1(secretKey(scalar(epoch, rank))).compress());
  }

  /// The aggregate vote of at least 85 % of stake. One signature by the sum of the secret keys
  /// equals the sum of the signatures, and is 600 times cheaper.
  BlsAggregate aggregate(Vote vote, SplittableRandom random) {
    var signers = new BitSet(ADMITTED);
    long absentStake = 0;
    long sum = 0;
    for (int rank = 0; rank < ADMITTED; rank++) {
      if (random.nextInt(10) == 0 && absentStake + stake(rank) < admittedStake() / 100 * 15) {
        absentStake += stake(rank);
      } else {
        signers.set(rank);
        sum += scalar(vote.slot() / SLOTS_PER_EPOCH, rank);
      }
    }
    P2 signature =
        new P2().hash_to(vote.payload(SHRED_VERSION), BLS_DOMAIN).sign_with(secretKey(sum));
    return new BlsAggregate(
        Octets.of(signature.compress()), Octets.of(Signers.of(signers).bytes()));
  }

  private static long scalar(long epoch, int rank) {
    return new SplittableRandom(epoch * STAKED + rank).nextLong(1, Long.MAX_VALUE / STAKED);
  }

  private static SecretKey secretKey(long scalar) {
    var key = new SecretKey();
    key.from_bendian(ByteBuffer.allocate(32).putLong(24, scalar).array());
    return key;
  }
}
