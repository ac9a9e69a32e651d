package org.vexor.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// Finds leaked file descriptors. A count would not do, since the JVM's own threads briefly open
/// files, such as those of the cgroup, at any time.
public final class Descriptors {
  private static final Path DIRECTORY = Path.of("/proc/self/fd");

  private Descriptors() {}

  /// Returns the number and the target of each open descriptor.
  public static Set<String> open() {
    Set<String> open = new TreeSet<>();
    for (String number : Objects.requireNonNull(DIRECTORY.toFile().list())) {
      try {
        open.add(number + " -> " + Files.readSymbolicLink(DIRECTORY.resolve(number)));
      } catch (NoSuchFileException _) {
        // Closed since the listing.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return open;
  }

  /// Fails if a descriptor stays open that is not in `before`, a result of [#open].
  public static void assertNoneOpenedSince(Set<String> before) {
    Await.until(
        Duration.ofSeconds(5),
        () -> "leaked descriptors: " + open().stream().filter(d -> !before.contains(d)).toList(),
        () -> before.containsAll(open()));
  }
}
