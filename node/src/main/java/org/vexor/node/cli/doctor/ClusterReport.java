package org.vexor.node.cli.doctor;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.vexor.packet.doctor.Finding;
import org.vexor.packet.doctor.Remedy;
import org.vexor.packet.doctor.State;

/// Collects the findings of a [ClusterDoctor], and passes each one to a listener as it is added.
/// Not thread-safe.
final class ClusterReport {
  private final List<Finding> findings = new ArrayList<>();
  private final Consumer<Finding> listener;

  ClusterReport(Consumer<Finding> listener) {
    this.listener = listener;
  }

  /// Returns a report that prints each finding as it is added.
  static ClusterReport printing(PrintWriter out) {
    return new ClusterReport(
        finding -> {
          String lineFormat = "  %-9s%-18s%s%n";
          out.printf(lineFormat, finding.state().word(), finding.topic(), finding.fact());
          finding.remedies().forEach(remedy -> out.printf(lineFormat, "", "  fix", remedy.text()));
          out.flush();
        });
  }

  /// Adds a finding that the check named `check` passed.
  void addOk(String check, String detail) {
    add(check, State.OK, detail);
  }

  /// Adds a warning with a suggested fix. A warning does not affect [#passed].
  void addWarning(String check, String detail, String fix) {
    add(check, State.WARN, detail, Remedy.advice(fix));
  }

  /// Adds a finding that the check named `check` failed, with a suggested fix.
  void addProblem(String check, String detail, String fix) {
    add(check, State.PROBLEM, detail, Remedy.advice(fix));
  }

  /// Adds a finding for each of `checks`, saying that it was not run for the given reason.
  void addSkipped(String reason, String... checks) {
    for (String check : checks) {
      add(check, State.UNKNOWN, "not checked: " + reason);
    }
  }

  private void add(String check, State state, String detail, Remedy... remedies) {
    // Replace control characters to keep the finding on one line, because `detail` may quote a
    // server's multi-line error page.
    findings.add(Finding.of(check, state, detail.replaceAll("\\p{Cntrl}+", " "), "", remedies));
    listener.accept(findings.getLast());
  }

  /// Whether no check found a problem.
  boolean passed() {
    return findings.stream().noneMatch(finding -> finding.state() == State.PROBLEM);
  }

  /// Returns the whole report as JSON. Each element of `checks` has the name of the check, its
  /// state, what was observed (`fact`), and the suggested fix if there is one.
  ObjectNode json() {
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("passed", passed());
    ArrayNode checks = json.putArray("checks");
    for (Finding finding : findings) {
      ObjectNode check =
          checks
              .addObject()
              .put("check", finding.topic())
              .put("state", finding.state().word())
              .put("fact", finding.fact());
      finding.remedies().forEach(remedy -> check.put("fix", remedy.text()));
    }
    return json;
  }
}
