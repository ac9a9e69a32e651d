package org.vexor.base.net;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Optional;
import org.vexor.base.text.UserFile;

/// The file of a server's Unix socket, which only this user and root can reach. Messages are meant
/// for the user. Thread-safe.
///
/// @param option the option that sets the path
public record UnixSocketFile(Path path, String option) {
  /// The file type bits of a file's mode, and their value for a socket (inode(7)).
  private static final int S_IFMT = 0xf000;

  private static final int S_IFSOCK = 0xc000;

  /// Returns the path of an address in gRPC's forms `unix:PATH` and `unix://ABSOLUTE_PATH`, or
  /// empty for any other address.
  public static Optional<String> pathOf(String address) {
    return address.startsWith("unix:")
        ? Optional.of(address.replaceFirst("^unix:(//(?=/))?", ""))
        : Optional.empty();
  }

  /// Checks that the socket's directory has mode 0700, and is not a symbolic link.
  ///
  /// @param checksOwner false if the server will run as another user
  public void requirePrivateDirectory(boolean checksOwner) throws IOException {
    Path directory = Objects.requireNonNullElse(path.toAbsolutePath().getParent(), path);
    PosixFileAttributes attributes;
    try {
      attributes =
          Files.readAttributes(directory, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    } catch (NoSuchFileException e) {
      throw new IOException(
          "the directory of %s does not exist; create it with install -d -m 700 -o USER %s"
              .formatted(option, directory),
          e);
    } catch (IOException e) {
      throw new IOException(
          "cannot check the permissions of the directory %s of %s: %s"
              .formatted(directory, option, UserFile.reason(e)),
          e);
    }
    if (!attributes.isDirectory()
        || (checksOwner && !attributes.owner().equals(Files.getOwner(Path.of("/proc/self"))))
        || !attributes.permissions().equals(PosixFilePermissions.fromString("rwx------"))) {
      throw new IOException(
          "the socket directory %s must be owned by the user that Vexor runs as, have mode 0700 and not be a symbolic link; create a directory for the socket with install -d -m 700 -o USER DIR, and set %s to a path in it"
              .formatted(directory, option));
    }
  }

  /// Checks the directory, and deletes a socket on which no process listens. Call it before
  /// binding.
  ///
  /// @throws IOException if the path is a socket in use, or another type of file
  public void prepare() throws IOException {
    requirePrivateDirectory(/* checksOwner= */ true);
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    int mode = (int) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
    if ((mode & S_IFMT) != S_IFSOCK) {
      throw new IOException(
          path + " exists and is not a socket; choose another path with " + option);
    }
    if (hasListener()) {
      throw new IOException(
          path + " is in use by another process; choose another path with " + option);
    }
    Files.deleteIfExists(path);
  }

  /// Sets the mode of the bound socket to 0600.
  public void restrict() throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
  }

  /// Deletes the socket of a server that has stopped, and logs a failure.
  public void delete() {
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      System.getLogger(UnixSocketFile.class.getName())
          .log(System.Logger.Level.WARNING, "cannot remove the socket " + path + ": " + e);
    }
  }

  private boolean hasListener() throws IOException {
    try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      // A blocking connect would wait indefinitely if the listener's backlog is full.
      probe.configureBlocking(false);
      probe.connect(UnixDomainSocketAddress.of(path));
      return true;
    } catch (ConnectException _) {
      return false;
    }
  }
}
