package org.vexor.node.cli.doctor;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Joins the results of the host, proxy and cluster checks into one text or one JSON object. Not
/// thread-safe.
final class DoctorOutput {
  private final PrintWriter out;
  private final boolean isJson;
  private final ObjectNode json = JsonNodeFactory.instance.objectNode();
  private boolean hasSection;
  private final List<String> failures = new ArrayList<>();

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
  /// @param failure what the verdict says if the check did not pass
  /// @param field the name under which `fields` are nested; empty for the top level
  void add(boolean checkPassed, String failure, String field, ObjectNode fields) {
    if (!checkPassed) {
      failures.add(failure);
    }
    if (field.isEmpty()) {
      json.setAll(fields);
    } else {
      json.set(field, fields);
    }
  }

  /// Prints the verdict or the JSON object, and returns the exit status.
  int finish() {
    if (isJson) {
      out.println(json.toPrettyString());
    }
    String verdict = failures.isEmpty() ? "passed" : String.join("; ", failures);
    print(text -> text.println("result: " + verdict));
    out.flush();
    return failures.isEmpty() ? 0 : 1;
  }
}
