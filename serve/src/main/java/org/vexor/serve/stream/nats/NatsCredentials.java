package org.vexor.serve.stream.nats;

import com.google.common.io.BaseEncoding;
import io.nats.client.AuthHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.base.text.UserFile;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;

/// Authenticates to NATS with a credentials file: a `.creds` file with a user JWT and an NKey seed,
/// or a file with the seed alone. It replaces the NATS client library's own implementation, which
/// needs Bouncy Castle.
public final class NatsCredentials implements AuthHandler {
  private static final Pattern JWT = Pattern.compile("BEGIN NATS USER JWT-+\\s+([\\w.=-]+)");
  private static final Pattern SEED = Pattern.compile("(?m)^\\s*(SU[A-Z2-7]{56})\\s*$");

  /// The number of type bytes that precede the Ed25519 seed in a decoded NKey seed.
  private static final int SEED_PREFIX_BYTES = 2;

  /// The prefix byte of a user's public NKey, which makes its base32 text start with `U`.
  private static final byte USER_PREFIX = (byte) (20 << 3);

  private static final int CRC16_POLYNOMIAL = 0x1021;

  /// The user JWT; an empty string if the file has only a seed.
  private final String jwt;

  private final Keypair key;

  public NatsCredentials(Path file) throws IOException {
    String text;
    try {
      text = UserFile.SECRET.read(file);
    } catch (IllegalArgumentException e) {
      throw new IOException("--nats-creds " + file + ": " + e.getMessage(), e);
    } catch (IOException e) {
      throw new IOException("--nats-creds " + file + ": " + UserFile.reason(e), e);
    }
    Matcher jwtMatcher = JWT.matcher(text);
    Matcher seedMatcher = SEED.matcher(text);
    if (!seedMatcher.find()) {
      throw new IOException(
          "--nats-creds "
              + file
              + ": expected a user's NKey seed, alone or with a JWT as from 'nsc generate creds'");
    }
    jwt = jwtMatcher.find() ? jwtMatcher.group(1) : "";
    byte[] decoded = BaseEncoding.base32().omitPadding().decode(seedMatcher.group(1));
    key =
        Keypair.fromSeed(
            Arrays.copyOfRange(
                decoded, SEED_PREFIX_BYTES, SEED_PREFIX_BYTES + Keypair.SEED_LENGTH));
  }

  @Override
  public byte[] sign(byte[] nonce) {
    return new Ed25519Signer(key).sign(nonce).bytes();
  }

  /// Returns the public NKey: a prefix byte, the public key and a CRC-16, encoded in base32.
  /// Returns an empty array if there is a JWT, which already contains the key.
  @Override
  public char[] getID() {
    if (!jwt.isEmpty()) {
      return new char[0];
    }
    ByteBuffer id =
        ByteBuffer.allocate(1 + Pubkey.LENGTH + Short.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    id.put(USER_PREFIX).put(key.publicKey().bytes());
    id.putShort(crc16(Arrays.copyOf(id.array(), id.position())));
    return BaseEncoding.base32().omitPadding().encode(id.array()).toCharArray();
  }

  /// CRC-16/XMODEM.
  private static short crc16(byte[] bytes) {
    int crc = 0;
    for (byte b : bytes) {
      crc ^= (b & 0xff) << Byte.SIZE;
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        crc = (crc & 0x8000) == 0 ? crc << 1 : crc << 1 ^ CRC16_POLYNOMIAL;
      }
    }
    return (short) crc;
  }

  @Override
  public char[] getJWT() {
    return jwt.toCharArray();
  }
}
