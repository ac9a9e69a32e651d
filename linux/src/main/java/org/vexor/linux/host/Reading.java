package org.vexor.linux.host;

import java.util.Optional;

/// The result of reading a procfs or sysfs file.
public sealed interface Reading {
  /// The file's content, stripped of surrounding whitespace.
  record Value(String text) implements Reading {}

  /// The file does not exist: the kernel lacks the feature, or the file system is not mounted.
  record Absent() implements Reading {}

  /// The file may exist, but could not be read.
  record Refused(String reason) implements Reading {}

  /// Returns the content if the file was read.
  default Optional<String> value() {
    return this instanceof Value(String text) ? Optional.of(text) : Optional.empty();
  }
}
