package org.vexor.solana.vector;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Chooses the width of vectors from the CPU's features. Thread-safe.
public final class VectorWidth {
  /// The flags of the first CPU in `/proc/cpuinfo`; empty if that file cannot be read.
  static final List<String> CPU_FLAGS = readFlags();

  private VectorWidth() {}

  /// Returns the fastest width, in bits, given the widest that HotSpot supports on this CPU.
  public static int fastest(int supportedBits) {
    return fastest(supportedBits, CPU_FLAGS);
  }

  /// Before Ice Lake, AVX-512 cannot permute bytes (VBMI), so Reed-Solomon takes twice as long at
  /// 512 bits as at 256. That width also lowers the core's clock.
  static int fastest(int supportedBits, List<String> cpuFlags) {
    return cpuFlags.contains("avx512f") && !cpuFlags.contains("avx512vbmi")
        ? Math.min(supportedBits, 256)
        : supportedBits;
  }

  private static List<String> readFlags() {
    try (Stream<String> lines =
        Files.lines(Path.of("/proc/cpuinfo"), StandardCharsets.ISO_8859_1)) {
      return lines
          .filter(line -> line.startsWith("flags") || line.startsWith("Features"))
          .findFirst()
          .map(line -> List.of(line.split("\\s+", -1)))
          .orElse(List.of());
    } catch (IOException | UncheckedIOException e) {
      System.getLogger(VectorWidth.class.getName())
          .log(System.Logger.Level.DEBUG, "cannot read the CPU's flags: " + e);
      return List.of();
    }
  }
}
