package org.vexor.linux.host;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A Linux kernel version.
///
/// @param release as printed by `uname -r`, such as `6.1.0-18-amd64`
public record KernelVersion(int major, int minor, String release) {
  private static final Pattern NUMBERS = Pattern.compile("(\\d{1,4})\\.(\\d{1,4}).*");

  /// Returns the running kernel's version, or empty without /proc.
  public static Optional<KernelVersion> read(HostFiles files) {
    return files.sysctl("kernel.osrelease").value().flatMap(KernelVersion::parse);
  }

  /// Parses a release string; empty if it does not start with `major.minor`.
  public static Optional<KernelVersion> parse(String release) {
    Matcher matcher = NUMBERS.matcher(release);
    return matcher.matches()
        ? Optional.of(
            new KernelVersion(
                Integer.parseInt(matcher.group(1)), Integer.parseInt(matcher.group(2)), release))
        : Optional.empty();
  }

  /// Returns whether this is the given version or later.
  public boolean isAtLeast(int wantedMajor, int wantedMinor) {
    return major > wantedMajor || (major == wantedMajor && minor >= wantedMinor);
  }
}
