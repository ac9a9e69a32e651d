package org.vexor.base;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.vexor.base.text.UserFile;

/// Checks and lists files whose absence has a meaning, such as a marker or saved state.
public final class StoredFiles {
  private StoredFiles() {}

  /// Like [Files#exists], but does not treat an error as absence. Needs no file descriptor.
  ///
  /// @throws IOException if the file cannot be checked
  public static boolean exists(Path path) throws IOException {
    try {
      path.getFileSystem().provider().checkAccess(path);
      return true;
    } catch (NoSuchFileException _) {
      return false;
    }
  }

  /// Like [Files#isDirectory], but does not treat an error as absence.
  ///
  /// @throws IOException if the file cannot be checked
  public static boolean isDirectory(Path path) throws IOException {
    return exists(path) && Files.readAttributes(path, BasicFileAttributes.class).isDirectory();
  }

  /// Returns the matching entries of a directory. An error while reading it is a checked exception.
  public static List<Path> list(Path directory, DirectoryStream.Filter<Path> filter)
      throws IOException {
    List<Path> paths = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, filter)) {
      entries.forEach(paths::add);
    } catch (DirectoryIteratorException e) {
      throw Objects.requireNonNull(e.getCause());
    }
    return paths;
  }

  /// Describes a failure to use `directory` as "DIRECTORY: REASON" or "DIRECTORY: NAME: REASON".
  public static String describe(Path directory, IOException failure) {
    String entry = entryPrefix(directory, failure);
    boolean isOtherFile =
        Files.isRegularFile(directory)
            || (entry.isEmpty() && failure instanceof FileAlreadyExistsException);
    String reason = isOtherFile ? "not a directory" : entry + UserFile.reason(failure);
    boolean hasPath =
        entry.isEmpty()
            && (reason.startsWith(directory + ":") || reason.startsWith(directory + "/"));
    return hasPath ? reason : directory + ": " + reason;
  }

  /// Returns "NAME: " if the failure concerns a file inside `directory`, and else an empty string.
  public static String entryPrefix(Path directory, IOException failure) {
    String name = failure instanceof FileSystemException system ? system.getFile() : null;
    Path parent = directory.toAbsolutePath();
    Path file = name == null ? parent : directory.getFileSystem().getPath(name).toAbsolutePath();
    return file.startsWith(parent) && !file.equals(parent) ? parent.relativize(file) + ": " : "";
  }
}
