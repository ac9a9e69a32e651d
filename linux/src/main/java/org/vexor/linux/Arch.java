package org.vexor.linux;

import java.util.Locale;

/// The supported CPU architectures. Both are 64-bit little-endian, and differ mainly in their
/// system call numbers.
public enum Arch {
  X86_64,
  AARCH64;

  private static final Arch CURRENT = of(System.getProperty("os.arch", ""));

  /// Returns the architecture of this JVM.
  public static Arch current() {
    return CURRENT;
  }

  /// Returns the architecture for a value of the `os.arch` system property.
  ///
  /// @throws UnsupportedOperationException for any other architecture, where only the
  ///   DatagramChannel backend works
  public static Arch of(String osArch) {
    return switch (osArch.toLowerCase(Locale.ROOT)) {
      case "amd64", "x86_64" -> X86_64;
      case "aarch64", "arm64" -> AARCH64;
      default ->
          throw new UnsupportedOperationException(
              "unsupported architecture " + osArch + ": Vexor needs x86_64 or aarch64");
    };
  }
}
