package org.vexor.linux.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/// The privileges of this process, from /proc/self/status. Test the masks with [Capability#in].
///
/// @param effective the effective capabilities
/// @param permitted the capabilities that it can make effective
/// @param ambient the capabilities that programs it executes inherit
/// @param bounding the limit on the capabilities that it can gain by exec
/// @param seccomp the seccomp mode
/// @param noNewPrivileges whether exec ignores file capabilities and setuid
public record ProcessStatus(
    long effective,
    long permitted,
    long ambient,
    long bounding,
    Seccomp seccomp,
    boolean noNewPrivileges) {

  /// The seccomp mode. A filter can make calls that the kernel supports fail with EPERM or ENOSYS.
  public enum Seccomp {
    OFF,
    STRICT,
    FILTER,
    UNKNOWN
  }

  private static final Path STATUS = Path.of("/proc/self/status");

  /// Reads the status of the process's main thread.
  ///
  /// @throws UncheckedIOException without /proc
  public static ProcessStatus read() {
    try {
      return parse(Files.readAllLines(STATUS));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + STATUS + ": mount /proc", e);
    }
  }

  /// Parses the lines of a status file. A missing mask counts as empty.
  public static ProcessStatus parse(List<String> lines) {
    return new ProcessStatus(
        mask(lines, "CapEff:"),
        mask(lines, "CapPrm:"),
        mask(lines, "CapAmb:"),
        mask(lines, "CapBnd:"),
        switch (field(lines, "Seccomp:")) {
          case "0" -> Seccomp.OFF;
          case "1" -> Seccomp.STRICT;
          case "2" -> Seccomp.FILTER;
          default -> Seccomp.UNKNOWN;
        },
        field(lines, "NoNewPrivs:").equals("1"));
  }

  /// Returns whether a capability is effective.
  public boolean has(Capability capability) {
    return capability.in(effective);
  }

  private static long mask(List<String> lines, String name) {
    String hex = field(lines, name);
    return hex.isEmpty() ? 0 : HexFormat.fromHexDigitsToLong(hex);
  }

  private static String field(List<String> lines, String name) {
    for (String line : lines) {
      if (line.startsWith(name)) {
        return line.substring(name.length()).strip();
      }
    }
    return "";
  }
}
