package org.vexor.runtime.io;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FileFailureTest {
  @ParameterizedTest
  @CsvSource({
    "/a/b, no such file",
    "cannot read /a/b: /a/b, cannot read /a/b: no such file",
    "create it with mkdir /a/b, create it with mkdir /a/b",
    "cannot read: /c/a/b, cannot read: /c/a/b"
  })
  void replacesOnlyThePathThatStandsForTheCause(String message, String expected) {
    assertEquals(
        expected, FileFailure.explain(new IOException(message, new NoSuchFileException("/a/b"))));
  }
}
