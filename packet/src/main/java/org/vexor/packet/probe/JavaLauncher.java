package org.vexor.packet.probe;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.vexor.linux.KernelException;
import org.vexor.linux.host.HostFiles;
import org.vexor.linux.process.FileCapabilities;

/// The `java` executable of this process, for diagnosing its file capabilities.
///
/// An executable with file capabilities runs in secure-execution mode (AT_SECURE). The dynamic
/// loader then ignores LD_LIBRARY_PATH, and ignores `$ORIGIN` outside its trusted directories
/// (glibc, elf/dl-load.c). Debian trusts /lib and /usr/lib, so a JDK in /usr/lib/jvm starts; other
/// distributions trust /lib64 and /usr/lib64. A JDK anywhere else fails with "libjli.so: cannot
/// open shared object file", unless that library is in ldconfig's cache.
///
/// @param program the real path of the executable, with symbolic links resolved
/// @param capabilities the executable's file capabilities, if any
/// @param nosuid whether its file system is mounted nosuid, which disables file capabilities
/// @param findable whether the loader is known to find `libjli.so` in secure-execution mode: the
///   library is in ldconfig's cache or, on Debian, under /lib or /usr/lib
public record JavaLauncher(
    Path program, Optional<FileCapabilities> capabilities, boolean nosuid, boolean findable) {
  /// The directories that Debian's dynamic loader trusts in secure-execution mode.
  private static final List<String> TRUSTED_DIRECTORIES = List.of("/lib/", "/usr/lib/");

  // Field indexes in a line of /proc/self/mounts.
  private static final int MOUNT_POINT = 1;
  private static final int MOUNT_OPTIONS = 3;

  /// Inspects the `java` executable of the running JVM. Returns empty if it does not exist or
  /// cannot be inspected.
  public static Optional<JavaLauncher> here(HostFiles files) {
    return at(Path.of(System.getProperty("java.home", "/"), "bin", "java"), files);
  }

  /// Inspects a `java` executable. Returns empty if it does not exist or cannot be inspected.
  static Optional<JavaLauncher> at(Path java, HostFiles files) {
    try {
      Path program = java.toRealPath();
      return Optional.of(
          new JavaLauncher(
              program,
              FileCapabilities.of(program),
              isNosuid(program, files),
              canLoaderFindLibjli(libraries(program), files)));
    } catch (IOException | KernelException e) {
      return Optional.empty();
    }
  }

  private static Path libraries(Path program) {
    Path home = program.resolveSibling("..").normalize();
    return home.resolve("lib");
  }

  /// Returns the directory that contains `libjli.so`.
  public Path libraries() {
    return libraries(program);
  }

  /// Returns whether the file system that holds `program` is mounted nosuid.
  private static boolean isNosuid(Path program, HostFiles files) {
    String longestMountPoint = "";
    boolean nosuid = false;
    for (String line : files.read("proc/self/mounts").value().orElse("").lines().toList()) {
      String[] fields = line.split(" ", -1);
      if (fields.length > MOUNT_OPTIONS
          && program.startsWith(fields[MOUNT_POINT])
          && fields[MOUNT_POINT].length() >= longestMountPoint.length()) {
        longestMountPoint = fields[MOUNT_POINT];
        nosuid = List.of(fields[MOUNT_OPTIONS].split(",", -1)).contains("nosuid");
      }
    }
    return nosuid;
  }

  private static boolean canLoaderFindLibjli(Path libraries, HostFiles files) {
    // Entries in /etc/ld.so.conf.d take effect only through ldconfig's cache, which contains
    // NUL-terminated paths.
    String cache = files.read("etc/ld.so.cache").value().orElse("");
    boolean trusted =
        files.has("etc/debian_version")
            && TRUSTED_DIRECTORIES.stream().anyMatch(libraries.toString()::startsWith);
    return trusted || cache.contains(libraries.resolve("libjli.so") + "\0");
  }
}
