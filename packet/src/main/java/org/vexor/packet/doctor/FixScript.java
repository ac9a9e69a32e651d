package org.vexor.packet.doctor;

import java.util.Optional;

/// Generates a POSIX shell script, to be run as root, from the fixes of a [Diagnosis]. Each command
/// is preceded by its finding and, if it has one, its undo command. The script is idempotent.
/// Commands that may disrupt traffic or other services are commented out.
public final class FixScript {
  private static final String HEADER =
      """
      #!/bin/sh
      # Fixes suggested by 'vexor doctor'. Review them, then run as root: sh fix.sh
      # An 'undo' line above a command reverts it. Commands that may interrupt
      # traffic are commented out: remove the # to apply them.

      if [ "$(id -u)" -ne 0 ]; then
        echo "run this as root" >&2
        exit 1
      fi
      failed=0
      """;

  private FixScript() {}

  /// Returns the text of a script for the warnings and problems of `diagnosis`. For each of them,
  /// it contains the first fix that is a command for root. If there is none, the first fix of
  /// another kind, if any, appears as a comment.
  public static String of(Diagnosis diagnosis) {
    StringBuilder script = new StringBuilder(HEADER);
    diagnosis.findings().stream()
        .filter(finding -> finding.state() == State.WARN || finding.state() == State.PROBLEM)
        .forEach(finding -> append(script, finding));
    return script.append("\nexit $failed\n").toString();
  }

  private static void append(StringBuilder script, Finding finding) {
    script.append("\n# ").append(finding.state().word()).append(": ").append(finding.topic());
    finding.subject().ifPresent(name -> script.append(" of ").append(singleLine(name)));
    script.append("\n#   ").append(singleLine(finding.fact()));
    script.append("\n#   ").append(singleLine(finding.meaning())).append('\n');
    Optional<Remedy> command =
        finding.remedies().stream()
            .filter(remedy -> remedy.kind() == Remedy.Kind.COMMAND && remedy.asRoot())
            .findFirst();
    if (command.isEmpty()) {
      finding.remedies().stream()
          .findFirst()
          .ifPresent(
              remedy ->
                  script
                      .append("#   fix by hand: ")
                      .append(singleLine(remedy.text()))
                      .append('\n'));
      return;
    }
    Remedy remedy = command.get();
    if (!remedy.note().isEmpty()) {
      script.append("#   note: ").append(singleLine(remedy.note())).append('\n');
    }
    remedy.undo().ifPresent(undo -> script.append(commentOut("  undo: " + undo)).append('\n'));
    String line = "{ " + remedy.text() + "; } || failed=1";
    script.append(remedy.disturbs() ? commentOut(line) : line).append('\n');
  }

  /// Comments out every line of a command, whose quoted arguments may contain line breaks.
  private static String commentOut(String command) {
    return "# " + command.replace("\n", "\n# ");
  }

  /// Collapses whitespace, so that external text such as an interface name cannot break out of a
  /// comment.
  private static String singleLine(String text) {
    return text.replaceAll("\\s+", " ");
  }
}
