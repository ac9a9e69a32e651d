package org.vexor.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that the messages in docs/troubleshooting.md still exist in the product's sources. In a
/// quoted message, `…` stands for variable text; the fixed parts must all occur in the same source
/// file.
final class TroubleshootingPageTest {
  private static final Path ROOT = Path.of("..");

  /// Matches a quoted message in the first column of a Markdown table.
  private static final Pattern MESSAGE = Pattern.compile("(?m)^\\| `([^`]+)`");

  private static final Pattern COMMENT = Pattern.compile("(?m)^ *//.*");

  /// Matches the `" + "` between two parts of a split string literal.
  private static final Pattern CONCATENATION = Pattern.compile("\"\\s*\\+\\s*\"");

  @Test
  void everyQuotedMessageExists() throws IOException {
    String page = Files.readString(ROOT.resolve("docs/troubleshooting.md"));
    var missing =
        new ArrayList<>(MESSAGE.matcher(page).results().map(row -> row.group(1)).toList());
    assertFalse(missing.isEmpty(), "the page quotes no messages");
    for (Path file : sources()) {
      String code = COMMENT.matcher(Files.readString(file)).replaceAll("");
      String joined = CONCATENATION.matcher(code).replaceAll("");
      missing.removeIf(message -> Stream.of(message.split("…", -1)).allMatch(joined::contains));
    }
    assertEquals(List.of(), missing, "messages that no source file contains");
  }

  private static List<Path> sources() throws IOException {
    var sources = new ArrayList<Path>();
    try (var modules = Files.newDirectoryStream(ROOT)) {
      for (Path module : modules) {
        Path main = module.resolve("src/main/java");
        if (Files.isDirectory(main) && !module.endsWith("bench") && !module.endsWith("testkit")) {
          try (Stream<Path> files = Files.walk(main)) {
            files.filter(Files::isRegularFile).forEach(sources::add);
          }
        }
      }
    }
    return sources;
  }
}
