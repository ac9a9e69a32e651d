package org.vexor.solana.crypto;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.InvalidKeyException;
import java.security.SignatureException;
import java.util.Map;
import java.util.Objects;
import org.apiguardian.api.API;
import org.vexor.base.BoundedMaps;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;

/// Verifies Ed25519 signatures like `verify_strict` of ed25519-dalek; see [StrictRules].
/// Thread-safe: calls are serialized, so use one verifier per thread to verify in parallel.
///
/// Preparing a key allocates about 3 kB, plus native memory with Corretto. A node sees the same few
/// thousand keys, so they are kept in an LRU cache. With a cached key, verification allocates only
/// what the provider does, which is nothing with Corretto.
@API(status = API.Status.STABLE)
public final class Ed25519Verifier implements SignatureVerifier {
  /// Enough for all staked nodes of mainnet.
  public static final int DEFAULT_CACHED_KEYS = 2048;

  private final Ed25519Provider provider;
  private final Map<KeyWords, java.security.Signature> prepared;
  private final KeyWords probe = new KeyWords();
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
  public synchronized boolean verify(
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
    // Read each input once: a key that changed meanwhile would be cached as another key.
    System.arraycopy(signature, signatureOffset, signatureBytes, 0, Signature.LENGTH);
    System.arraycopy(key, keyOffset, keyBytes, 0, Pubkey.LENGTH);
    if (!StrictRules.accepts(signatureBytes, 0, keyBytes, 0)) {
      return false;
    }
    probe.read(keyBytes);
    java.security.Signature engine = prepared.get(probe);
    try {
      if (engine == null) {
        engine = prepare();
      }
      engine.update(message, messageOffset, messageLength);
      return engine.verify(signatureBytes, 0, Signature.LENGTH);
    } catch (InvalidKeyException | SignatureException e) {
      // The providers throw for a point that is not on the curve. The engine may now hold part of a
      // message, so discard it.
      prepared.remove(probe);
      return false;
    }
  }

  /// Returns whether `signature` is a valid signature of `message` by `signer`.
  public synchronized boolean verify(byte[] message, Signature signature, Pubkey signer) {
    signature.copyTo(signatureBytes, 0);
    signer.copyTo(keyBytes, 0);
    return verify(message, 0, message.length, signatureBytes, 0, keyBytes, 0);
  }

  private java.security.Signature prepare() throws InvalidKeyException {
    java.security.Signature engine = provider.signature();
    engine.initVerify(Ed25519Provider.publicKey(keyBytes, 0));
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

    private void read(byte[] key) {
      a = (long) LONG.get(key, 0);
      b = (long) LONG.get(key, 8);
      c = (long) LONG.get(key, 16);
      d = (long) LONG.get(key, 24);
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
