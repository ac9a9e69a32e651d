package org.vexor.node.cli.send;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.vexor.base.StoredFiles;
import org.vexor.base.text.UserFile;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.solana.transaction.TransactionView;

/// Reads the keypairs and transactions that are specified on the command line.
public final class TransactionFiles {

  /// An argument of this length or more is treated as an encoded transaction, never as a path.
  private static final int PATH_LENGTH_LIMIT = 1_024;

  /// The length in base64 of the smallest signed transaction, which has 134 bytes.
  private static final int MIN_ENCODED_LENGTH = 179;

  /// Longer inline text is not quoted in an error message, since it may be a secret key.
  private static final int MAX_QUOTED_LENGTH = 40;

  private TransactionFiles() {}

  /// Reads a keypair file.
  ///
  /// @param option the option that specified the file, for error messages
  public static Keypair keypair(String option, Path file) throws ConfigException {
    return ConfigException.parse(option + " " + file, () -> KeypairFile.read(file));
  }

  /// Reads exactly one transaction; see [#transactions].
  public static TransactionView transaction(String source) throws ConfigException {
    List<TransactionView> views = transactions(source, System.in);
    if (views.size() > 1) {
      throw new ConfigException(source + " has " + views.size() + " transactions; expected one");
    }
    return views.getFirst();
  }

  private static boolean mayBeFile(Path path) {
    try {
      return StoredFiles.exists(path);
    } catch (AccessDeniedException _) {
      // Reading it reports the error. In an inaccessible working directory, every name is denied.
      return path.isAbsolute() || Files.isExecutable(Path.of("."));
    } catch (IOException _) {
      // An encoded transaction may exceed the length of a file name.
      return looksLikePath(path.toString()) || path.toString().length() < MIN_ENCODED_LENGTH;
    }
  }

  private static boolean looksLikePath(String source) {
    boolean isRelativePath =
        source.length() < MIN_ENCODED_LENGTH && source.matches(".*[_-].*|[a-z0-9]+/[a-z0-9/]+");
    return (isRelativePath || source.contains(".") || source.startsWith("/"))
        && source.length() < PATH_LENGTH_LIMIT;
  }

  /// Reads and sanitizes one or more transactions, in any encoding that [TransactionText] supports.
  ///
  /// @param source a file, `-` for standard input, or the encoded text itself
  static List<TransactionView> transactions(String source, InputStream standardInput)
      throws ConfigException {
    boolean isFile =
        !source.equals("-") && source.length() < PATH_LENGTH_LIMIT && mayBeFile(Path.of(source));
    // The name is empty if the argument is the encoded text itself.
    String sourceName = source.equals("-") ? "standard input" : isFile ? source : "";
    try {
      if (sourceName.isEmpty()) {
        return TransactionText.read(source.getBytes(StandardCharsets.UTF_8));
      }
      return TransactionText.read(
          isFile
              ? UserFile.SETTINGS.bytes(Path.of(source))
              : UserFile.SETTINGS.bytes(standardInput));
    } catch (IOException e) {
      throw new ConfigException(sourceName + " cannot be read: " + UserFile.reason(e), e);
    } catch (IllegalArgumentException e) {
      if (!sourceName.isEmpty()) {
        throw new ConfigException(sourceName + ": " + e.getMessage(), e);
      }
      if (looksLikePath(source)) {
        throw new ConfigException(source + ": no such file", e);
      }
      String name =
          source.length() <= MAX_QUOTED_LENGTH
              ? source
              : "the argument of " + source.length() + " characters";
      throw new ConfigException(name + ": " + e.getMessage(), e);
    }
  }
}
