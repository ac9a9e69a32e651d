package org.vexor.solana.bls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import supranational.blst.P1;

/// Loads the native blst library, which its jar provides for Linux, macOS and Windows.
public final class BlsLibrary {
  private static final String EXTRACTION_DIRECTORY = "/blst@";

  private static final Optional<String> LOAD_ERROR = tryLoad();

  private BlsLibrary() {}

  /// Returns why the library could not be loaded, or empty if BLS is available.
  public static Optional<String> fault() {
    return LOAD_ERROR;
  }

  /// @throws IllegalStateException if the library could not be loaded
  static void load() {
    if (LOAD_ERROR.isPresent()) {
      throw new IllegalStateException(
          "cannot load the native BLS library (tech.pegasys:jblst): " + LOAD_ERROR.get());
    }
  }

  private static Optional<String> tryLoad() {
    try {
      var _ = new P1();
      deleteExtractedFile();
      return Optional.empty();
    } catch (LinkageError | RuntimeException e) {
      Throwable cause = e.getCause();
      return Optional.of(String.valueOf(cause == null ? e : cause));
    }
  }

  /// Deletes the extracted library. blst does so only on a clean exit, but Linux allows deleting a
  /// loaded file at once, so that a crash leaves nothing behind.
  private static void deleteExtractedFile() {
    try (Stream<String> maps = Files.lines(Path.of("/proc/self/maps"))) {
      List<Path> files =
          maps.filter(line -> line.contains(EXTRACTION_DIRECTORY))
              .map(line -> Path.of(line.substring(line.indexOf('/'))))
              .distinct()
              .toList();
      for (Path file : files) {
        if (Files.deleteIfExists(file)) {
          boolean _ = Files.deleteIfExists(file.resolveSibling(""));
        }
      }
    } catch (IOException | RuntimeException _) {
      // blst then deletes it on exit.
    }
  }
}
