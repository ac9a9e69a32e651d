package org.vexor.turbine.repair;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import org.vexor.base.Digests;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.SignatureVerifier;

/// Encodes and verifies repair requests, pings and pongs. Not thread-safe. The packets have these
/// little-endian layouts, with sizes in bytes:
///
/// ```
/// request   u32 tag | signature 64 | sender 32 | recipient 32 | u64 unix ms | u32 nonce | u64 slot | u64 index
/// ping      u32 0   | sender 32 | token 32 | signature 64 of the token
/// pong      u32 7   | sender 32 | hash 32 | signature 64 of the hash
/// ```
///
/// The hash is the SHA-256 of "SOLANA_PING_PONG" followed by the token. In a ping or pong, the
/// sender is at offset 4, the token or hash at 36, and the signature at 68.
final class RepairPackets {
  static final int REQUEST_BYTES = 160;
  static final int PING_BYTES = 132;

  private static final int SHRED_TAG = 8;
  private static final int HIGHEST_SHRED_TAG = 9;
  private static final int PONG_TAG = 7;

  /// The tag of a ping that is sent instead of the response to a request for a block's parent or
  /// for the root of an FEC set.
  private static final int BLOCK_PING_TAG = 2;

  private static final int SIGNATURE_OFFSET = 4;
  private static final int SENDER_OFFSET = SIGNATURE_OFFSET + Signature.LENGTH;
  private static final byte[] PONG_HASH_PREFIX =
      "SOLANA_PING_PONG".getBytes(StandardCharsets.US_ASCII);

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final Ed25519Signer signer;
  private final byte[] packet = new byte[REQUEST_BYTES];

  /// A buffer for the bytes that are signed: the request without its signature field.
  private final byte[] signedBytes = new byte[REQUEST_BYTES - Signature.LENGTH];

  RepairPackets(Ed25519Signer signer) {
    this.signer = signer;
  }

  /// Returns a signed request for a shred. The array is reused by the next call on this object.
  byte[] request(MissingShred shred, Pubkey recipient, long unixMs, int nonce) {
    INT.set(packet, 0, shred.orLater() ? HIGHEST_SHRED_TAG : SHRED_TAG);
    signer.publicKey().copyTo(packet, SENDER_OFFSET);
    recipient.copyTo(packet, SENDER_OFFSET + 32);
    LONG.set(packet, SENDER_OFFSET + 64, unixMs);
    INT.set(packet, SENDER_OFFSET + 72, nonce);
    LONG.set(packet, SENDER_OFFSET + 76, shred.slot());
    LONG.set(packet, SENDER_OFFSET + 84, (long) shred.index());
    System.arraycopy(packet, 0, signedBytes, 0, SIGNATURE_OFFSET);
    System.arraycopy(
        packet, SENDER_OFFSET, signedBytes, SIGNATURE_OFFSET, REQUEST_BYTES - SENDER_OFFSET);
    signer.sign(signedBytes, 0, signedBytes.length, packet, SIGNATURE_OFFSET);
    return packet;
  }

  /// Returns a signed request for a part of a block, in a new array.
  byte[] request(BlockFetch.Part part, Pubkey recipient, long unixMs, int nonce) {
    byte[] request = part.kind().packet();
    ByteBuffer out = ByteBuffer.wrap(request).order(ByteOrder.LITTLE_ENDIAN);
    out.position(SENDER_OFFSET).put(signer.publicKey().bytes()).put(recipient.bytes());
    out.putLong(unixMs).putInt(nonce).putLong(part.block().slot());
    byte[] id = part.block().id().bytes();
    switch (part.kind()) {
      case SET_ROOT -> out.put(id).putInt(part.index());
      case SHRED_OF_BLOCK -> out.putInt(part.index()).put(id);
      default -> out.put(id);
    }
    signer.sign(
        signedBytes(request), 0, request.length - Signature.LENGTH, request, SIGNATURE_OFFSET);
    return request;
  }

  /// Returns whether the bytes are a ping from the node `from` with a valid signature.
  static boolean isPing(byte[] bytes, Pubkey from, SignatureVerifier verifier) {
    return bytes.length == PING_BYTES
        && ((int) INT.get(bytes, 0) == 0 || (int) INT.get(bytes, 0) == BLOCK_PING_TAG)
        && from.matches(bytes, 4)
        && verifier.verify(bytes, 36, 32, bytes, 68, bytes, 4);
  }

  /// Returns the signed pong that answers a ping.
  byte[] pong(byte[] ping) {
    INT.set(packet, 0, PONG_TAG);
    signer.publicKey().copyTo(packet, 4);
    System.arraycopy(pongHash(ping, 36), 0, packet, 36, 32);
    signer.sign(packet, 36, 32, packet, 68);
    return Arrays.copyOf(packet, PING_BYTES);
  }

  /// Returns a signed ping.
  ///
  /// @param tag see [RepairRequest.Kind#pingTag]
  byte[] ping(int tag, byte[] token) {
    INT.set(packet, 0, tag);
    signer.publicKey().copyTo(packet, 4);
    System.arraycopy(token, 0, packet, 36, 32);
    signer.sign(packet, 36, 32, packet, 68);
    return Arrays.copyOf(packet, PING_BYTES);
  }

  /// Returns whether the bytes are a pong with a valid signature of its sender.
  static boolean isPong(byte[] bytes, SignatureVerifier verifier) {
    return bytes.length == PING_BYTES
        && (int) INT.get(bytes, 0) == PONG_TAG
        && verifier.verify(bytes, 36, 32, bytes, 68, bytes, 4);
  }

  /// Returns whether a request has a valid signature of its sender.
  static boolean isSigned(byte[] request, SignatureVerifier verifier) {
    byte[] message = signedBytes(request);
    return verifier.verify(
        message, 0, message.length, request, SIGNATURE_OFFSET, request, SENDER_OFFSET);
  }

  private static byte[] signedBytes(byte[] request) {
    byte[] message = new byte[request.length - Signature.LENGTH];
    System.arraycopy(request, 0, message, 0, SIGNATURE_OFFSET);
    System.arraycopy(
        request, SENDER_OFFSET, message, SIGNATURE_OFFSET, request.length - SENDER_OFFSET);
    return message;
  }

  /// Returns the hash that the pong for this token must contain.
  static byte[] pongHash(byte[] token, int offset) {
    MessageDigest sha256 = Digests.sha256();
    sha256.update(PONG_HASH_PREFIX);
    sha256.update(token, offset, 32);
    return sha256.digest();
  }
}
