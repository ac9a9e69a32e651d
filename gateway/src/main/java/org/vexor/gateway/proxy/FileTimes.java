package org.vexor.gateway.proxy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Notices that files were written again, or others put in their place. One thread.
final class FileTimes {
  private final List<Path> files;
  private List<Optional<FileTime>> seen;
  private List<Optional<FileTime>> last;

  FileTimes(List<Path> files) {
    this.files = List.copyOf(files);
    seen = now();
    last = seen;
  }

  private List<Optional<FileTime>> now() {
    var times = new ArrayList<Optional<FileTime>>();
    for (Path file : files) {
      times.add(time(file));
    }
    return times;
  }

  private static Optional<FileTime> time(Path file) {
    try {
      return Optional.of(Files.getLastModifiedTime(file));
    } catch (IOException e) {
      // While an editor replaces it, there is none.
      return Optional.empty();
    }
  }

  /// Whether any changed since this was said last. Not while one of them is missing.
  boolean changed() {
    last = now();
    boolean changed = !last.equals(seen) && last.stream().allMatch(Optional::isPresent);
    if (changed) {
      seen = last;
    }
    return changed;
  }

  /// The same, but only when the look before saw them as they are now: for files that belong
  /// together and are written one after the other.
  boolean settled() {
    List<Optional<FileTime>> before = last;
    last = now();
    boolean settled =
        last.equals(before) && !last.equals(seen) && last.stream().allMatch(Optional::isPresent);
    if (settled) {
      seen = last;
    }
    return settled;
  }
}
