package org.vexor.base.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class PathResolverTest {
  private final PathResolver paths = new PathResolver(Path.of("/srv"), "/home/a");

  @Test
  void expandsOnlyALeadingTilde() {
    assertEquals(Path.of("/home/a"), paths.resolve("~"));
    assertEquals(Path.of("/home/a/b"), paths.resolve("~//b"));
    assertEquals(Path.of("/srv/b/~"), paths.resolve("b/~"));
    assertEquals(Path.of("/b"), paths.resolve("/b"));
    assertEquals(Path.of("b"), PathResolver.PROCESS.resolve("b"));
  }

  @Test
  void refusesATildeThatItCannotExpand() {
    assertThrows(InvalidPathException.class, () -> paths.resolve("~b/c"));
    // The JDK's user.home for a user without an entry in /etc/passwd.
    assertThrows(
        InvalidPathException.class, () -> new PathResolver(Path.of(""), "?").resolve("~/b"));
  }
}
