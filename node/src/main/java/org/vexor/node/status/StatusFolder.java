package org.vexor.node.status;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// The folder of this user's sockets, one for each running process: `PID.sock`. Nobody else can
/// enter it.
///
/// | user | folder |
/// |---|---|
/// | root | `/run/vexor` |
/// | with XDG_RUNTIME_DIR | `$XDG_RUNTIME_DIR/vexor` |
/// | others | `/tmp/vexor-UID` |
final class StatusFolder {
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rwx------");
  private static final String SUFFIX = ".sock";

  private final Path folder;

  StatusFolder(Path folder) {
    this.folder = folder;
  }

  /// That of the user of this process.
  static StatusFolder ofThisUser() {
    return new StatusFolder(place(uid(), System.getenv(), Path.of("/")));
  }

  /// The other directories in which a node may have its socket: a process started with `--user` has
  /// no `XDG_RUNTIME_DIR`, and root may query the nodes of all users.
  static List<StatusFolder> alternatives() {
    return alternatives(uid(), Path.of("/"));
  }

  static List<StatusFolder> alternatives(long uid, Path root) {
    String user = uid == 0 ? "[0-9]*" : Long.toString(uid);
    return Stream.concat(
            list(root.resolve("tmp"), "vexor-" + user).stream(),
            list(root.resolve("run/user"), user).stream().map(each -> each.resolve("vexor")))
        .filter(
            each -> Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS) && Files.isReadable(each))
        .map(StatusFolder::new)
        .toList();
  }

  private static List<Path> list(Path directory, String glob) {
    var found = new ArrayList<Path>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
      entries.forEach(found::add);
    } catch (IOException | DirectoryIteratorException _) {
      return List.of(); // a location that this host does not have
    }
    return found;
  }

  /// @param root of the file system, so that a test can have its own
  static Path place(long uid, Map<String, String> environment, Path root) {
    if (uid == 0) {
      return root.resolve("run/vexor");
    }
    String runtime = environment.getOrDefault("XDG_RUNTIME_DIR", "");
    return runtime.isEmpty()
        ? root.resolve("tmp/vexor-" + uid)
        : root.resolve(Path.of("/").relativize(Path.of(runtime))).resolve("vexor");
  }

  private static long uid() {
    try {
      return ((Number) Files.getAttribute(Path.of("/proc/self"), "unix:uid")).longValue();
    } catch (IOException | UnsupportedOperationException e) {
      // Only a part of a name where there is no /proc: any that is the same each time will do.
      return Integer.toUnsignedLong(System.getProperty("user.name", "").hashCode());
    }
  }

  Path path() {
    return folder;
  }

  /// The socket of a process.
  Path socket(long pid) {
    return folder.resolve(pid + SUFFIX);
  }

  /// Makes the folder if it is not there.
  ///
  /// @throws StatusException when it cannot be made, or is another's or open to others
  void prepare() throws StatusException {
    try {
      Files.createDirectory(folder, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    } catch (FileAlreadyExistsException e) {
      requirePrivate(folder);
    } catch (IOException | UnsupportedOperationException e) {
      throw new StatusException(
          "cannot create the status socket directory " + folder + ": " + e, e);
    }
  }

  /// @throws StatusException unless it is a folder of this user that nobody else can enter
  static void requirePrivate(Path folder) throws StatusException {
    try {
      PosixFileAttributes found =
          Files.readAttributes(folder, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      boolean ours = found.owner().equals(Files.getOwner(Path.of("/proc/self")));
      if (!found.isDirectory() || !ours || !found.permissions().equals(OWNER_ONLY)) {
        throw new StatusException(
            "the status socket directory %s must be accessible only to this user; run chmod 700 %s, or remove it"
                .formatted(folder, folder));
      }
    } catch (IOException | UnsupportedOperationException e) {
      throw new StatusException(
          "cannot check the permissions of the status socket directory " + folder + ": " + e, e);
    }
  }

  /// Sockets that may have a node behind them: those of processes that are alive, and those with
  /// another name, as of a service that was given one. Changes nothing.
  ///
  /// @throws StatusException when the folder cannot be read
  List<Path> alive() throws StatusException {
    return sockets().stream().filter(socket -> !isLeftBehind(socket)).toList();
  }

  /// Removes sockets that processes left here under their numbers, and that are dead now.
  ///
  /// @throws StatusException when the folder cannot be read
  void clean() throws StatusException {
    try {
      for (Path socket : sockets()) {
        if (isLeftBehind(socket)) {
          Files.deleteIfExists(socket);
        }
      }
    } catch (IOException e) {
      throw new StatusException("cannot remove stale status sockets from " + folder + ": " + e, e);
    }
  }

  private List<Path> sockets() throws StatusException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> sockets = Files.newDirectoryStream(folder, "*" + SUFFIX)) {
      sockets.forEach(found::add);
    } catch (IOException | DirectoryIteratorException e) {
      throw new StatusException("cannot list the status socket directory " + folder + ": " + e, e);
    }
    found.sort(null);
    return found;
  }

  private static boolean isLeftBehind(Path socket) {
    String name = socket.getFileName().toString();
    String pid = name.substring(0, name.length() - SUFFIX.length());
    return pid.matches("\\d{1,9}") && ProcessHandle.of(Long.parseLong(pid)).isEmpty();
  }
}
