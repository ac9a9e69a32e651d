package org.vexor.node.cli.doctor;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.util.function.Consumer;

/// Joins the results of the host, proxy and cluster checks into one text or one JSON object. Not
/// thread-safe.
final class DoctorOutput {
  private final PrintWriter out;
  private final boolean isJson;
  private final ObjectNode json = JsonNodeFactory.instance.objectNode();
  private boolean hasSection;
  private boolean passed = true;

  DoctorOutput(PrintWriter out, boolean isJson) {
    this.out = out;
    this.isJson = isJson;
  }

  /// Prints the text of a check after an empty line, unless the output is JSON.
  void print(Consumer<PrintWriter> section) {
    if (isJson) {
      return;
    }
    if (hasSection) {
      out.println();
    }
    hasSection = true;
    section.accept(out);
    out.flush();
  }

  /// Records the result of a check.
  ///
  /// @param field the name under which `fields` are nested; empty for the top level
  void add(boolean checkPassed, String field, ObjectNode fields) {
    passed &= checkPassed;
    if (field.isEmpty()) {
      json.setAll(fields);
    } else {
      json.set(field, fields);
    }
  }

  /// Prints the JSON object, and returns the exit status.
  int finish() {
    if (isJson) {
      out.println(json.toPrettyString());
    }
    out.flush();
    return passed ? 0 : 1;
  }
}
