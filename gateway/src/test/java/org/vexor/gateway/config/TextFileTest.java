package org.vexor.gateway.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.base.text.TextLine;
import org.vexor.runtime.io.TextFile;
import org.vexor.runtime.status.ConfigException;

final class TextFileTest {
  private static final String BOM = "\uFEFF";

  @TempDir private Path directory;

  private Path file(String text, Charset charset) throws Exception {
    return Files.write(directory.resolve("bücher.txt"), text.getBytes(charset));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void readsEveryEncodingAndLineEnding(String end) throws Exception {
    String text = "über = 1" + end + "name = \"Zoë\"" + end;
    List<String> lines = List.of("über = 1", "name = \"Zoë\"");
    assertEquals(lines, TextFile.lines(file(text, StandardCharsets.UTF_8)));
    assertEquals(lines, TextFile.lines(file(BOM + text, StandardCharsets.UTF_8)));
    assertEquals(lines, TextFile.lines(file(BOM + text, StandardCharsets.UTF_16LE)));
    assertEquals(lines, TextFile.lines(file(BOM + text, StandardCharsets.UTF_16BE)));
  }

  @Test
  void reportsInvalidTextWithItsLineAndTheFix() throws Exception {
    assertRefused(
        "line 2: not valid UTF-8; save the file as UTF-8",
        file("a = 1\nb = \"ü\"", StandardCharsets.ISO_8859_1));
    assertRefused("line 1: not a text file", file("a = 1", StandardCharsets.UTF_16LE));
  }

  @Test
  void reportsAMissingFile() {
    assertRefused("none.toml: no such file", directory.resolve("none.toml"));
    assertRefused(": Is a directory", directory);
  }

  private static void assertRefused(String expected, Path file) {
    String message =
        String.valueOf(
            assertThrows(ConfigException.class, () -> TextFile.lines(file)).getMessage());
    assertTrue(message.contains(expected) && message.contains(file.toString()), message);
  }

  @Property(tries = 200)
  void anyTextRoundTripsInEachEncoding(@ForAll String text) throws Exception {
    boolean isEncodable =
        StandardCharsets.UTF_8.newEncoder().canEncode(text) && text.indexOf(0) < 0;
    if (isEncodable && !text.contains(BOM)) {
      String lines = text.replace("\r\n", "\n").replace('\r', '\n');
      for (Charset charset :
          List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
        assertEquals(lines, TextFile.decode("file", (BOM + text).getBytes(charset)));
      }
    }
  }

  @FuzzTest(maxDuration = "5s")
  void anyBytesAreTextOrRefused(byte[] bytes) {
    try {
      String text = TextFile.decode("file", bytes);
      assertFalse(text.contains("\r"));
      TextLine.of(text).forEach(line -> assertFalse(line.words().isEmpty()));
    } catch (ConfigException refused) {
      assertTrue(String.valueOf(refused.getMessage()).contains("save the file as UTF-8"));
    }
  }
}
