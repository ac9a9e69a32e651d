package org.vexor.packet.doctor;

import java.util.Optional;
import org.vexor.packet.probe.AsRoot;

/// A suggested fix for a problem that a diagnostic check has reported as a [Finding].
///
/// @param kind whether `text` is a command, a command prefix or advice
/// @param text a shell command, a command prefix or advice
/// @param asRoot whether the command must be run as root
/// @param undo the shell command that reverts the fix, if any
/// @param disturbs whether the fix may interrupt traffic or affect other hosts or services
/// @param note a caveat, or empty
public record Remedy(
    Kind kind, String text, boolean asRoot, Optional<String> undo, boolean disturbs, String note) {
  /// The kind of fix.
  public enum Kind {
    /// A command to run once.
    COMMAND("command"),
    /// A prefix, such as `taskset -c 2,3`, for the command that starts the program.
    PREFIX("prefix"),
    /// Advice that cannot be expressed as a command.
    ADVICE("advice");

    private final String word;

    Kind(String word) {
      this.word = word;
    }

    /// Returns the name used in JSON.
    public String word() {
      return word;
    }
  }

  /// Returns a fix that is a command to be run as root, with the command that reverts it.
  static Remedy command(String text, String undo) {
    return new Remedy(Kind.COMMAND, text, true, Optional.of(undo), false, "");
  }

  /// Returns a fix that is a command to be run, without root privileges, in the shell that starts
  /// the program.
  static Remedy inShell(String text) {
    return new Remedy(
        Kind.COMMAND, text, false, Optional.empty(), false, "in the shell that starts the program");
  }

  /// Returns a fix that is a prefix for the command that starts the program.
  static Remedy prefix(String text, boolean asRoot) {
    return new Remedy(Kind.PREFIX, text, asRoot, Optional.empty(), false, "");
  }

  /// Returns a fix that is advice rather than a command.
  public static Remedy advice(String text) {
    return new Remedy(Kind.ADVICE, text, false, Optional.empty(), false, "");
  }

  Remedy withNote(String note) {
    return new Remedy(kind, text, asRoot, undo, disturbs, note);
  }

  /// Returns a copy in which [#disturbs] is set, with a note that explains the risk.
  Remedy disruptive(String note) {
    return new Remedy(kind, text, asRoot, undo, true, note);
  }

  /// Returns the command line that the current user can paste into a shell, wrapped in `sudo` or
  /// `su` if necessary. If this fix is a prefix, it is followed by the placeholder `COMMAND`, which
  /// stands for the command that starts the program. Advice is returned unchanged.
  public String paste(AsRoot root) {
    String line = kind == Kind.PREFIX ? text + " COMMAND" : text;
    return asRoot ? root.line(line) : line;
  }
}
