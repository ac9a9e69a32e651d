package org.vexor.runtime.status;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.apiguardian.api.API;
import org.vexor.base.text.Printable;

/// Receives a node's log messages. Implementations must be thread-safe and should not block.
@FunctionalInterface
@API(status = API.Status.STABLE)
public interface NodeLog {
  /// Logs one record.
  ///
  /// @param message may quote remote text, so an implementation should escape control characters
  void log(System.Logger.Level level, String message);

  /// Logs one record with a stack trace.
  default void log(System.Logger.Level level, String message, Throwable thrown) {
    var trace = new StringWriter();
    thrown.printStackTrace(new PrintWriter(trace));
    log(level, message + ": " + trace.toString().strip());
  }

  default void info(String message) {
    log(System.Logger.Level.INFO, message);
  }

  default void warn(String message) {
    log(System.Logger.Level.WARNING, message);
  }

  /// Returns the log of a component such as `gossip`. The default implementation returns this log.
  default NodeLog named(String component) {
    return this;
  }

  /// Writes to the [System.Logger] `org.vexor.COMPONENT`.
  static NodeLog system() {
    return new SystemLog(System.getLogger(SystemLog.ROOT));
  }

  /// Writes a line to `out` for each record at INFO or above, with a prefix for warnings and
  /// errors.
  static NodeLog to(PrintWriter out) {
    return (level, message) -> {
      if (level.compareTo(System.Logger.Level.INFO) >= 0) {
        out.println(
            (level == System.Logger.Level.INFO ? "" : "warning: ") + Printable.line(message));
        out.flush();
      }
    };
  }
}
