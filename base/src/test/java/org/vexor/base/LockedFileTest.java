package org.vexor.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LockedFileTest {
  @TempDir private Path directory;

  /// Tries to lock a file, and prints the result.
  static final class OtherProcess {
    private OtherProcess() {}

    static void main(String[] arguments) {
      try (var _ = LockedFile.open(Path.of(arguments[0]), "it")) {
        System.out.println("locked");
      } catch (IOException e) {
        System.out.println(e.getMessage());
      }
    }
  }

  private static String lockInOtherProcess(Path file) throws IOException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                OtherProcess.class.getName(),
                file.toString())
            .redirectErrorStream(true)
            .start();
    try (BufferedReader output = process.inputReader()) {
      return output.lines().toList().getLast();
    }
  }

  @Test
  void aRefusedSecondOpenKeepsTheLock() throws IOException {
    Path file = directory.resolve("lock");
    try (var _ = LockedFile.open(file, "it")) {
      for (Path name :
          List.of(
              file,
              Files.createSymbolicLink(directory.resolve("symbolic"), file),
              Files.createLink(directory.resolve("hard"), file))) {
        assertEquals(
            "it is already open in this process",
            assertThrows(IOException.class, () -> LockedFile.open(name, "it")).getMessage());
      }
      assertEquals(
          "it is locked by another process; stop that process first", lockInOtherProcess(file));
    }
    assertEquals("locked", lockInOtherProcess(file));
  }

  @Test
  void aLateCloseDoesNotAffectTheNextHolder() throws IOException {
    Path file = directory.resolve("lock");
    LockedFile first = LockedFile.open(file, "it");
    first.channel().close(); // as an interrupt does
    try (var _ = LockedFile.open(file, "it")) {
      first.close();
      assertThrows(IOException.class, () -> LockedFile.open(file, "it"));
    }
  }
}
