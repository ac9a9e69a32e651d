package org.vexor.solana.crypto;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.Arrays;
import org.apiguardian.api.API;
import org.vexor.base.DurableFile;
import org.vexor.base.text.UserFile;
import org.vexor.solana.Base58;
import org.vexor.solana.Pubkey;
import org.vexor.solana.json.JsonInput;

/// The Solana CLI's keypair file: a JSON array of the 32 seed bytes and the 32 public key bytes.
/// The base58 form that wallets export is also read. Error messages never contain the secret.
@API(status = API.Status.STABLE)
public final class KeypairFile {
  private static final int NUMBERS = Keypair.SEED_LENGTH + Pubkey.LENGTH;
  private static final String BASE58 = "[1-9A-HJ-NP-Za-km-z]{40,90}";

  private static final int MAX_CHARS = 4096; // 64 numbers with generous white space
  private static final JsonMapper MAPPER =
      JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

  private KeypairFile() {}

  /// Reads a keypair file.
  ///
  /// @throws IOException if it cannot be read
  /// @throws IllegalArgumentException if it does not contain a valid keypair
  public static Keypair read(Path file) throws IOException {
    try {
      return parse(UserFile.SECRET.bytes(file));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "invalid keypair file "
              + file
              + ": "
              + e.getMessage()
              + "; check the path, or restore the file from a backup: a new keypair is a different identity",
          e);
    }
  }

  /// Parses the content of a keypair file.
  ///
  /// @throws IllegalArgumentException if it is malformed, or the public key does not match the seed
  public static Keypair parse(byte[] json) {
    String content = UserFile.decode(json);
    if (content.length() > MAX_CHARS) {
      throw new IllegalArgumentException("larger than the maximum of " + MAX_CHARS + " characters");
    }
    String text = content.strip();
    if (text.isEmpty()) {
      throw new IllegalArgumentException("empty; expected an array of " + NUMBERS + " numbers");
    }
    byte[] bytes = text.matches(BASE58) ? fromBase58(text) : bytes(tree(text));
    Keypair keypair = Keypair.fromSeed(Arrays.copyOf(bytes, Keypair.SEED_LENGTH));
    Pubkey recorded = Pubkey.of(bytes, Keypair.SEED_LENGTH);
    Arrays.fill(bytes, (byte) 0);
    if (!recorded.equals(keypair.publicKey())) {
      throw new IllegalArgumentException(
          "the public key "
              + recorded
              + " does not match the secret key, whose public key is "
              + keypair.publicKey());
    }
    return keypair;
  }

  private static byte[] fromBase58(String text) {
    byte[] bytes;
    try {
      bytes = Base58.decode(text);
    } catch (IllegalArgumentException e) {
      // Without the cause: its message may quote part of a key.
      throw new IllegalArgumentException("neither JSON nor base58");
    }
    if (bytes.length != NUMBERS) {
      throw new IllegalArgumentException(
          "a base58 keypair must have " + NUMBERS + " bytes, got " + bytes.length);
    }
    return bytes;
  }

  private static JsonNode tree(String json) {
    try {
      return MAPPER.readTree(json);
    } catch (IOException e) {
      // Without the cause: its message may quote part of a key.
      throw new IllegalArgumentException("not JSON");
    }
  }

  private static byte[] bytes(JsonNode array) {
    if (!array.isArray() || array.size() != NUMBERS) {
      throw new IllegalArgumentException(
          array.isArray()
              ? "expected an array of " + NUMBERS + " numbers, got " + array.size()
              : "expected an array of " + NUMBERS + " numbers");
    }
    return JsonInput.bytes(array);
  }

  /// Atomically and durably writes a keypair file that only its owner can read.
  ///
  /// @param overwrite whether to replace an existing file
  /// @throws FileAlreadyExistsException if the file exists and `overwrite` is false
  /// @throws UnsupportedOperationException if the file system has no POSIX permissions
  public static void write(Path file, Keypair keypair, boolean overwrite) throws IOException {
    if (file.toAbsolutePath().getParent() == null) {
      throw new IllegalArgumentException("invalid keypair file path: " + file);
    }
    if (overwrite) {
      DurableFile.replace(file, text(keypair), DurableFile.OWNER_ONLY);
    } else {
      DurableFile.create(file, text(keypair), DurableFile.OWNER_ONLY);
    }
  }

  /// Generates a keypair and writes it; see [#write].
  public static Keypair generate(Path file, boolean overwrite) throws IOException {
    Keypair keypair = Keypair.generate();
    write(file, keypair, overwrite);
    return keypair;
  }

  private static byte[] text(Keypair keypair) {
    StringBuilder text = new StringBuilder(4 * NUMBERS + 2);
    char separator = '[';
    for (byte value : keypair.secretBytes()) {
      text.append(separator).append(value & 0xff);
      separator = ',';
    }
    return text.append(']').toString().getBytes(StandardCharsets.US_ASCII);
  }
}
