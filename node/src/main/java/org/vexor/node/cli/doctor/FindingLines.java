package org.vexor.node.cli.doctor;

import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import org.vexor.packet.doctor.Finding;
import org.vexor.packet.doctor.Remedy;
import org.vexor.packet.doctor.State;
import org.vexor.packet.probe.AsRoot;

/// Prints the findings of `vexor doctor` and their fixes in three columns: the state (such as `ok`
/// or `problem`), the topic (the name of the check), and the text. In the row of a fix, the topic
/// column holds the label `fix`, or `or` for an alternative fix.
final class FindingLines {
  private static final int STATE_WIDTH = 9;
  private static final int TOPIC_WIDTH = 27;

  private final PrintWriter out;

  /// How the printed fixes obtain root privileges, such as with `sudo`.
  private final AsRoot asRoot;

  FindingLines(PrintWriter out, AsRoot asRoot) {
    this.out = out;
    this.asRoot = asRoot;
  }

  /// Prints `heading` and the findings. Whenever the subject of the findings (such as a network
  /// interface) changes, prints a new heading that names the subject.
  ///
  /// @param heading the first heading, for the leading findings that have no subject
  /// @param subjectPrefix the text that precedes the subject in each later heading
  void print(String heading, String subjectPrefix, List<Finding> findings) {
    Optional<String> subject = Optional.empty();
    out.println(heading);
    for (Finding finding : findings) {
      if (!finding.subject().equals(subject)) {
        subject = finding.subject();
        out.println();
        out.println(subjectPrefix + subject.orElse(""));
      }
      printFinding(finding);
    }
  }

  /// Prints what was observed (the `fact`), its consequence (the `meaning`), and the alternative
  /// fixes in a form that can be pasted.
  private void printFinding(Finding finding) {
    boolean isOk = finding.state() == State.OK;
    printRow(
        finding.state().word(),
        finding.topic(),
        isOk ? finding.fact() + ": " + finding.meaning() : finding.fact());
    if (!isOk) {
      printRow("", "", finding.meaning());
    }
    String label = "fix";
    for (Remedy remedy : finding.remedies()) {
      String note = remedy.note().isEmpty() ? "" : "  (" + remedy.note() + ")";
      printRow("", label, remedy.paste(asRoot) + note);
      label = "or";
    }
  }

  /// Prints one row of the three columns. A column that does not apply is passed as an empty
  /// string.
  void printRow(String state, String topic, String text) {
    String format = "  %-" + STATE_WIDTH + "s%-" + TOPIC_WIDTH + "s%s";
    out.println(format.formatted(state, topic, text));
  }
}
