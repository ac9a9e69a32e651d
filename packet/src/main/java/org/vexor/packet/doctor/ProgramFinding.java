package org.vexor.packet.doctor;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.base.text.ShellWord;
import org.vexor.linux.KernelException;
import org.vexor.linux.process.Capability;
import org.vexor.linux.process.FileCapabilities;

/// Checks that Agave's executable has the file capabilities that it needs for AF_XDP.
final class ProgramFinding {
  private static final String TOPIC = "program";
  private static final String PROGRAM = "agave-validator";

  /// What Agave needs unless it runs as root, from its own check (commands/run/capabilities.rs).
  private static final List<Capability> CAPABILITIES =
      List.of(
          Capability.CAP_NET_RAW,
          Capability.CAP_NET_ADMIN,
          Capability.CAP_BPF,
          Capability.CAP_PERFMON);

  private final String searchPath;

  /// Prepares the check.
  ///
  /// @param searchPath the value of the PATH environment variable
  ProgramFinding(String searchPath) {
    this.searchPath = searchPath;
  }

  /// Finds the validator's executable and checks its file capabilities.
  ///
  /// @param executable the path of the executable, or empty to search PATH
  Finding of(Optional<Path> executable) {
    Optional<Path> resolvedPath = executable.or(this::findInPath).filter(Files::isRegularFile);
    if (resolvedPath.isEmpty()) {
      return Finding.of(
          TOPIC,
          State.UNKNOWN,
          executable
              .map(
                  path ->
                      path + (Files.exists(path) ? " is not a regular file" : " does not exist"))
              .orElse("no " + PROGRAM + " in PATH"),
          "cannot read its capabilities",
          Remedy.advice("specify the executable: --program PATH"));
    }
    return checkCapabilities(resolvedPath.get());
  }

  /// Compares the permitted file capabilities of `program` with those that the validator needs.
  private Finding checkCapabilities(Path program) {
    Path realPath;
    long permitted;
    try {
      realPath = program.toRealPath();
      permitted = FileCapabilities.of(realPath).map(FileCapabilities::permitted).orElse(0L);
    } catch (java.io.IOException | KernelException e) {
      return Finding.of(TOPIC, State.UNKNOWN, program + ": " + e.getMessage(), "not checked");
    }
    List<Capability> missing =
        CAPABILITIES.stream().filter(capability -> !capability.in(permitted)).toList();
    String requiredNames =
        CAPABILITIES.stream()
            .map(capability -> capability.name().toLowerCase(Locale.ROOT))
            .collect(Collectors.joining(","));
    // setcap rejects symbolic links, and may be run from another directory.
    String quotedPath = ShellWord.quoteIfNeeded(realPath.toString());
    return missing.isEmpty()
        ? Finding.of(
            TOPIC,
            State.OK,
            program + " has the file capabilities " + requiredNames,
            "enough for AF_XDP")
        : Finding.of(
            TOPIC,
            State.PROBLEM,
            program
                + " lacks "
                + missing.stream().map(Capability::name).collect(Collectors.joining(", ")),
            "AF_XDP fails unless it runs as root or its service sets AmbientCapabilities=",
            Remedy.command(
                    "setcap " + requiredNames + "=p " + quotedPath, "setcap -r " + quotedPath)
                .withNote("repeat after each upgrade of the executable"));
  }

  private Optional<Path> findInPath() {
    return Stream.of(searchPath.split(":", -1))
        .filter(directory -> !directory.isEmpty())
        .map(directory -> Path.of(directory, PROGRAM))
        .filter(path -> Files.isRegularFile(path) && Files.isExecutable(path))
        .findFirst();
  }
}
