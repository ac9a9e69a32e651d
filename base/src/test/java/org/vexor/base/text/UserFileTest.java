package org.vexor.base.text;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UserFileTest {
  /// The text has an odd length in bytes and repeats, so a chunk ends at each of its positions.
  @Test
  void decodesAcrossChunkBoundaries() {
    String text = "\uFEFFa\r\n\uD83D\uDE00\r\uFEFF\u00e9\uFEFFbc\n";
    String expected = "a\n\uD83D\uDE00\n\u00e9\uFEFFbc\n";
    for (Charset charset : List.of(UTF_8, UTF_16LE)) {
      assertEquals(expected.repeat(9_000), UserFile.decode(text.repeat(9_000).getBytes(charset)));
    }
  }

  @Test
  void reportsTheLineOfATruncatedCharacter() {
    byte[] whole = ("a\r\n".repeat(9_000) + "\u00e9").getBytes(UTF_8);
    byte[] truncated = Arrays.copyOf(whole, whole.length - 1);
    var error = assertThrows(IllegalArgumentException.class, () -> UserFile.decode(truncated));
    assertEquals("line 9001: not valid UTF-8; save the file as UTF-8", error.getMessage());
    assertEquals("a\n".repeat(9_000) + "\uFFFD", UserFile.decodeLeniently(truncated));
  }

  @Test
  void opensUtf16AndRefusesInvalidBytes(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "\uFEFF\u00e9", UTF_16LE);
    try (Reader text = UserFile.SETTINGS.open(file)) {
      assertEquals("\u00e9", text.readAllAsString());
    }
    try (Reader text = UserFile.SETTINGS.open(Files.write(file, new byte[] {'a', (byte) 0xe9}))) {
      var error = assertThrows(IllegalArgumentException.class, text::readAllAsString);
      assertEquals("not valid UTF-8; save the file as UTF-8", error.getMessage());
    }
  }

  @Test
  void limitsAFileThatGrowsWhileItIsRead(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "a");
    try (Reader text = UserFile.SECRET.open(file)) {
      Files.writeString(file, "a".repeat((64 << 10) + 1));
      assertThrows(IllegalArgumentException.class, text::readAllAsString);
    }
  }
}
