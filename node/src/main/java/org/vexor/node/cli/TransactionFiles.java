package org.vexor.node.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.solana.transaction.TransactionView;

/// Reads what commands are given to sign with and to send.
final class TransactionFiles {
  /// JSON takes most: five characters a byte.
  private static final int MOST_BYTES = 32 * 1024;

  private static final int LONGEST_NAME = 1_024;
  private static final int LONGEST_SHOWN = 60;

  private TransactionFiles() {}

  static Keypair keypair(String option, Path file) throws UserException {
    try {
      return KeypairFile.read(file);
    } catch (IOException | IllegalArgumentException e) {
      throw new UserException(option + " " + file + ": " + e.getMessage(), e);
    }
  }

  /// The same, with the standard input of this process.
  static TransactionView transaction(String given) throws UserException {
    return transaction(given, System.in);
  }

  /// A transaction that is sane as far as its bytes tell, in any form of [TransactionText].
  ///
  /// @param given a file, `-` for standard input, or the text itself
  static TransactionView transaction(String given, InputStream standardInput) throws UserException {
    boolean isFile = given.length() < LONGEST_NAME && Files.exists(Path.of(given));
    String name = given.equals("-") ? "standard input" : isFile ? given : "";
    try {
      if (name.isEmpty()) {
        return TransactionText.read(given.getBytes(StandardCharsets.UTF_8));
      }
      try (InputStream in = isFile ? Files.newInputStream(Path.of(given)) : standardInput) {
        byte[] content = in.readNBytes(MOST_BYTES + 1);
        if (content.length > MOST_BYTES) {
          throw new UserException(name + " exceeds the maximum transaction size");
        }
        return TransactionText.read(content);
      }
    } catch (IOException e) {
      throw new UserException(name + " cannot be read: " + e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      if (!name.isEmpty()) {
        throw new UserException(name + ": " + e.getMessage(), e);
      }
      String start =
          given.length() < LONGEST_SHOWN ? given : given.substring(0, LONGEST_SHOWN) + "...";
      throw new UserException(
          (given.contains(".") || given.startsWith("/")) && given.length() < LONGEST_NAME
              ? start + ": no such file"
              : start + ": " + e.getMessage(),
          e);
    }
  }
}
