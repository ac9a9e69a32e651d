package org.vexor.gossip.crds;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.apiguardian.api.API;
import org.vexor.base.Digests;
import org.vexor.gossip.signature.GossipSigner;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.codec.WireWriter;
import org.vexor.solana.crypto.SignedMessage;

/// A signed CRDS value: a signature followed by the serialized [CrdsData]. Holds both the wire
/// bytes and the decoded record. Immutable; equality is by hash.
@API(status = API.Status.STABLE)
public final class CrdsValue {
  /// Maximum serialized size including the signature: Agave's limit, at which a value still fits in
  /// a push or pull response.
  public static final int MAXIMUM_BYTES = 1188;

  private static final int SIGNATURE_BYTES = Signature.LENGTH;
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final byte[] bytes;
  private final CrdsData data;
  private final Hash hash;
  private final CrdsLabel label;

  private CrdsValue(byte[] wireBytes, CrdsData data) {
    this.bytes = wireBytes;
    this.data = data;
    this.hash = Hash.of(Digests.sha256().digest(wireBytes));
    this.label = data.label();
  }

  /// Creates a value from a copy of its wire bytes and from `data`, their decoded payload.
  static CrdsValue copyOf(byte[] source, int offset, int length, CrdsData data) {
    byte[] copy = new byte[length];
    System.arraycopy(source, offset, copy, 0, length);
    return new CrdsValue(copy, data);
  }

  /// Serializes and signs `data`.
  ///
  /// @throws IllegalArgumentException if the signer is not the owner, or the value exceeds
  ///   [#MAXIMUM_BYTES]
  public static CrdsValue sign(CrdsData data, GossipSigner signer) {
    if (!data.owner().equals(signer.publicKey())) {
      throw new IllegalArgumentException(
          signer.publicKey() + " cannot sign a CRDS value owned by " + data.owner());
    }
    var writer = new WireWriter(new byte[MAXIMUM_BYTES - SIGNATURE_BYTES]);
    CrdsWriter.write(data, writer);
    if (!writer.ok()) {
      throw new IllegalArgumentException(
          data.kind() + " of " + data.owner() + " exceeds " + MAXIMUM_BYTES + " bytes");
    }
    byte[] message = writer.toByteArray();
    byte[] serialized = new byte[SIGNATURE_BYTES + message.length];
    signer.sign(message).copyTo(serialized, 0);
    System.arraycopy(message, 0, serialized, SIGNATURE_BYTES, message.length);
    return new CrdsValue(serialized, data);
  }

  /// Returns the decoded payload.
  public CrdsData data() {
    return data;
  }

  /// Returns the key of this value in the CRDS table.
  public CrdsLabel label() {
    return label;
  }

  /// Returns the SHA-256 of the wire bytes. It identifies the value in Bloom filters and breaks
  /// wallclock ties.
  public Hash hash() {
    return hash;
  }

  /// Returns the first 8 bytes of the hash, little-endian. The high bits select the value's
  /// partition in pull requests.
  public long hashPrefix() {
    long prefix = 0;
    for (int i = 7; i >= 0; i--) {
      prefix = prefix << 8 | (hash.byteAt(i) & 0xff);
    }
    return prefix;
  }

  /// Returns the first 8 bytes of the signature, little-endian.
  long signaturePrefix() {
    return (long) LONG.get(bytes, 0);
  }

  /// Returns whether `source[offset, limit)` starts with the bytes of this value.
  boolean matches(byte[] source, int offset, int limit) {
    return limit - offset >= bytes.length
        && Arrays.equals(bytes, 0, bytes.length, source, offset, offset + bytes.length);
  }

  /// Returns the serialized size in bytes.
  public int length() {
    return bytes.length;
  }

  /// Writes the original wire bytes.
  public void write(WireWriter out) {
    out.bytes(bytes);
  }

  /// Returns the message, signature and public key to verify.
  public SignedMessage signed() {
    return new SignedMessage(
        bytes, SIGNATURE_BYTES, bytes.length - SIGNATURE_BYTES, bytes, 0, data.owner().bytes(), 0);
  }

  @Override
  public boolean equals(Object other) {
    return this == other || (other instanceof CrdsValue that && hash.equals(that.hash));
  }

  @Override
  public int hashCode() {
    return hash.hashCode();
  }

  @Override
  public String toString() {
    return "CrdsValue[" + data + "]";
  }
}
