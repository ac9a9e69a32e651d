package org.vexor.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StoredFilesTest {
  @ParameterizedTest
  @CsvSource({
    "ledger/index, ledger: index: permission denied",
    "ledger, ledger: permission denied"
  })
  void describesARelativeAndAnAbsolutePathAlike(Path file, String expected) {
    for (Path reported : new Path[] {file, file.toAbsolutePath()}) {
      var failure = new AccessDeniedException(reported.toString());
      assertEquals(expected, StoredFiles.describe(Path.of("ledger"), failure));
    }
  }
}
