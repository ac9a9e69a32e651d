package org.vexor.runtime.io;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.vexor.runtime.status.ConfigException;

/// Text files as people's editors save them: UTF-8 with or without a byte-order mark, UTF-16 with
/// one, lines that end in any way. A pipe is as good as a file, and is read once.
public final class TextFile {
  /// More than any text that people write or an RPC node answers with.
  private static final int MOST_BYTES = 64 * 1024 * 1024;

  private static final char MARK = '\uFEFF';

  /// Spaces of all kinds, the no-break ones that web pages and word processors leave among them.
  private static final String SPACES = "[\\h\\s]+";

  private TextFile() {}

  /// The text, without a mark; each line ends with `\n`.
  ///
  /// @throws ConfigException when it cannot be read, with the place and what mends it
  public static String read(Path file) throws ConfigException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(MOST_BYTES + 1);
    } catch (IOException e) {
      throw new ConfigException("cannot read " + file + ": " + FileFailure.why(e), e);
    }
    if (bytes.length > MOST_BYTES) {
      throw new ConfigException(
          file + " exceeds the maximum of " + MOST_BYTES + " bytes; check the path");
    }
    return decode(file.toString(), bytes);
  }

  /// The lines of the text, without their ends.
  ///
  /// @throws ConfigException when it cannot be read, with the place and what mends it
  public static List<String> lines(Path file) throws ConfigException {
    return read(file).lines().toList();
  }

  /// The words of a line, `most` of them: the last is then the rest of the line as it stands, inner
  /// spaces and all. Spaces at both ends do not count; a line of nothing else has no words.
  public static List<String> words(String line, int most) {
    String text = line.replaceAll("^" + SPACES + "|" + SPACES + "$", "");
    return text.isEmpty() ? List.of() : List.of(text.split(SPACES, most));
  }

  /// The text that some bytes are; see [#read].
  ///
  /// @param name of the file, for messages
  /// @throws ConfigException when they are no text
  public static String decode(String name, byte[] bytes) throws ConfigException {
    Charset charset = charset(bytes);
    CharsetDecoder decoder =
        charset
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPORT)
            .onUnmappableCharacter(CodingErrorAction.REPORT);
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length + 1);
    CoderResult result = decoder.decode(in, out, true);
    String text = out.flip().toString();
    if (result.isError()) {
      throw new ConfigException(
          "%s, line %d: byte 0x%02x is not valid %s; save the file as UTF-8"
              .formatted(name, line(text), bytes[in.position()], charset));
    }
    int zero = text.indexOf('\0');
    if (zero >= 0) {
      throw new ConfigException(
          name
              + ", line "
              + line(text.substring(0, zero))
              + ": not a text file; save the file as UTF-8");
    }
    return (text.indexOf(MARK) == 0 ? text.substring(1) : text)
        .replace("\r\n", "\n")
        .replace('\r', '\n');
  }

  private static Charset charset(byte[] bytes) {
    int mark = bytes.length < 2 ? 0 : ((bytes[0] & 0xff) << 8) | (bytes[1] & 0xff);
    return switch (mark) {
      case 0xfeff -> StandardCharsets.UTF_16BE;
      case 0xfffe -> StandardCharsets.UTF_16LE;
      default -> StandardCharsets.UTF_8;
    };
  }

  private static long line(String before) {
    return 1 + before.chars().filter(each -> each == '\n').count();
  }
}
