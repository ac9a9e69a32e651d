package org.vexor.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks docs/libraries.md against the examples.
final class LibrariesPageTest {
  @Test
  void eachExampleIsQuotedVerbatimOrLinked() throws IOException {
    String page = Files.readString(Path.of("../docs/libraries.md"));
    Path sources = Path.of("src/main/java/org/vexor/examples");
    try (Stream<Path> files = Files.list(sources)) {
      List<String> missing =
          files
              .filter(Files::isRegularFile)
              .filter(file -> !file.endsWith("package-info.java"))
              .filter(file -> !page.contains(program(file)) && !page.contains(file + ")"))
              .map(file -> file.getFileName().toString())
              .toList();
      assertEquals(List.of(), missing, "examples that are neither quoted verbatim nor linked");
    }
  }

  private static String program(Path file) {
    try {
      String source = Files.readString(file);
      return source.substring(source.indexOf("public final class")).strip();
    } catch (IOException e) {
      throw new AssertionError(file.toString(), e);
    }
  }
}
