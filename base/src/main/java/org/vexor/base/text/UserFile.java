package org.vexor.base.text;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/// The reader of every file that a user saves, with a size limit for each kind. Text is UTF-8, or
/// UTF-16 with a byte-order mark, and has any line endings. A pipe works too. Thread-safe.
///
/// Invalid content causes an `IllegalArgumentException` whose message gives the line and the fix.
/// It never quotes the content, and the caller adds the name of the file.
public enum UserFile {
  /// A keypair, a token or NATS credentials.
  SECRET(64 << 10),
  /// Certificates and private keys.
  PEM(4 << 20),
  /// Settings, and lists of credentials, names or transactions.
  SETTINGS(8 << 20),
  /// Stakes, rank maps and leader schedules. A schedule of mainnet has about 40 MiB.
  CLUSTER_DATA(64 << 20);

  /// Concatenated files have a byte-order mark at the start of a later line too.
  private static final Pattern BYTE_ORDER_MARK = Pattern.compile("(?md)^\uFEFF");

  private static final String FIX = "; save the file as UTF-8";

  private final int maxBytes;

  UserFile(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /// The size limit with its unit, such as `4 MiB`.
  public String limit() {
    return maxBytes < 1 << 20 ? (maxBytes >> 10) + " KiB" : (maxBytes >> 20) + " MiB";
  }

  /// Reads and [decodes][#decode] a file.
  public String read(Path file) throws IOException {
    return decode(bytes(file));
  }

  /// Opens a file for decoding in parts, so that its text is never in memory at once. The text is
  /// not [normalized][#normalize], and an encoding error has no line number.
  public Reader open(Path file) throws IOException {
    requireWithinLimit(Files.size(file)); // 0 for a pipe
    var limited =
        new FilterInputStream(Files.newInputStream(file)) {
          private long totalBytes;

          @Override
          public int read(byte[] target, int offset, int length) throws IOException {
            int count = super.read(target, offset, length);
            totalBytes += Math.max(count, 0);
            requireWithinLimit(totalBytes);
            return count;
          }
        };
    return new YamlUnicodeReader(limited) {
      @Override
      public int read(char[] target, int offset, int length) throws IOException {
        try {
          return super.read(target, offset, length);
        } catch (CharacterCodingException e) {
          throw new IllegalArgumentException("not valid " + getEncoding() + FIX, e);
        }
      }
    };
  }

  /// Reads a file that may be binary.
  public byte[] bytes(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      requireWithinLimit(Files.size(file)); // 0 for a pipe
      return bytes(in);
    }
  }

  /// Reads a stream to its end, and leaves it open.
  public byte[] bytes(InputStream in) throws IOException {
    byte[] bytes = in.readNBytes(maxBytes + 1);
    requireWithinLimit(bytes.length);
    return bytes;
  }

  private void requireWithinLimit(long size) {
    if (size > maxBytes) {
      throw new IllegalArgumentException(
          "too large: exceeds the maximum of " + limit() + "; check the path");
    }
  }

  /// Describes a file error without the file's name, such as "no such file". The JDK's message is
  /// often only the path.
  public static String reason(IOException failure) {
    return switch (failure) {
      case NoSuchFileException _ -> "no such file";
      case AccessDeniedException _ -> "permission denied";
      case NotDirectoryException _ -> "not a directory";
      case FileAlreadyExistsException _ -> "file exists";
      case FileSystemException system when system.getReason() != null ->
          String.valueOf(system.getReason());
      default -> String.valueOf(failure.getMessage());
    };
  }

  /// Decodes and [normalizes][#normalize] text.
  public static String decode(byte[] bytes) {
    var text = new YamlUnicodeReader(new ByteArrayInputStream(bytes));
    try {
      return normalize(text.readAllAsString());
    } catch (IOException _) {
      throw invalid(decodeLeniently(bytes), '\uFFFD', "not valid " + text.getEncoding());
    }
  }

  /// Like [#decode], but replaces invalid bytes. For formats such as PEM, which ignore the text
  /// around their ASCII content.
  public static String decodeLeniently(byte[] bytes) {
    try (var text = new YamlUnicodeReader(new ByteArrayInputStream(bytes))) {
      int _ = text.read(new char[0]); // consumes only the byte-order mark
      return withUnixLines(new String(bytes, text.getEncoding()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the text with `\n` line endings and no byte-order marks. NUL characters are refused.
  public static String normalize(String text) {
    if (text.indexOf('\0') >= 0) {
      throw invalid(text, '\0', "not a text file");
    }
    return withUnixLines(text);
  }

  private static String withUnixLines(String text) {
    return BYTE_ORDER_MARK.matcher(text.replace("\r\n", "\n").replace('\r', '\n')).replaceAll("");
  }

  /// An exception that names the first line with the character `invalid`.
  private static IllegalArgumentException invalid(String text, char invalid, String problem) {
    long line = text.substring(0, text.indexOf(invalid) + 1).lines().count();
    return new IllegalArgumentException("line " + line + ": " + problem + FIX);
  }
}
