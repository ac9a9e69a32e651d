package org.vexor.base.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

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

  private static final String BYTE_ORDER_MARK = "\uFEFF";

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
      case FileAlreadyExistsException _ -> "file exists";
      case FileSystemException system when system.getReason() != null ->
          String.valueOf(system.getReason());
      default -> String.valueOf(failure.getMessage());
    };
  }

  /// Decodes text. The result has `\n` line endings and no byte-order marks.
  public static String decode(byte[] bytes) {
    Charset charset = charset(bytes);
    CharsetDecoder validator = charset.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer scratch = CharBuffer.allocate(4096);
    CoderResult result;
    do {
      result = validator.decode(in, scratch.clear(), true);
    } while (result.isOverflow());
    String text = normalize(new String(bytes, 0, in.position(), charset));
    int zero = text.indexOf('\0');
    if (zero >= 0) {
      throw invalid(text.substring(0, zero), "not a text file");
    }
    if (result.isError()) {
      throw invalid(text, "not valid " + charset);
    }
    return text;
  }

  /// Like [#decode], but replaces invalid bytes. For formats such as PEM, which ignore the text
  /// around their ASCII content.
  public static String decodeLeniently(byte[] bytes) {
    return normalize(new String(bytes, charset(bytes)));
  }

  private static Charset charset(byte[] bytes) {
    int mark = bytes.length < 2 ? 0 : ((bytes[0] & 0xff) << 8) | (bytes[1] & 0xff);
    return switch (mark) {
      case 0xfeff -> StandardCharsets.UTF_16BE;
      case 0xfffe -> StandardCharsets.UTF_16LE;
      default -> StandardCharsets.UTF_8;
    };
  }

  /// Concatenated files have a byte-order mark at the start of a later line as well.
  private static String normalize(String text) {
    return (text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text)
        .replace("\r\n", "\n")
        .replace('\r', '\n')
        .replace("\n" + BYTE_ORDER_MARK, "\n");
  }

  private static IllegalArgumentException invalid(String preceding, String problem) {
    long line = 1 + preceding.chars().filter(each -> each == '\n').count();
    return new IllegalArgumentException(
        "line " + line + ": " + problem + "; save the file as UTF-8");
  }
}
