package org.vexor.node.log;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.logging.Level;

/// The formats of a log line.
public enum LogFormat {
  PLAIN,
  TIME,
  JSON;

  /// @param component the logger's name; empty for a command's own messages
  String line(Level level, String component, String message) {
    Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    String word = LogLevels.name(level);
    String text = component.isEmpty() ? message : component + ": " + message;
    return switch (this) {
      case PLAIN ->
          switch (word) {
            case "info" -> text;
            case "error" -> "vexor: " + text;
            default -> word + ": " + text;
          };
      case TIME -> "%s %-7s %s".formatted(now, word, text);
      case JSON ->
          JsonNodeFactory.instance
              .objectNode()
              .put("time", now.toString())
              .put("level", word)
              .put("component", component.isEmpty() ? "vexor" : component)
              .put("message", message.strip())
              .toString();
    };
  }
}
