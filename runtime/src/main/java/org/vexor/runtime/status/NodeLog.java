package org.vexor.runtime.status;

import java.io.PrintWriter;

/// Receives a node's log messages. Implementations must be thread-safe and should not block.
@FunctionalInterface
public interface NodeLog {
  /// Logs a message.
  ///
  /// @param message may have several lines, and has no trailing line break
  void log(System.Logger.Level level, String message);

  default void info(String message) {
    log(System.Logger.Level.INFO, message);
  }

  default void warn(String message) {
    log(System.Logger.Level.WARNING, message);
  }

  /// Writes to `out`, with a prefix for warnings and errors.
  static NodeLog to(PrintWriter out) {
    return (level, message) -> {
      out.println(
          level.compareTo(System.Logger.Level.WARNING) < 0 ? message : "warning: " + message);
      out.flush();
    };
  }
}
