package org.vexor.node.status;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.vexor.base.text.Printable;

/// Formats a status document, the JSON that [StatusDocument] generates, as the text table of `vexor
/// status`. The details column is wrapped so that rows are at most 120 characters wide; overlong
/// names and required actions are not wrapped.
public final class StatusTable {
  private static final int MAX_ROW_WIDTH = 120;

  /// The maximum width of the name column. A longer name, such as the URL of a shred source, gets a
  /// line of its own.
  private static final int MAX_NAME_WIDTH = 30;

  private static final int STATE_WIDTH = "degraded".length();

  private StatusTable() {}

  /// Returns the table. It has a row for each component. If the operator should take an action for
  /// a component, a line below its row says which.
  public static String of(JsonNode status) {
    JsonNode components = status.path("components");
    int nameWidth =
        components
            .valueStream()
            .mapToInt(row -> field(row, "component").length())
            .filter(length -> length <= MAX_NAME_WIDTH)
            .reduce("component".length(), Math::max);
    List<String> lines = new ArrayList<>();
    lines.add(
        "vexor %s, process %d, up %s"
            .formatted(
                field(status, "version"),
                status.path("pid").asLong(),
                formatUptime(status.path("uptime_seconds").asLong())));
    lines.add("");
    addRow(lines, nameWidth, "component", "state", "details");
    for (JsonNode row : components) {
      addRow(lines, nameWidth, field(row, "component"), field(row, "state"), details(row));
      if (!field(row, "action").isEmpty()) {
        // The action is not wrapped, so that a shell command in it can be copied.
        lines.add("  action required: " + field(row, "action"));
      }
    }
    return String.join(System.lineSeparator(), lines) + System.lineSeparator();
  }

  /// Joins a component's performance summary and the reason for its state (the field `reason`). The
  /// reason comes first unless the component is ready.
  private static String details(JsonNode row) {
    List<String> parts = List.of(field(row, "performance"), field(row, "why"));
    return (field(row, "state").equals("ready") ? parts : parts.reversed())
        .stream().filter(part -> !part.isEmpty()).collect(Collectors.joining(" | "));
  }

  private static void addRow(
      List<String> lines, int nameWidth, String name, String state, String details) {
    boolean isNameTooLong = name.length() > nameWidth;
    if (isNameTooLong) {
      lines.add(name);
    }
    String prefix =
        ("%-" + nameWidth + "s  %-" + STATE_WIDTH + "s  ")
            .formatted(isNameTooLong ? "" : name, state);
    int width = MAX_ROW_WIDTH - prefix.length();
    String remainingDetails = details;
    while (remainingDetails.length() > width) {
      int space = remainingDetails.lastIndexOf(' ', width);
      int end = space > 0 ? space : width;
      lines.add(prefix + remainingDetails.substring(0, end));
      remainingDetails = remainingDetails.substring(end).stripLeading();
      prefix = " ".repeat(prefix.length());
    }
    lines.add((prefix + remainingDetails).stripTrailing());
  }

  private static String field(JsonNode object, String name) {
    return Printable.line(object.path(name).asText(""));
  }

  private static String formatUptime(long seconds) {
    return "%d:%02d:%02d".formatted(seconds / 3600, seconds / 60 % 60, seconds % 60);
  }
}
