package org.vexor.packet.probe;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.linux.Syscall;

/// The system calls for which this process's seccomp filter kills the process instead of returning
/// an error, as systemd's `SystemCallFilter=` does without `SystemCallErrorNumber=`. Only the calls
/// in [SyscallProbeProcess#CALLS] are tested.
///
/// A process cannot test this on itself. If a filter is active, a child process makes the calls
/// with harmless arguments. It prints the name of each call before making it, and
/// [SyscallProbeProcess#ALIVE] at the end. Each time a call kills it, a new child continues with
/// the remaining calls. The test usually takes a fraction of a second, and runs only once.
final class FatalSyscalls {
  private static final FatalSyscalls NONE = new FatalSyscalls(Set.of());
  private static final long TIMEOUT_SECONDS = 5;

  private final Set<Syscall> fatalCalls;

  private FatalSyscalls(Set<Syscall> fatalCalls) {
    this.fatalCalls = fatalCalls;
  }

  /// Computes the result on first use and caches it. A seccomp filter cannot be removed, so a fatal
  /// call stays fatal. Filters that are added later are not detected.
  private static final class Holder {
    static final FatalSyscalls INSTANCE = find();
  }

  /// Returns the fatal calls of this process. There are none if no seccomp filter is active.
  static FatalSyscalls of(Privileges privileges) {
    return privileges.isFiltered() ? Holder.INSTANCE : NONE;
  }

  /// Returns a probe result that describes the first fatal call among `candidates`, or empty if
  /// none is fatal.
  Optional<Probe.Unsupported> firstFatal(Privileges privileges, Syscall... candidates) {
    for (Syscall call : candidates) {
      if (fatalCalls.contains(call)) {
        String name = call.kernelName();
        return Optional.of(
            new Probe.Unsupported(
                Cause.SECCOMP,
                "a seccomp filter kills the process for " + name + "() (SIGSYS)",
                ErrorClassifier.seccompFix(name, privileges)));
      }
    }
    return Optional.empty();
  }

  private static FatalSyscalls find() {
    Set<Syscall> fatal = EnumSet.noneOf(Syscall.class);
    List<Syscall> remaining = new ArrayList<>(SyscallProbeProcess.CALLS);
    while (!remaining.isEmpty()) {
      Optional<Syscall> fatalCall = findFatalCall(remaining);
      if (fatalCall.isEmpty()) {
        return new FatalSyscalls(fatal);
      }
      fatal.add(fatalCall.get());
      remaining.subList(0, remaining.indexOf(fatalCall.get()) + 1).clear();
    }
    return new FatalSyscalls(fatal);
  }

  /// Runs a child process that makes `calls` in order. Returns the call that killed it, or empty if
  /// it survived, timed out or could not be run.
  private static Optional<Syscall> findFatalCall(List<Syscall> calls) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                classPath(),
                SyscallProbeProcess.class.getName()));
    calls.forEach(call -> command.add(call.name()));
    try {
      var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
      // The parent's JVM options can keep the child from starting: another collector, or an agent
      // whose port is in use.
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
          .forEach(builder.environment()::remove);
      Process child = builder.start();
      child.getOutputStream().close();
      if (!child.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        child.destroyForcibly();
        return Optional.empty();
      }
      String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      List<String> lines = output.lines().toList();
      return lines.isEmpty() || lines.getLast().equals(SyscallProbeProcess.ALIVE)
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

  /// Returns the class path, and the jars of the module path.
  private static String classPath() {
    return Stream.concat(
            Stream.of(System.getProperty("java.class.path", "")),
            ModuleLayer.boot().configuration().modules().stream()
                .flatMap(module -> module.reference().location().stream())
                .filter(location -> "file".equals(location.getScheme()))
                .map(URI::getPath))
        .filter(entry -> !entry.isEmpty())
        .collect(Collectors.joining(":"));
  }
}
