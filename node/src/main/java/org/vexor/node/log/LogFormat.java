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
  /// The message without a timestamp. An error has the prefix `vexor: `, and a warning or debug
  /// message is prefixed with its level.
  PLAIN,

  /// A timestamp, the level and the message.
  TIME,

  /// A JSON object with the time, level, component and message.
  JSON;

  /// Formats one log record. The result is a single line, except that in the text formats a stack
  /// trace continues on indented lines.
  ///
  /// @param component the name of the logging component; empty for a command's own messages
  String line(Level level, String component, String message, @Nullable Throwable thrown) {
    Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    String levelName = LogLevels.name(level);
    String text = Printable.line(message) + (thrown == null ? "" : formatStackTrace(thrown));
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

  private static String formatStackTrace(Throwable thrown) {
    var trace = new StringWriter();
    thrown.printStackTrace(new PrintWriter(trace));
    return trace
        .toString()
        .lines()
        .map(line -> Printable.line(line.strip()))
        .collect(Collectors.joining("\n\t", ": ", ""));
  }
}
