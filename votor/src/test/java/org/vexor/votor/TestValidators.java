package org.vexor.votor;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.vexor.solana.Hash;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.RankedValidator;
import org.vexor.solana.crypto.Keypair;

/// A validator set for tests, with deterministic keys and equal stakes. A validator's rank is its
/// index in the set.
public final class TestValidators {
  public static final int SHRED_VERSION = 1_234;
  public static final BlockRef GENESIS = new BlockRef(0, Hash.ZERO);

  private final List<Keypair> identities = new ArrayList<>();
  private final List<BlsSecretKey> keys = new ArrayList<>();
  private final RankMap ranks;

  public TestValidators(int count) {
    List<RankedValidator> ranked = new ArrayList<>();
    for (int rank = 0; rank < count; rank++) {
      byte[] seed = new byte[32];
      Arrays.fill(seed, (byte) (rank + 1));
      Keypair identity = Keypair.fromSeed(seed);
      BlsSecretKey key = BlsSecretKey.derive(identity);
      identities.add(identity);
      keys.add(key);
      ranked.add(
          new RankedValidator(identity.publicKey(), identity.publicKey(), key.publicKey(), 100));
    }
    ranks = RankMap.ordered(0, ranked);
  }

  public Keypair identity(int rank) {
    return identities.get(rank);
  }

  public BlsSecretKey key(int rank) {
    return keys.get(rank);
  }

  public RankMap ranks() {
    return ranks;
  }

  /// Returns a block in `slot`. Different values of `variant` give different blocks in the same
  /// slot.
  public static BlockRef block(long slot, int variant) {
    byte[] id = new byte[32];
    id[0] = (byte) slot;
    id[1] = (byte) (slot >> 8);
    id[2] = (byte) (variant + 1);
    return new BlockRef(slot, Hash.of(id));
  }
}
