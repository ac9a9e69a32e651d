package org.vexor.testkit;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Captured data and test vectors. Those that this project generated are in `testkit/fixtures`.
/// Those of other projects are not in the repository: `-Dvexor.fixtures=DIR` names their directory,
/// and a test that needs a missing one is skipped with the reason. Any other missing fixture fails
/// the test.
public final class Fixtures {
  private static final String PROPERTY = "vexor.fixtures";
  private static final List<String> EXTERNAL_DIRECTORIES =
      List.of("agave/", "firedancer/", "radiance/", "sig/");

  private Fixtures() {}

  /// Returns the path of a Solana fixture, or skips the calling test if an external one is missing.
  public static Path solana(String name) {
    if (EXTERNAL_DIRECTORIES.stream().noneMatch(name::startsWith)) {
      Path stored = committed().resolve(name);
      assertTrue(Files.exists(stored), () -> "missing committed fixture " + stored);
      return stored;
    }
    Path file = root().resolve("solana").resolve(name);
    assumeTrue(
        Files.exists(file),
        () -> "no fixture " + file + "; to run this test: -D" + PROPERTY + "=DIR");
    return file;
  }

  /// Returns the content of the file that [#solana] resolves.
  public static byte[] solanaBytes(String name) {
    try {
      return Files.readAllBytes(solana(name));
    } catch (IOException e) {
      throw new UncheckedIOException("fixture " + name, e);
    }
  }

  /// Copies a resource in the package of `owner` to a new file.
  public static void copyResource(Class<?> owner, String name, Path target) throws IOException {
    try (InputStream resource = owner.getResourceAsStream(name)) {
      Files.copy(Objects.requireNonNull(resource, name), target);
    }
  }

  /// Returns the reason why the external fixtures are unavailable, if they are.
  public static Optional<String> missing() {
    Path directory = root().resolve("solana");
    return Files.isDirectory(directory)
        ? Optional.empty()
        : Optional.of("no fixtures in " + directory + "; to run this test: -D" + PROPERTY + "=DIR");
  }

  /// Tests run in their module's directory, or in the repository root.
  private static Path committed() {
    Path directory = Path.of("testkit", "fixtures");
    return (Files.isDirectory(directory) ? directory : Path.of("..").resolve(directory))
        .toAbsolutePath()
        .normalize();
  }

  private static Path root() {
    return Path.of(System.getProperty(PROPERTY, "../shared/fixtures"));
  }
}
