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

/// Detects changed or replaced files by their modification times. Not thread-safe.
final class FileWatcher {
  private Map<Path, Optional<FileTime>> reported;
  private Map<Path, Optional<FileTime>> last;

  /// Create it before the files are read, or a change in between is missed.
  FileWatcher(List<Path> files) {
    reported = modificationTimes(files);
    last = reported;
  }

  /// Also watches `file`. Call it before the file is read.
  void add(Path file) {
    reported.putIfAbsent(file, time(file));
  }

  void remove(Path file) {
    reported.remove(file);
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

  /// Whether a file has changed since the last reported change. While one is missing, two calls
  /// must see the same times.
  boolean changed() {
    boolean isStable = refresh();
    return (isStable || allExist()) && report();
  }

  /// Like [#changed], but only once all files exist and two calls have seen the same times: for
  /// related files that are written one after another.
  boolean settled() {
    return refresh() && allExist() && report();
  }

  /// Reads the times, and returns whether they equal those of the previous call.
  private boolean refresh() {
    Map<Path, Optional<FileTime>> before = last;
    last = modificationTimes(reported.keySet());
    return last.equals(before);
  }

  private boolean allExist() {
    return last.values().stream().allMatch(Optional::isPresent);
  }

  private boolean report() {
    boolean changed = !last.equals(reported);
    reported = last;
    return changed;
  }
}
