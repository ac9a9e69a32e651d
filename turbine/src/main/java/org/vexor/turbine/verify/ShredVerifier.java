package org.vexor.turbine.verify;

import static org.vexor.turbine.shred.ShredLayout.ROOT_BYTES;
import static org.vexor.turbine.shred.ShredLayout.SET_PROOF_ENTRIES;

import java.util.Arrays;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.SignatureVerifier;
import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.shred.ShredView;

/// Verifies the leader's signature on shreds. It caches recently verified FEC sets and recently
/// rejected signatures, so that neither costs a second Ed25519 check. Verification does not
/// allocate, unless the [SignatureVerifier] does.
///
/// Only [#verify] is thread-safe, so that sharing an instance cannot make it accept a forged shred.
public final class ShredVerifier {
  /// The default number of verified FEC sets to cache. It covers about 25 mainnet slots of 40 sets
  /// each, and takes about 3 MB.
  public static final int DEFAULT_SETS = 1024;

  private static final int REJECTED_CACHE_SIZE = 256;

  private final SlotLeaders leaders;
  private final SignatureVerifier signatures;
  private final MerkleHasher hasher = new MerkleHasher();
  private final VerifiedSet[] verified;

  /// The first bytes of each verified signature, which reject a forged one without a cache miss.
  private final long[] signatureTags;

  private final RejectedSignature[] rejected = new RejectedSignature[REJECTED_CACHE_SIZE];
  private final byte[] leader = new byte[Pubkey.LENGTH];
  private final byte[] root = new byte[ROOT_BYTES];
  private final byte[] leaf = new byte[ROOT_BYTES];

  /// Scratch space for the set being verified. On success it is swapped with the cache entry.
  private VerifiedSet candidate = new VerifiedSet(hasher);

  private long signatureChecks;

  /// Creates a verifier that caches [#DEFAULT_SETS] sets.
  public ShredVerifier(SlotLeaders leaders, SignatureVerifier signatures) {
    this(leaders, signatures, DEFAULT_SETS);
  }

  /// Creates a verifier.
  ///
  /// @param sets the number of verified FEC sets to cache, a power of two
  public ShredVerifier(SlotLeaders leaders, SignatureVerifier signatures, int sets) {
    if (Integer.bitCount(sets) != 1) {
      throw new IllegalArgumentException(
          "the FEC set cache size must be a power of two, got " + sets);
    }
    this.leaders = leaders;
    this.signatures = signatures;
    this.verified = new VerifiedSet[sets];
    signatureTags = new long[sets];
    Arrays.setAll(verified, i -> new VerifiedSet(hasher));
    Arrays.setAll(rejected, i -> new RejectedSignature());
  }

  /// Verifies a successfully parsed shred.
  public VerifyOutcome verify(ShredView shred) {
    return verify(shred, leaf, 0);
  }

  /// Verifies a successfully parsed shred whose Merkle path the caller has begun to hash.
  ///
  /// @param path holds `levels` 32-byte hashes, from the shred's leaf upward
  public synchronized VerifyOutcome verify(ShredView shred, byte[] path, int levels) {
    if (shred.isLegacy()) {
      return VerifyOutcome.NO_ROOT;
    }
    int cacheIndex = cacheIndex(shred);
    VerifiedSet set = verified[cacheIndex];
    if (!set.matches(shred)) {
      return verifySignature(shred, cacheIndex);
    }
    boolean hasSameRoot =
        (shred.proofEntries() == SET_PROOF_ENTRIES && set.hasNodes)
            ? set.nodes.accepts(shred, path, levels)
            : hasRoot(shred, set.root());
    if (!hasSameRoot) {
      return VerifyOutcome.OTHER_ROOT;
    }
    System.arraycopy(set.root(), 0, root, 0, ROOT_BYTES);
    set.nodes.copyLeaf(leaf);
    return VerifyOutcome.VERIFIED;
  }

  /// Returns whether the shred carries the verified signature of its FEC set, so that [#verify]
  /// needs no signature check. Reads only the headers.
  public boolean knowsSetOf(ShredView shred) {
    int cacheIndex = cacheIndex(shred);
    return signatureTags[cacheIndex] == shred.longAt(0) && verified[cacheIndex].matches(shred);
  }

  /// Returns a bit mask of the verified leaves of a set of 64 shreds for which [#knowsSetOf] holds.
  public long verifiedLeaves(ShredView shred) {
    return verified[cacheIndex(shred)].nodes.leaves();
  }

  private boolean hasRoot(ShredView shred, byte[] expected) {
    hasher.root(shred, root, 0);
    return Arrays.equals(root, expected);
  }

  private VerifyOutcome verifySignature(ShredView shred, int cacheIndex) {
    if (!leaders.leader(shred.slot(), leader)) {
      return VerifyOutcome.UNKNOWN_LEADER;
    }
    candidate.begin(shred, hasher);
    System.arraycopy(candidate.root(), 0, root, 0, ROOT_BYTES);
    RejectedSignature cached = rejected[(int) shred.longAt(0) & (REJECTED_CACHE_SIZE - 1)];
    if (cached.matches(shred, root, leader)) {
      return VerifyOutcome.BAD_SIGNATURE;
    }
    signatureChecks++;
    if (!signatures.verify(root, 0, ROOT_BYTES, shred.bytes(), shred.base(), leader, 0)) {
      cached.set(shred, root, leader);
      return VerifyOutcome.BAD_SIGNATURE;
    }
    candidate.nodes.copyLeaf(leaf);
    VerifiedSet replaced = verified[cacheIndex];
    verified[cacheIndex] = candidate;
    signatureTags[cacheIndex] = shred.longAt(0);
    candidate = replaced;
    return VerifyOutcome.VERIFIED;
  }

  /// Returns the 32-byte root of the last shred, if it was VERIFIED. The next call overwrites it.
  public byte[] root() {
    return root;
  }

  /// Returns the 32-byte Merkle leaf hash of the last shred, if it was VERIFIED and its FEC set has
  /// the current size of 64 shreds. The next call of [#verify] overwrites it.
  public byte[] leaf() {
    return leaf;
  }

  /// Returns the number of Ed25519 verifications.
  public long signatureChecks() {
    return signatureChecks;
  }

  private int cacheIndex(ShredView shred) {
    // The sets of a slot take consecutive entries. Consecutive slots start 0.618 of the table apart
    // (the golden ratio), so that even large recent slots rarely overlap. A collision costs one
    // more signature check.
    long mixed = shred.slot() * (verified.length * 618L / 1000 | 1) + shred.fecSetIndex() / 32L;
    return (int) mixed & (verified.length - 1);
  }
}
