package org.vexor.gateway.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.runtime.status.ConfigException;

/// Detects changed or replaced files by their modification time, size and inode. Not thread-safe.
public final class FileWatcher {
  private record Version(FileTime modified, long size, @Nullable Object fileKey) {}

  private final Map<Path, Optional<Version>> reported;
  private Map<Path, Optional<Version>> last;
  private boolean isStable;

  /// Create it before the files are read, or a change in between is missed.
  public FileWatcher(List<Path> files) {
    reported = versions(files);
    last = Map.copyOf(reported);
  }

  /// Also watches `file`. Call it before the file is read.
  public void add(Path file) {
    reported.putIfAbsent(file, version(file));
  }

  private static Map<Path, Optional<Version>> versions(Collection<Path> files) {
    var versions = new HashMap<Path, Optional<Version>>();
    files.forEach(file -> versions.put(file, version(file)));
    return versions;
  }

  private static Optional<Version> version(Path file) {
    try {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      // A pipe is read only once, and writing to it changes its modification time.
      return Optional.of(
          attributes.isOther()
              ? new Version(FileTime.fromMillis(0), 0, null)
              : new Version(
                  attributes.lastModifiedTime(), attributes.size(), attributes.fileKey()));
    } catch (IOException e) {
      // An editor may be replacing it.
      return Optional.empty();
    }
  }

  /// Whether a file was modified or created since the last reported change.
  ///
  /// @param onDeleted called once for a file that two consecutive calls find missing
  public boolean changed(Consumer<Path> onDeleted) {
    Map<Path, Optional<Version>> before = last;
    last = versions(reported.keySet());
    boolean changed = false;
    for (Map.Entry<Path, Optional<Version>> entry : last.entrySet()) {
      Path file = entry.getKey();
      Optional<Version> version = entry.getValue();
      if (version.isPresent()) {
        changed |= !version.equals(reported.put(file, version));
      } else if (version.equals(before.get(file)) && !version.equals(reported.put(file, version))) {
        onDeleted.accept(file);
      }
    }
    return changed;
  }

  /// Like [#changed], but only once all files exist and two calls have seen the same versions: for
  /// related files that are written one after another.
  public boolean settled() {
    Map<Path, Optional<Version>> before = last;
    last = versions(reported.keySet());
    isStable = last.equals(before) && last.values().stream().allMatch(Optional::isPresent);
    boolean settled = isStable && !last.equals(reported);
    if (settled) {
      reported.putAll(last);
    }
    return settled;
  }

  /// Whether the last call of [#settled] found all files present, and unchanged since the call
  /// before.
  public boolean isStable() {
    return isStable;
  }

  /// Checks that the files can be read again. Opening a FIFO would block until it has another
  /// writer.
  public static void requireRegularFiles(List<Path> files) throws ConfigException {
    for (Path file : files) {
      if (Files.exists(file) && !Files.isRegularFile(file)) {
        throw new ConfigException(file + " is not a regular file; restart to read it");
      }
    }
  }
}
