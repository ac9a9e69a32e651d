package org.vexor.linux.process;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.vexor.linux.Syscall;

/// Restarts this process as another user that keeps only some capabilities.
///
/// Credentials belong to threads, and a JVM cannot change those of its own threads. So the process
/// replaces itself with setpriv(1), which executes the same command line under the same process id.
///
/// @param home the user's home directory
public record UserSwitch(String name, long uid, long gid, String home) {
  private static final String SETPRIV = "/usr/bin/setpriv";
  private static final int LOOKUP_TIMEOUT_SECONDS = 20;
  private static final int PASSWD_FIELDS = 7;

  /// Looks up a user by name or id; empty if the user does not exist.
  public static Optional<UserSwitch> to(String user) throws IOException, InterruptedException {
    Process getent = new ProcessBuilder("/usr/bin/getent", "passwd", "--", user).start();
    try {
      if (!getent.waitFor(LOOKUP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("getent passwd timed out");
      }
      String[] fields =
          new String(getent.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split(":", -1);
      return fields.length != PASSWD_FIELDS
          ? Optional.empty()
          : Optional.of(
              new UserSwitch(
                  fields[0], Long.parseLong(fields[2]), Long.parseLong(fields[3]), fields[5]));
    } finally {
      getent.destroyForcibly();
    }
  }

  /// Replaces this process, and so does not return on success. Needs root.
  ///
  /// @param keep the capabilities to keep as ambient, as far as they are effective now; all others
  ///   are dropped
  /// @throws org.vexor.linux.KernelException if setpriv cannot be executed
  public void restart(Set<Capability> keep) throws IOException {
    // By number: setpriv before util-linux 2.36 does not know the name of CAP_BPF.
    String capabilities =
        "-all"
            + keep.stream()
                .filter(ProcessStatus.read()::has)
                .map(each -> ",+cap_" + each.number())
                .collect(Collectors.joining());
    List<String> command =
        new ArrayList<>(
            List.of(
                SETPRIV,
                "--reuid=" + uid,
                "--regid=" + gid,
                "--init-groups",
                "--no-new-privs",
                "--inh-caps=" + capabilities,
                "--ambient-caps=" + capabilities,
                "--bounding-set=" + capabilities,
                Path.of("/proc/self/exe").toRealPath().toString()));
    String[] arguments = Files.readString(Path.of("/proc/self/cmdline")).split("\0", -1);
    command.addAll(List.of(arguments).subList(1, arguments.length - 1));

    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.keySet().removeIf(key -> key.startsWith("XDG_"));
    environment.putAll(Map.of("HOME", home, "USER", name, "LOGNAME", name));
    List<String> variables =
        environment.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList();
    try (Arena arena = Arena.ofConfined()) {
      Syscall.EXECVE.check(
          Syscall.EXECVE.call(
              arena.allocateFrom(SETPRIV).address(),
              vector(arena, command),
              vector(arena, variables)),
          "executing " + SETPRIV,
          "install util-linux");
    }
  }

  private static long vector(Arena arena, List<String> strings) {
    MemorySegment pointers = arena.allocate(ValueLayout.ADDRESS, strings.size() + 1L);
    for (int i = 0; i < strings.size(); i++) {
      pointers.setAtIndex(ValueLayout.ADDRESS, i, arena.allocateFrom(strings.get(i)));
    }
    return pointers.address();
  }
}
