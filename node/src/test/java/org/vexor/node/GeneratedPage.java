package org.vexor.node;

import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// Builds and verifies the generated part of a page in `docs`. That part runs from a marker comment
/// to the end of the page; the text above the marker is written by hand.
public final class GeneratedPage {
  private static final String UPDATE_PROPERTY = "vexor.docs.update";
  private static final String MARKER = "<!-- Generated";

  private final StringBuilder text = new StringBuilder();

  /// Appends a Markdown paragraph or heading.
  public void paragraph(String markdown) {
    text.append('\n').append(markdown).append('\n');
  }

  /// Appends a table, unless it has no rows. Fails if a cell is longer than 160 characters.
  public void table(List<String> header, List<List<String>> rows) {
    if (!rows.isEmpty()) {
      paragraph(row(header) + "\n|" + "---|".repeat(header.size()));
      rows.forEach(cells -> text.append(row(cells)).append('\n'));
    }
  }

  private static String row(List<String> cells) {
    cells.forEach(cell -> assertTrue(cell.length() <= 160, "too long for a table cell: " + cell));
    return cells.stream()
        .map(cell -> cell.replace("|", "\\|"))
        .collect(Collectors.joining(" | ", "| ", " |"));
  }

  /// Fails if the page on disk differs from the generated text. With `-Dvexor.docs.update=true`,
  /// rewrites the page instead.
  ///
  /// @param name the page's file name in `docs`
  /// @param test the calling test, which the marker comment names as the way to update the page
  public void verify(String name, Class<?> test) throws IOException {
    Path file = Path.of("..", "docs", name);
    String actual = Files.readString(file);
    String fix = "run %s with -D%s=true".formatted(test.getSimpleName(), UPDATE_PROPERTY);
    String expected =
        actual.substring(0, actual.indexOf(MARKER))
            + MARKER
            + " from here on; to update, "
            + fix
            + " -->\n"
            + text;
    if (Boolean.getBoolean(UPDATE_PROPERTY)) {
      Files.writeString(file, expected);
    } else {
      assertIterableEquals(
          expected.lines().toList(), actual.lines().toList(), name + " is out of date: " + fix);
    }
  }
}
