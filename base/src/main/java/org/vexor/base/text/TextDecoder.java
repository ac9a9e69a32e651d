package org.vexor.base.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Decodes the text of a [UserFile] incrementally. It converts line endings to `\n`, and removes a
/// byte-order mark at the start of any line, which concatenated files have. Not thread-safe.
final class TextDecoder extends Reader {
  private static final char BYTE_ORDER_MARK = '\uFEFF';
  private static final int CHUNK_BYTES = 8_192;

  private final InputStream in;
  private final boolean isStrict;
  private final LongConsumer checkSize;
  private final ByteBuffer bytes = ByteBuffer.allocate(CHUNK_BYTES).flip();
  private final CharBuffer chars = CharBuffer.allocate(CHUNK_BYTES).flip();
  private @Nullable CharsetDecoder decoder;
  private long totalBytes;
  private long line = 1;
  private char previous = '\n';
  private boolean isEnded;

  /// Creates a reader, which closes `in` when it is closed.
  ///
  /// @param isStrict whether invalid bytes and NUL characters cause an `IllegalArgumentException`
  /// @param checkSize called with the number of bytes read so far; may throw
  TextDecoder(InputStream in, boolean isStrict, LongConsumer checkSize) {
    this.in = in;
    this.isStrict = isStrict;
    this.checkSize = checkSize;
  }

  @Override
  public int read(char[] target, int offset, int length) throws IOException {
    while (length > 0 && !chars.hasRemaining()) {
      if (isEnded) {
        return -1;
      }
      decodeChunk();
    }
    int count = Math.min(length, chars.remaining());
    chars.get(target, offset, count);
    return count;
  }

  private void decodeChunk() throws IOException {
    bytes.compact();
    int count = in.readNBytes(bytes.array(), bytes.position(), bytes.remaining());
    isEnded = count < bytes.remaining();
    bytes.position(bytes.position() + count).flip();
    totalBytes += count;
    checkSize.accept(totalBytes);
    if (decoder == null) {
      decoder =
          charset()
              .newDecoder()
              .onMalformedInput(isStrict ? CodingErrorAction.REPORT : CodingErrorAction.REPLACE);
    }
    CoderResult result = decoder.decode(bytes, chars.clear(), isEnded);
    normalize();
    if (result.isError()) {
      throw invalid("not valid " + decoder.charset());
    }
  }

  private Charset charset() {
    return switch (bytes.remaining() < 2 ? 0 : bytes.getChar(0)) {
      case 0xfeff -> StandardCharsets.UTF_16BE;
      case 0xfffe -> StandardCharsets.UTF_16LE;
      default -> StandardCharsets.UTF_8;
    };
  }

  /// Rewrites the decoded characters in place, and prepares them for reading.
  private void normalize() {
    int count = chars.position();
    chars.clear();
    for (int i = 0; i < count; i++) {
      char c = chars.get(i);
      if (c == '\0' && isStrict) {
        throw invalid("not a text file");
      }
      boolean isLineStart = previous == '\n' || previous == '\r';
      if (c == '\r' || (c == '\n' && previous != '\r')) {
        chars.put('\n');
        line++;
      } else if (c != '\n' && !(c == BYTE_ORDER_MARK && isLineStart)) {
        chars.put(c);
      }
      previous = c;
    }
    chars.flip();
  }

  private IllegalArgumentException invalid(String problem) {
    return new IllegalArgumentException(
        "line " + line + ": " + problem + "; save the file as UTF-8");
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
