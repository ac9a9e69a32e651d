package org.vexor.serve.stream.nats;

import com.google.common.io.BaseEncoding;
import io.nats.client.AuthHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.base.text.UserFile;
import org.vexor.runtime.io.FileFailure;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;

/// A `.creds` file: a user JWT and an NKey seed. The client's own reader needs Bouncy Castle.
public final class NatsCredentials implements AuthHandler {
  private static final Pattern JWT = Pattern.compile("BEGIN NATS USER JWT-+\\s+([\\w.=-]+)");
  private static final Pattern SEED =
      Pattern.compile("BEGIN USER NKEY SEED-+\\s+(SU[A-Z2-7]{56})\\b");
  private static final int SEED_PREFIX_BYTES = 2;

  private final String jwt;
  private final Keypair key;

  public NatsCredentials(Path file) throws IOException {
    String text;
    try {
      text = UserFile.SECRET.read(file);
    } catch (IllegalArgumentException e) {
      throw new IOException("--nats-creds " + file + ": " + e.getMessage(), e);
    } catch (IOException e) {
      throw new IOException("--nats-creds " + file + ": " + FileFailure.why(e), e);
    }
    Matcher token = JWT.matcher(text);
    Matcher seed = SEED.matcher(text);
    if (!token.find() || !seed.find()) {
      throw new IOException(
          "--nats-creds "
              + file
              + ": expected a user JWT and an NKey seed, as from 'nsc generate creds'");
    }
    jwt = token.group(1);
    byte[] decoded = BaseEncoding.base32().omitPadding().decode(seed.group(1));
    key =
        Keypair.fromSeed(
            Arrays.copyOfRange(
                decoded, SEED_PREFIX_BYTES, SEED_PREFIX_BYTES + Keypair.SEED_LENGTH));
  }

  @Override
  public byte[] sign(byte[] nonce) {
    return new Ed25519Signer(key).sign(nonce).bytes();
  }

  /// The JWT names the key.
  @Override
  public char[] getID() {
    return new char[0];
  }

  @Override
  public char[] getJWT() {
    return jwt.toCharArray();
  }
}
