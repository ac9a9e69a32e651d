package org.vexor.base;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/// Writes files atomically and durably: to a temporary file, which is synced and renamed, followed
/// by a sync of the directory (fsync(2)). A reader, or a restart after a power failure, sees either
/// the previous content or all of the new. Thread-safe.
public final class DurableFile {
  /// Permissions for a file that contains a secret.
  public static final FileAttribute<?> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private static final int BUFFER_BYTES = 1 << 16;

  /// A temporary file that has not been written for this long was left by a crash.
  private static final Duration ABANDONED_AFTER = Duration.ofMinutes(10);

  /// Produces the content of a file.
  @FunctionalInterface
  public interface Content {
    /// Writes to a buffered stream, without closing it.
    void writeTo(OutputStream out) throws IOException;
  }

  private DurableFile() {}

  /// Creates or replaces a file.
  public static void replace(Path file, byte[] bytes, FileAttribute<?>... attributes)
      throws IOException {
    replace(file, out -> out.write(bytes), attributes);
  }

  /// Creates or replaces a file with streamed content. A device, pipe or socket is not replaced.
  public static void replace(Path file, Content content, FileAttribute<?>... attributes)
      throws IOException {
    if (Files.exists(file) && Files.readAttributes(file, BasicFileAttributes.class).isOther()) {
      throw new FileSystemException(file.toString(), null, "not a regular file");
    }
    Path temporary = temporaryFor(file);
    write(temporary, content, attributes);
    try {
      move(temporary, file);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /// Creates a file. On a file system without hard links this is durable, but not atomic.
  ///
  /// @throws FileAlreadyExistsException if the file exists
  public static void create(Path file, byte[] bytes, FileAttribute<?>... attributes)
      throws IOException {
    Path temporary = temporaryFor(file);
    write(temporary, out -> out.write(bytes), attributes);
    try {
      Files.createLink(file, temporary); // unlike rename(2), link(2) never replaces a file
    } catch (FileAlreadyExistsException e) {
      throw e;
    } catch (FileSystemException | UnsupportedOperationException _) {
      write(file, out -> out.write(bytes), attributes);
    } finally {
      Files.deleteIfExists(temporary);
    }
    syncDirectory(directoryOf(file));
  }

  /// Creates a file that takes long to write. No part of it remains after a failure, or if a signal
  /// ends the process. Each call retains a path until the JVM exits, so it is only for commands.
  ///
  /// @throws FileAlreadyExistsException if the file exists once the content is written
  public static void createLarge(Path file, Content content) throws IOException {
    Path temporary = temporaryFor(file);
    temporary.toFile().deleteOnExit();
    try {
      write(temporary, content);
      Files.move(temporary, file);
    } finally {
      Files.deleteIfExists(temporary);
    }
    syncDirectory(directoryOf(file));
  }

  /// Renames a file within a file system, replacing the target, and syncs the target's directory.
  public static void move(Path source, Path target) throws IOException {
    Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
    syncDirectory(directoryOf(target));
  }

  /// Creates a directory and its missing parents, and makes their names durable.
  public static Path createDirectories(Path directory) throws IOException {
    Path absolute = directory.toAbsolutePath();
    Path existing = absolute;
    while (!Files.exists(existing)) {
      existing = directoryOf(existing);
    }
    Files.createDirectories(directory);
    for (Path created = absolute; !created.equals(existing); created = directoryOf(created)) {
      syncDirectory(directoryOf(created));
    }
    return directory;
  }

  /// Makes the creation, renaming and deletion of a directory's files durable. Does nothing if the
  /// directory is not readable, or its file system cannot sync directories.
  public static void syncDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, READ)) {
      Shutdown.deferInterrupt(() -> channel.force(true));
    } catch (IOException e) {
      if (!(e instanceof AccessDeniedException) && !"Invalid argument".equals(e.getMessage())) {
        throw e;
      }
    }
  }

  /// Creates, writes and syncs a file; deletes it on failure.
  private static void write(Path file, Content content, FileAttribute<?>... attributes)
      throws IOException {
    FileChannel channel = FileChannel.open(file, Set.of(CREATE_NEW, WRITE), attributes);
    try (channel) {
      var out = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
      // Threads save their state while they shut down.
      Shutdown.deferInterrupt(
          () -> {
            content.writeTo(out);
            out.flush();
            channel.force(true);
          });
    } catch (IOException | RuntimeException e) {
      Files.deleteIfExists(file);
      throw e;
    }
  }

  /// A unique name beside the file, since several processes may write it. Deletes abandoned ones.
  private static Path temporaryFor(Path file) throws IOException {
    String prefix = "." + file.getFileName() + ".";
    var name = Pattern.compile(Pattern.quote(prefix) + "[0-9a-f]{16}\\.new").asMatchPredicate();
    long oldestMs = System.currentTimeMillis() - ABANDONED_AFTER.toMillis();
    try {
      for (Path each :
          StoredFiles.list(
              directoryOf(file), entry -> name.test(String.valueOf(entry.getFileName())))) {
        if (each.toFile().lastModified() < oldestMs) {
          Files.deleteIfExists(each);
        }
      }
    } catch (AccessDeniedException _) {
      // The directory may still be writable; if not, creating the file reports it.
    }
    return file.resolveSibling(
        prefix + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong()) + ".new");
  }

  private static Path directoryOf(Path file) {
    return Objects.requireNonNullElse(file.toAbsolutePath().getParent(), file);
  }
}
