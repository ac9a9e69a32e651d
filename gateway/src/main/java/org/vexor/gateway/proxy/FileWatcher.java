package org.vexor.gateway.proxy;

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

/// Detects changed or replaced files by their modification times. Not thread-safe.
final class FileWatcher {
  private final Map<Path, Optional<FileTime>> reported;
  private Map<Path, Optional<FileTime>> last;

  /// Create it before the files are read, or a change in between is missed.
  FileWatcher(List<Path> files) {
    reported = modificationTimes(files);
    last = Map.copyOf(reported);
  }

  /// Also watches `file`. Call it before the file is read.
  void add(Path file) {
    reported.putIfAbsent(file, time(file));
  }

  private static Map<Path, Optional<FileTime>> modificationTimes(Collection<Path> files) {
    var times = new HashMap<Path, Optional<FileTime>>();
    files.forEach(file -> times.put(file, time(file)));
    return times;
  }

  private static Optional<FileTime> time(Path file) {
    try {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      // A pipe is read only once, and writing to it changes its modification time.
      return Optional.of(
          attributes.isOther() ? FileTime.fromMillis(0) : attributes.lastModifiedTime());
    } catch (IOException e) {
      // An editor may be replacing it.
      return Optional.empty();
    }
  }

  /// Whether a file was modified or created since the last reported change.
  ///
  /// @param onDeleted called once for a file that two consecutive calls find missing
  boolean changed(Consumer<Path> onDeleted) {
    Map<Path, Optional<FileTime>> before = last;
    last = modificationTimes(reported.keySet());
    boolean changed = false;
    for (Map.Entry<Path, Optional<FileTime>> entry : last.entrySet()) {
      Path file = entry.getKey();
      Optional<FileTime> time = entry.getValue();
      if (time.isPresent()) {
        changed |= !time.equals(reported.put(file, time));
      } else if (time.equals(before.get(file)) && !time.equals(reported.put(file, time))) {
        onDeleted.accept(file);
      }
    }
    return changed;
  }

  /// Like [#changed], but only once all files exist and two calls have seen the same times: for
  /// related files that are written one after another.
  boolean settled() {
    Map<Path, Optional<FileTime>> before = last;
    last = modificationTimes(reported.keySet());
    boolean settled =
        last.equals(before)
            && !last.equals(reported)
            && last.values().stream().allMatch(Optional::isPresent);
    if (settled) {
      reported.putAll(last);
    }
    return settled;
  }
}
