package org.vexor.solana.bls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import supranational.blst.P1;

/// The native part of blst, which comes in its jar for Linux, macOS and Windows.
public final class BlsLibrary {
  private static final String FOLDER = "/blst@";

  private static final Optional<String> FAULT = tryLoad();

  private BlsLibrary() {}

  /// Why this machine cannot sign and verify by BLS; empty when it can.
  public static Optional<String> fault() {
    return FAULT;
  }

  /// @throws IllegalStateException naming the fault, when there is one
  static void load() {
    if (FAULT.isPresent()) {
      throw new IllegalStateException("cannot load the BLS library: " + FAULT.get());
    }
  }

  private static Optional<String> tryLoad() {
    try {
      var _ = new P1();
      tidy();
      return Optional.empty();
    } catch (LinkageError | RuntimeException e) {
      Throwable cause = e.getCause();
      return Optional.of(String.valueOf(cause == null ? e : cause));
    }
  }

  /// The library unpacks itself into a folder that is deleted when the process ends in order. On
  /// Linux a loaded file can go at once, so that nothing stays behind whatever ends the process.
  private static void tidy() {
    try (Stream<String> maps = Files.lines(Path.of("/proc/self/maps"))) {
      List<Path> files =
          maps.filter(line -> line.contains(FOLDER))
              .map(line -> Path.of(line.substring(line.indexOf('/'))))
              .distinct()
              .toList();
      for (Path file : files) {
        if (Files.deleteIfExists(file)) {
          boolean _ = Files.deleteIfExists(file.resolveSibling(""));
        }
      }
    } catch (IOException | RuntimeException _) {
      // Then it goes with the process.
    }
  }
}
