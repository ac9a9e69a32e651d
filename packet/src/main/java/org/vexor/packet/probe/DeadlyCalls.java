package org.vexor.packet.probe;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.vexor.linux.Syscall;

/// The system calls for which this process's seccomp filter kills it instead of returning an error,
/// as systemd's `SystemCallFilter=` does without `SystemCallErrorNumber=`.
///
/// A process cannot test this on itself. If a filter is active, a child process makes the calls
/// with harmless arguments, and is restarted after each fatal one. This takes a fraction of a
/// second, once.
final class DeadlyCalls {
  private static final DeadlyCalls NONE = new DeadlyCalls(Set.of());
  private static final long PATIENCE_SECONDS = 5;

  private final Set<Syscall> calls;

  private DeadlyCalls(Set<Syscall> calls) {
    this.calls = calls;
  }

  /// Lazily caches the result, because a seccomp filter cannot be removed.
  private static final class Here {
    static final DeadlyCalls FOUND = find();
  }

  static DeadlyCalls of(Privileges privileges) {
    return privileges.isFiltered() ? Here.FOUND : NONE;
  }

  /// Returns the failure for the first of the given calls that is fatal, if any.
  Optional<Probe.Unsupported> among(Privileges privileges, Syscall... wanted) {
    for (Syscall call : wanted) {
      if (calls.contains(call)) {
        String name = call.kernelName();
        return Optional.of(
            new Probe.Unsupported(
                Cause.SECCOMP,
                "a seccomp filter kills the process for " + name + "() (SIGSYS)",
                Refusals.allow(name, privileges)));
      }
    }
    return Optional.empty();
  }

  private static DeadlyCalls find() {
    Set<Syscall> deadly = EnumSet.noneOf(Syscall.class);
    List<Syscall> rest = new ArrayList<>(CallTrial.CALLS);
    while (!rest.isEmpty()) {
      Optional<Syscall> last = diedOf(rest);
      if (last.isEmpty()) {
        return new DeadlyCalls(deadly);
      }
      deadly.add(last.get());
      rest.subList(0, rest.indexOf(last.get()) + 1).clear();
    }
    return new DeadlyCalls(deadly);
  }

  /// Returns the call that killed a child, or empty if the child survived or could not be run.
  private static Optional<Syscall> diedOf(List<Syscall> calls) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path", ""),
                CallTrial.class.getName()));
    calls.forEach(call -> command.add(call.name()));
    try {
      Process child =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
      child.getOutputStream().close();
      if (!child.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
        child.destroyForcibly();
        return Optional.empty();
      }
      String said = new String(child.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      List<String> lines = said.lines().toList();
      return lines.isEmpty() || lines.getLast().equals(CallTrial.ALIVE)
          ? Optional.empty()
          : Optional.of(Syscall.valueOf(lines.getLast()));
    } catch (IOException | IllegalArgumentException e) {
      // Without a child process, assume that no call is fatal.
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }
}
