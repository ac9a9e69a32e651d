package org.vexor.solana.crypto;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.InvalidKeyException;
import java.security.SignatureException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.vexor.base.BoundedMaps;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.lanes.EquationLanes;

/// Verifies Ed25519 signatures like `verify_strict` of ed25519-dalek; see [StrictRules]. Not
/// thread-safe.
///
/// Preparing a key allocates about 3 kB, plus native memory with Corretto. A node sees the same few
/// thousand keys, so they are kept in an LRU cache. With a cached key, verification allocates only
/// what the provider does, which is nothing with Corretto.
public final class Ed25519Verifier implements SignatureVerifier {
  /// Enough for all staked nodes of mainnet.
  public static final int DEFAULT_CACHED_KEYS = 2048;

  /// Smaller batches are verified singly, because empty SIMD lanes cost as much as full ones.
  private static final int MIN_SIMD_BATCH = 6;

  private final SimdCalibration calibration = SimdCalibration.instance();
  private final Ed25519Provider provider;
  private final Map<KeyWords, java.security.Signature> prepared;
  private final KeyWords probe = new KeyWords();
  private Optional<SignatureLanes> lanes = Optional.empty();
  private final byte[] signatureBytes = new byte[Signature.LENGTH];
  private final byte[] keyBytes = new byte[Pubkey.LENGTH];

  /// Creates a verifier that caches [#DEFAULT_CACHED_KEYS] keys.
  public Ed25519Verifier() {
    this(DEFAULT_CACHED_KEYS);
  }

  /// @param cachedKeys the capacity of the key cache, at least 1
  public Ed25519Verifier(int cachedKeys) {
    this(Ed25519Provider.best(), cachedKeys);
  }

  Ed25519Verifier(Ed25519Provider provider, int cachedKeys) {
    if (cachedKeys < 1) {
      throw new IllegalArgumentException("cachedKeys must be at least 1, got " + cachedKeys);
    }
    this.provider = provider;
    this.prepared = BoundedMaps.lru(cachedKeys);
  }

  /// Verifies a 64-byte signature of a message against a 32-byte key. Returns false for a malformed
  /// key or signature.
  ///
  /// @throws IndexOutOfBoundsException if a range is outside its array
  @Override
  public boolean verify(
      byte[] message,
      int messageOffset,
      int messageLength,
      byte[] signature,
      int signatureOffset,
      byte[] key,
      int keyOffset) {
    Objects.checkFromIndexSize(messageOffset, messageLength, message.length);
    Objects.checkFromIndexSize(signatureOffset, Signature.LENGTH, signature.length);
    Objects.checkFromIndexSize(keyOffset, Pubkey.LENGTH, key.length);
    if (!StrictRules.accepts(signature, signatureOffset, key, keyOffset)) {
      return false;
    }
    probe.read(key, keyOffset);
    java.security.Signature engine = prepared.get(probe);
    try {
      if (engine == null) {
        engine = prepare(key, keyOffset);
      }
      engine.update(message, messageOffset, messageLength);
      return engine.verify(signature, signatureOffset, Signature.LENGTH);
    } catch (InvalidKeyException | SignatureException e) {
      // The providers throw for a point that is not on the curve. The engine may now hold part of a
      // message, so discard it.
      prepared.remove(probe);
      return false;
    }
  }

  /// Returns whether `signature` is a valid signature of `message` by `signer`.
  public boolean verify(byte[] message, Signature signature, Pubkey signer) {
    signature.copyTo(signatureBytes, 0);
    signer.copyTo(keyBytes, 0);
    return verify(message, 0, message.length, signatureBytes, 0, keyBytes, 0);
  }

  /// Uses SIMD where available, at about two thirds of the cost of single verification. That starts
  /// a few seconds after the first batch; see [SimdCalibration].
  @Override
  public BitSet verifyMany(List<SignedMessage> batch) {
    BitSet failed = new BitSet(batch.size());
    int next = 0;
    while (batch.size() - next >= MIN_SIMD_BATCH && calibration.isEnabled()) {
      next = verifyLanes(batch, next, failed);
    }
    for (; next < batch.size(); next++) {
      failed.set(next, !verify(batch.get(next)));
    }
    return failed;
  }

  /// Verifies one SIMD batch and returns the next index. Failures are rechecked with the provider,
  /// so that a bug in the SIMD code cannot reject a valid signature unnoticed.
  private int verifyLanes(List<SignedMessage> batch, int first, BitSet failed) {
    if (lanes.isEmpty()) {
      lanes = EquationLanes.open().map(SignatureLanes::new);
    }
    SignatureLanes simd = lanes.orElseThrow();
    int validMask = simd.verify(batch, first);
    int end = Math.min(batch.size(), first + simd.width());
    for (int i = first; i < end; i++) {
      if (((validMask >>> (i - first)) & 1) == 0) {
        boolean isValid = verify(batch.get(i));
        failed.set(i, !isValid);
        if (isValid) {
          SignedMessage signed = batch.get(i);
          calibration.disable(
              "key="
                  + Pubkey.of(signed.key(), signed.keyOffset())
                  + " signature="
                  + Signature.of(signed.signature(), signed.signatureOffset()));
        }
      }
    }
    return end;
  }

  private java.security.Signature prepare(byte[] key, int keyOffset) throws InvalidKeyException {
    java.security.Signature engine = provider.signature();
    engine.initVerify(Ed25519Provider.publicKey(key, keyOffset));
    prepared.put(probe.copy(), engine);
    return engine;
  }

  /// A public key as a reusable map key. It is comparable so that the map stays logarithmic when an
  /// attacker generates colliding keys.
  private static final class KeyWords implements Comparable<KeyWords> {
    private static final VarHandle LONG =
        MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private long a;
    private long b;
    private long c;
    private long d;

    private void read(byte[] key, int offset) {
      a = (long) LONG.get(key, offset);
      b = (long) LONG.get(key, offset + 8);
      c = (long) LONG.get(key, offset + 16);
      d = (long) LONG.get(key, offset + 24);
    }

    private KeyWords copy() {
      KeyWords copy = new KeyWords();
      copy.a = a;
      copy.b = b;
      copy.c = c;
      copy.d = d;
      return copy;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof KeyWords that
          && a == that.a
          && b == that.b
          && c == that.c
          && d == that.d;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(a ^ Long.rotateLeft(b, 17) ^ Long.rotateLeft(c, 31) ^ d);
    }

    @Override
    public int compareTo(KeyWords other) {
      int order = Long.compare(a, other.a);
      order = order != 0 ? order : Long.compare(b, other.b);
      order = order != 0 ? order : Long.compare(c, other.c);
      return order != 0 ? order : Long.compare(d, other.d);
    }
  }
}
