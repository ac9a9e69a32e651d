package org.vexor.packet.probe;

import java.nio.file.Files;
import java.nio.file.Path;
import org.vexor.base.text.ShellWord;

/// The ways in which the current user can run a command as root.
public enum AsRoot {
  /// The user is already root, so commands run without `sudo` or `su`.
  DIRECTLY,
  /// Commands run through `sudo`.
  SUDO,
  /// Commands run through `su -c`.
  SU;

  /// Selects how a user runs commands as root: directly if the user is root, with `sudo` if that is
  /// in PATH, and otherwise with `su`.
  ///
  /// @param uid the effective user ID
  /// @param path the value of the PATH environment variable
  public static AsRoot of(long uid, String path) {
    if (uid == 0) {
      return DIRECTLY;
    }
    for (String directory : path.split(":", -1)) {
      if (!directory.isEmpty() && Files.isExecutable(Path.of(directory, "sudo"))) {
        return SUDO;
      }
    }
    return SU;
  }

  /// Returns a command line that runs the shell command `command` as root.
  public String line(String command) {
    return switch (this) {
      case DIRECTLY -> command;
      case SUDO -> isPlain(command) ? "sudo " + command : "sudo sh -c " + quote(command);
      case SU -> "su -c " + quote(command);
    };
  }

  /// Returns whether the command is free of shell metacharacters.
  private static boolean isPlain(String command) {
    return command.chars().noneMatch(c -> "|&;<>()$`\\\"'*?[#~\n".indexOf(c) >= 0);
  }

  /// Quotes `text` as a single shell word.
  public static String quote(String text) {
    return ShellWord.quote(text);
  }
}
