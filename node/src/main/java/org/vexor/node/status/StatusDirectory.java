package org.vexor.node.status;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.vexor.base.StoredFiles;
import org.vexor.base.text.Environment;

/// The private directory of a user's status sockets, the Unix sockets that `vexor status` queries.
/// By default, a process creates its socket there as `PID.sock`. The directory is `/run/vexor` for
/// root, and otherwise `$XDG_RUNTIME_DIR/vexor` or, without that variable, `/tmp/vexor-UID`.
final class StatusDirectory {
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rwx------");
  private static final String SUFFIX = ".sock";

  private final Path directory;

  StatusDirectory(Path directory) {
    this.directory = directory;
  }

  /// The directory of this process's user.
  static StatusDirectory ofThisUser() {
    return new StatusDirectory(locate(uid(), Environment.PROCESS, Path.of("/")));
  }

  /// Returns the readable directories under `/tmp` and `/run/user` in which a process of this user
  /// may have its socket (for root, those of all users), and those of the systemd services. The
  /// result may include the directory of [#ofThisUser].
  ///
  /// These directories must be searched because a node may have been started with a different
  /// `XDG_RUNTIME_DIR`, or with none, as when `vexor run --user` switches from root to this user.
  static List<StatusDirectory> alternatives() {
    return alternatives(uid(), Path.of("/"));
  }

  static List<StatusDirectory> alternatives(long uid, Path root) {
    String uidGlob = uid == 0 ? "[0-9]*" : Long.toString(uid);
    return Stream.of(
            list(root.resolve("tmp"), "vexor-" + uidGlob).stream(),
            list(root.resolve("run/user"), uidGlob).stream().map(each -> each.resolve("vexor")),
            Stream.of(root.resolve("run/vexor"), root.resolve("run/vexor-proxy")))
        .flatMap(paths -> paths)
        .filter(
            each -> Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS) && Files.isReadable(each))
        .map(StatusDirectory::new)
        .toList();
  }

  private static List<Path> list(Path directory, String glob) {
    var matcher = directory.getFileSystem().getPathMatcher("glob:" + glob);
    try {
      return StoredFiles.list(directory, entry -> matcher.matches(entry.getFileName()));
    } catch (IOException _) {
      return List.of(); // The directory does not exist on this host, or is unreadable.
    }
  }

  /// Returns the path of the socket directory for a user.
  ///
  /// @param root the file system root, which tests replace
  static Path locate(long uid, Map<String, String> environment, Path root) {
    if (uid == 0) {
      return root.resolve("run/vexor");
    }
    String runtimeDirectory = environment.getOrDefault("XDG_RUNTIME_DIR", "");
    return runtimeDirectory.isEmpty()
        ? root.resolve("tmp/vexor-" + uid)
        : root.resolve(Path.of("/").relativize(Path.of(runtimeDirectory))).resolve("vexor");
  }

  private static long uid() {
    try {
      return ((Number) Files.getAttribute(Path.of("/proc/self"), "unix:uid")).longValue();
    } catch (IOException | UnsupportedOperationException e) {
      // Without /proc, any stable number will do for the directory name.
      return Integer.toUnsignedLong(System.getProperty("user.name", "").hashCode());
    }
  }

  Path path() {
    return directory;
  }

  /// Returns the path of the status socket of the process `pid`.
  Path socket(long pid) {
    return directory.resolve(pid + SUFFIX);
  }

  /// Creates the directory if it is missing.
  ///
  /// @throws StatusException if that fails, or the directory is not private to this user
  void createIfMissing() throws StatusException {
    try {
      Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    } catch (FileAlreadyExistsException e) {
      StatusServer.requirePrivateDirectory(socket(0), /* checksOwner= */ true);
    } catch (IOException | UnsupportedOperationException e) {
      throw new StatusException(
          "cannot create the status socket directory " + directory + ": " + e, e);
    }
  }

  /// Returns the sockets that may be in use: those named after a running process, and those whose
  /// name is not a PID.
  ///
  /// @throws StatusException if the directory is unreadable
  List<Path> candidateSockets() throws StatusException {
    return sockets().stream().filter(socket -> !isStale(socket)).toList();
  }

  /// Removes the sockets that are named after a PID that no running process has.
  ///
  /// @throws StatusException if the directory is unreadable, or a socket cannot be removed
  void removeStaleSockets() throws StatusException {
    try {
      for (Path socket : sockets()) {
        if (isStale(socket)) {
          Files.deleteIfExists(socket);
        }
      }
    } catch (IOException e) {
      throw new StatusException(
          "cannot remove stale status sockets from " + directory + ": " + e, e);
    }
  }

  private List<Path> sockets() throws StatusException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try {
      return StoredFiles.list(directory, entry -> entry.toString().endsWith(SUFFIX)).stream()
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new StatusException(
          "cannot list the status socket directory " + directory + ": " + e, e);
    }
  }

  private static boolean isStale(Path socket) {
    String name = socket.getFileName().toString();
    String pid = name.substring(0, name.length() - SUFFIX.length());
    return pid.matches("\\d{1,9}") && ProcessHandle.of(Long.parseLong(pid)).isEmpty();
  }
}
