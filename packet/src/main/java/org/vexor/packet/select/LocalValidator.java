package org.vexor.packet.select;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A Solana validator (Agave or Firedancer) that is running on this host, or is installed as an
/// enabled service. It may fail to start if Vexor occupies the XDP hook or the NIC queue that it
/// needs.
///
/// @param evidence the name of its executable, and the process or systemd unit in which that name
///   was found
/// @param needsProgram whether its command line shows that it attaches its own XDP program, as
///   Firedancer does, and Agave in zero-copy mode; otherwise it is assumed to need only queue 0
record LocalValidator(String evidence, boolean needsProgram) {
  /// Matches the first word of a command line if it is Agave's executable, one of Firedancer's
  /// (`fdctl`, `firedancer`) or a start script such as `validator.sh`.
  private static final Pattern VALIDATOR_EXECUTABLE =
      Pattern.compile(
          "(?:\\S*/)?(agave-validator|fdctl|firedancer|[\\w-]*validator\\.sh)(?:\\s|$)");

  /// Matches `--xdp-zero-copy` and its earlier, prefixed names, but not `--no-xdp-zero-copy`.
  private static final Pattern ZERO_COPY_FLAG = Pattern.compile("(?<!--no-)xdp-zero-copy");

  private static final Pattern EXEC_START = Pattern.compile("(?m)^ExecStart=(.*)");

  /// Searches the running processes and the enabled systemd services for a validator. If there are
  /// several, prefers one that needs its own XDP program.
  ///
  /// @param root the root directory of the file system
  static Optional<LocalValidator> find(Path root) {
    List<LocalValidator> validators = new ArrayList<>();
    for (Path process : list(root.resolve("proc"), "[0-9]*")) {
      fromCommandLine(
              read(process.resolve("cmdline")).replace('\0', ' '),
              "process " + process.getFileName())
          .ifPresent(validators::add);
    }
    for (Path unit :
        list(root.resolve("etc/systemd/system/multi-user.target.wants"), "*.service")) {
      EXEC_START
          .matcher(read(unit).replace("\\\n", " "))
          .results()
          .forEach(
              line ->
                  fromCommandLine(line.group(1), String.valueOf(unit.getFileName()))
                      .ifPresent(validators::add));
    }
    return validators.stream().max(Comparator.comparing(LocalValidator::needsProgram));
  }

  /// Returns the validator that a command line starts, if any. `origin` names the process or
  /// systemd unit that the command line belongs to.
  private static Optional<LocalValidator> fromCommandLine(String command, String origin) {
    Matcher program = VALIDATOR_EXECUTABLE.matcher(command);
    if (!program.lookingAt()) {
      return Optional.empty();
    }
    String name = program.group(1);
    // Names without "validator" are Firedancer's executables.
    return Optional.of(
        new LocalValidator(
            name + ", " + origin,
            !name.contains("validator") || ZERO_COPY_FLAG.matcher(command).find()));
  }

  private static List<Path> list(Path directory, String glob) {
    List<Path> entries = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory, glob)) {
      stream.forEach(entries::add);
      return entries;
    } catch (IOException _) {
      // The directory does not exist (no systemd) or is not readable.
      return entries;
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException _) {
      // The process has exited, or the file is not readable.
      return "";
    }
  }
}
