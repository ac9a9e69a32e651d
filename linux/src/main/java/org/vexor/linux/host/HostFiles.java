package org.vexor.linux.host;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Reads procfs and sysfs files below a root directory.
///
/// @param root `/`, or a fake root in tests
public record HostFiles(Path root) {
  private static final int BUFFER_BYTES = 1 << 16;

  /// Returns the files of this host.
  public static HostFiles here() {
    return new HostFiles(Path.of("/"));
  }

  /// Reads a file.
  ///
  /// @param path relative to the root, such as `proc/meminfo`
  public Reading read(String path) {
    Path file = root.resolve(path);
    try {
      return new Reading.Value(text(file));
    } catch (NoSuchFileException e) {
      return new Reading.Absent();
    } catch (AccessDeniedException e) {
      return new Reading.Refused("no permission to read /" + path);
    } catch (FileSystemException e) {
      // ENOTDIR, where a path component is a file, counts as absent.
      return Files.exists(file, LinkOption.NOFOLLOW_LINKS)
          ? new Reading.Refused("reading /" + path + ": " + e.getReason())
          : new Reading.Absent();
    } catch (IOException e) {
      return new Reading.Refused("reading /" + path + ": " + e.getMessage());
    }
  }

  /// Reads with a large buffer from the start. A numeric sysctl returns data only to the first
  /// read, however short, and then reports EOF (proc_dointvec).
  private static String text(Path file) throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try (SeekableByteChannel channel = Files.newByteChannel(file)) {
      ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
      while (channel.read(buffer) >= 0) {
        text.write(buffer.array(), 0, buffer.position());
        buffer.clear();
      }
    }
    // Mostly ASCII, but names may hold any bytes, which ISO-8859-1 always decodes.
    return text.toString(StandardCharsets.ISO_8859_1).strip();
  }

  /// Reads a sysctl.
  ///
  /// @param name such as `kernel.io_uring_disabled`
  public Reading sysctl(String name) {
    return read("proc/sys/" + name.replace('.', '/'));
  }

  /// Returns whether a file or directory exists and is visible to this process.
  public boolean has(String path) {
    return Files.exists(root.resolve(path), LinkOption.NOFOLLOW_LINKS);
  }
}
