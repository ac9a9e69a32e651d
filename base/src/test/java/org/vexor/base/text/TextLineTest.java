package org.vexor.base.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.util.List;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

final class TextLineTest {
  @Test
  void skipsCommentsAndKeepsLineNumbers() {
    assertEquals(
        List.of(new TextLine(3, "a b#c #d"), new TextLine(4, "\"e # f\"")),
        TextLine.of("#x\n\u00a0\n a b#c #d # \"y\" \n\"e # f\" #").toList());
  }

  @Test
  void splitsAtTheFirstSeparator() {
    assertEquals(
        List.of("a;b", "1,5", "", "\"c\""), new TextLine(1, "\"a;b\"; 1,5;;\"\"\"c\"\"\"").cells());
    assertEquals(List.of("a", "b c"), new TextLine(1, "a \u00a0\"b c\"").cells());
  }

  @Test
  void aSecretIsNeverGuessed() {
    assertEquals("#abc", TextLine.secret(" #abc \n\n"));
    assertEquals("abc", TextLine.secret("# token\nabc"));
    for (String ambiguous : List.of("", "a\nb", "abc # token", "# token")) {
      assertThrows(IllegalArgumentException.class, () -> TextLine.secret(ambiguous));
    }
  }

  @Property(tries = 200)
  void quotedCellsRoundTrip(
      @ForAll @Size(min = 1, max = 5) List<@Chars({'a', '"', ';', ',', '#', '='}) String> cells) {
    String row =
        cells.stream()
            .map(cell -> '"' + cell.replace("\"", "\"\"") + '"')
            .collect(Collectors.joining(";"));
    assertEquals(cells, TextLine.of(row).findFirst().orElseThrow().cells());
  }

  @Property(tries = 200)
  void escapedTextIsOneLineWithoutControlCharacters(@ForAll String text) {
    assertTrue(Printable.line(text + "\n\033[2J").chars().noneMatch(Character::isISOControl));
  }

  @Test
  void anEndlessStreamIsRefused() {
    InputStream endless =
        new InputStream() {
          @Override
          public int read() {
            return 'a';
          }

          @Override
          public int read(byte[] into, int offset, int length) {
            return length;
          }
        };
    assertThrows(IllegalArgumentException.class, () -> UserFile.SECRET.bytes(endless));
  }
}
