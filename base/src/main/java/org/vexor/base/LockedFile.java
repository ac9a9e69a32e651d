package org.vexor.base;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;

/// An open file with an exclusive lock, which is held until it is closed or the process exits.
/// Thread-safe.
///
/// Closing any descriptor of a file releases all of the process's locks on it (fcntl(2)). This
/// class therefore never opens a file that it has locked, and no other code may open that file.
public final class LockedFile implements Closeable {
  /// The channels of this process's locked files, by device and inode. Guarded by its own monitor.
  private static final Map<Object, FileChannel> LOCKED = new HashMap<>();

  private final Object key;
  private final FileChannel channel;

  private LockedFile(Object key, FileChannel channel) {
    this.key = key;
    this.channel = channel;
  }

  /// Opens or creates a file for reading and writing, and locks it without waiting.
  ///
  /// @param subject what the lock protects; it begins the message of a refusal
  /// @throws IOException if the file cannot be opened, or this or another process has locked it
  public static LockedFile open(Path file, String subject) throws IOException {
    synchronized (LOCKED) {
      if (isLockedHere(file)) {
        throw new IOException(subject + " is already open in this process");
      }
      FileChannel channel = FileChannel.open(file, CREATE, READ, WRITE);
      try {
        if (channel.tryLock() == null) {
          throw new IOException(subject + " is locked by another process; stop that process first");
        }
        var locked = new LockedFile(keyOf(file), channel);
        LOCKED.put(locked.key, channel);
        return locked;
      } catch (IOException | RuntimeException e) {
        channel.close();
        throw e;
      }
    }
  }

  private static boolean isLockedHere(Path file) throws IOException {
    try {
      // An interrupt closes a channel, and so releases its lock, without a call of close().
      FileChannel holder = LOCKED.get(keyOf(file));
      return holder != null && holder.isOpen();
    } catch (NoSuchFileException _) {
      return false;
    }
  }

  private static Object keyOf(Path file) throws IOException {
    Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    return key == null ? file.toRealPath() : key;
  }

  /// Returns the file's channel, which [#close] closes.
  public FileChannel channel() {
    return channel;
  }

  /// Closes the file and releases the lock.
  @Override
  public void close() throws IOException {
    synchronized (LOCKED) {
      LOCKED.remove(key, channel);
      channel.close();
    }
  }
}
