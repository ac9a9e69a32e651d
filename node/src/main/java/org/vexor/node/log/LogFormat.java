package org.vexor.node.log;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.logging.Level;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.vexor.base.text.Printable;

/// The formats of a log line.
public enum LogFormat {
  PLAIN,
  TIME,
  JSON;

  /// Formats one log record. The result is a single line, except that a stack trace continues on
  /// indented lines.
  ///
  /// @param component the name of the logging component; empty for a command's own messages
  String line(Level level, String component, String message, @Nullable Throwable thrown) {
    Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    String levelName = LogLevels.name(level);
    String text = Printable.line(message) + (thrown == null ? "" : trace(thrown));
    return switch (this) {
      case PLAIN ->
          switch (levelName) {
            case "info" -> text;
            case "error" -> "vexor: " + text;
            default -> levelName + ": " + text;
          };
      case TIME -> "%s %-7s %s".formatted(now, levelName, text);
      case JSON ->
          JsonNodeFactory.instance
              .objectNode()
              .put("time", now.toString())
              .put("level", levelName)
              .put("component", component.isEmpty() ? "vexor" : component)
              .put("message", text.strip())
              .toString();
    };
  }

  private static String trace(Throwable thrown) {
    var trace = new StringWriter();
    thrown.printStackTrace(new PrintWriter(trace));
    return trace
        .toString()
        .lines()
        .map(line -> Printable.line(line.strip()))
        .collect(Collectors.joining("\n\t", ": ", ""));
  }
}
