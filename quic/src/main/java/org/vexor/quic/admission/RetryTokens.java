package org.vexor.quic.admission;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.function.LongSupplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Issues and validates the tokens of Retry packets (RFC 9000 §8.1.2). A token proves that its
/// sender receives packets at its address and port, and carries the original connection ID. It
/// consists of these fields:
///
/// - the format version (1 byte)
/// - the expiry time in milliseconds (8 bytes)
/// - an HMAC-SHA256 over the version, expiry time, address, port and connection ID (32 bytes)
/// - the original connection ID (0 to 20 bytes)
///
/// Thread-safe. Instances with the same key accept each other's tokens.
final class RetryTokens {
  /// The offset of the original connection ID in a token. Netty requires the ID to be the last
  /// field.
  static final int CONNECTION_ID_OFFSET = 1 + Long.BYTES + 32;

  static final int MAX_LENGTH_BYTES = CONNECTION_ID_OFFSET + 20;
  static final int KEY_LENGTH_BYTES = 32;

  private static final byte VERSION = 1;
  private static final int MAC_OFFSET = 1 + Long.BYTES;
  private static final String ALGORITHM = "HmacSHA256";

  private final Mac mac;
  private final long lifetimeMs;
  private final LongSupplier monotonicMs;

  /// Creates an issuer and validator of tokens.
  ///
  /// @param key 32 secret random bytes
  /// @param monotonicMs a monotonic clock in milliseconds, which all users of the key share
  RetryTokens(byte[] key, long lifetimeMs, LongSupplier monotonicMs) {
    try {
      mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(key, ALGORITHM));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK lacks " + ALGORITHM, e);
    }
    this.lifetimeMs = lifetimeMs;
    this.monotonicMs = monotonicMs;
  }

  /// Issues a token for an Initial packet that came from `address` and has the destination
  /// connection ID `connectionId`.
  byte[] issue(InetSocketAddress address, byte[] connectionId) {
    long expiryMs = monotonicMs.getAsLong() + lifetimeMs;
    return ByteBuffer.allocate(CONNECTION_ID_OFFSET + connectionId.length)
        .put(VERSION)
        .putLong(expiryMs)
        .put(computeMac(expiryMs, address, connectionId))
        .put(connectionId)
        .array();
  }

  /// Validates the format, MAC and expiry time of a token that was received from `address`.
  TokenVerdict check(byte[] token, InetSocketAddress address) {
    if (token.length < CONNECTION_ID_OFFSET
        || token.length > MAX_LENGTH_BYTES
        || token[0] != VERSION) {
      return TokenVerdict.MALFORMED;
    }
    long expiryMs = expiryMs(token);
    byte[] receivedMac = Arrays.copyOfRange(token, MAC_OFFSET, CONNECTION_ID_OFFSET);
    byte[] connectionId = Arrays.copyOfRange(token, CONNECTION_ID_OFFSET, token.length);
    if (!MessageDigest.isEqual(computeMac(expiryMs, address, connectionId), receivedMac)) {
      return TokenVerdict.BAD_MAC;
    }
    return monotonicMs.getAsLong() > expiryMs ? TokenVerdict.EXPIRED : TokenVerdict.VALID;
  }

  /// Returns the expiry time of a well-formed token.
  static long expiryMs(byte[] token) {
    return ByteBuffer.wrap(token).getLong(1);
  }

  /// Returns the first 8 bytes of a token's MAC, which identify a valid token for replay
  /// protection.
  static long tag(byte[] token) {
    return ByteBuffer.wrap(token).getLong(MAC_OFFSET);
  }

  private synchronized byte[] computeMac(
      long expiryMs, InetSocketAddress address, byte[] connectionId) {
    byte[] ip = address.getAddress().getAddress();
    mac.update(VERSION);
    mac.update(ByteBuffer.allocate(Long.BYTES).putLong(0, expiryMs));
    mac.update((byte) ip.length);
    mac.update(ip);
    mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, address.getPort()));
    return mac.doFinal(connectionId);
  }
}
