package org.vexor.node.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.vexor.base.text.UserFile;
import org.vexor.node.cli.doctor.DoctorCommand;
import picocli.CommandLine.ParseResult;

/// Decides when `doctor` and `status` read the services' configuration file without `--config`.
final class DefaultFile {
  /// The commands that inspect a service instead of running one.
  static final Set<String> COMMANDS = Set.of("doctor", "status");

  private DefaultFile() {}

  /// Whether `file` may have settings for the top-level command `command`.
  static boolean concerns(Path file, String command) {
    return switch (command) {
      case "doctor" -> !Files.notExists(file);
      case "status" -> Files.isReadable(file) && mentionsStatus(file);
      default -> false;
    };
  }

  /// Whether the file may have `[status]` or `status_socket`. Most have neither, and loading the
  /// TOML parser would slow `vexor status` down.
  private static boolean mentionsStatus(Path file) {
    try {
      return UserFile.SETTINGS
          .read(file)
          .lines()
          .anyMatch(line -> line.contains("status") && !line.stripLeading().startsWith("#"));
    } catch (IOException | IllegalArgumentException _) {
      return true; // The parser reports the error.
    }
  }

  /// Whether the user's arguments leave the subject open: they request no help, and name no socket,
  /// cluster, proxy or validator of their own.
  static boolean appliesTo(ParseResult arguments) {
    return !arguments.isUsageHelpRequested()
        && !arguments.isVersionHelpRequested()
        && !arguments.hasMatchedOption("--socket")
        && !DoctorCommand.namesSubject(arguments);
  }
}
