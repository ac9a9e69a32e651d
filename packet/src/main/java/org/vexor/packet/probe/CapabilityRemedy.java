package org.vexor.packet.probe;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.vexor.linux.process.Capability;
import org.vexor.linux.process.FileCapabilities;

/// Suggests how to restart this process with the capabilities that AF_XDP requires.
///
/// The preferred fix installs the *helper*: a copy of `setpriv` that has file capabilities and that
/// only this user can execute. Vexor's launcher scripts start the JVM through the helper.
/// Alternatively, a `setpriv` prefix or a systemd unit grants ambient capabilities without changing
/// any executable. If the capabilities are missing from the bounding set, as is usual in a
/// container, only the container runtime or the service manager can grant them.
public final class CapabilityRemedy {
  /// The path of the helper (the user's copy of setpriv), without the user ID that is appended to
  /// it. Vexor's launcher scripts use the same path.
  private static final String HELPER_PATH_PREFIX = "/usr/local/libexec/vexor/xdp-";

  private final Privileges privileges;
  private final Optional<JavaLauncher> javaExecutable;
  private final AsRoot root;

  /// Creates the suggestions for a process with these privileges.
  ///
  /// @param javaExecutable the `java` executable, or empty if it is unknown
  /// @param root how the user runs a command as root
  public CapabilityRemedy(
      Privileges privileges, Optional<JavaLauncher> javaExecutable, AsRoot root) {
    this.privileges = privileges;
    this.javaExecutable = javaExecutable;
    this.root = root;
  }

  /// Returns the capabilities that the fixes grant for AF_XDP: CAP_NET_RAW, CAP_NET_ADMIN,
  /// CAP_IPC_LOCK, and CAP_BPF or, before Linux 5.8, CAP_SYS_ADMIN.
  public Set<Capability> wanted() {
    boolean hasCapBpf = privileges.kernel().map(version -> version.isAtLeast(5, 8)).orElse(true);
    return EnumSet.of(
        Capability.CAP_NET_RAW,
        Capability.CAP_NET_ADMIN,
        Capability.CAP_IPC_LOCK,
        hasCapBpf ? Capability.CAP_BPF : Capability.CAP_SYS_ADMIN);
  }

  /// Returns the required capabilities that are outside the bounding set, and so cannot be gained.
  public List<Capability> outOfReach() {
    return wanted().stream()
        .filter(capability -> !capability.in(privileges.status().bounding()))
        .toList();
  }

  /// Returns the launcher script that started this JVM, or empty if there is none, as when Vexor is
  /// embedded as a library.
  public static Optional<Path> script() {
    return Optional.ofNullable(System.getProperty("vexor.script")).map(Path::of);
  }

  /// Returns whether [#script] has file capabilities, which Linux ignores on scripts.
  public static boolean isSetOnScript() {
    return script().filter(Files::isReadable).flatMap(FileCapabilities::of).isPresent();
  }

  /// Returns the command, to be run as root, that installs the helper for this user. Returns empty
  /// if the helper would have no effect: no launcher script started this JVM, NoNewPrivs is set, or
  /// the bounding set lacks a required capability.
  public Optional<String> setcap() {
    if (script().isEmpty() || privileges.status().noNewPrivileges() || !outOfReach().isEmpty()) {
      return Optional.empty();
    }
    String helper = HELPER_PATH_PREFIX + privileges.uid();
    return Optional.of(
        "install -D -o %s -m 0500 /usr/bin/setpriv %s && setcap %s+p %s"
            .formatted(privileges.uid(), helper, joinNames(wanted(), ""), helper));
  }

  /// Updates the text of a fix that was suggested earlier. If the fix is to install the helper, and
  /// that has been done since this process started, returns the advice to restart. Otherwise
  /// returns `remedy` unchanged.
  public static String update(String remedy) {
    Matcher helper = Pattern.compile(Pattern.quote(HELPER_PATH_PREFIX) + "[0-9]+").matcher(remedy);
    if (!helper.find()) {
      return remedy;
    }
    File file = new File(helper.group());
    long startMs =
        ProcessHandle.current().info().startInstant().orElse(Instant.EPOCH).toEpochMilli();
    boolean isInstalled =
        file.lastModified() > startMs && FileCapabilities.of(file.toPath()).isPresent();
    return isInstalled ? "the capabilities are installed; restart Vexor to use them" : remedy;
  }

  /// Returns the command that undoes [#setcap] by removing the helper.
  public String undoSetcap() {
    return "rm -f " + HELPER_PATH_PREFIX + privileges.uid();
  }

  /// Returns a command prefix with which root can run Vexor once, as this user and with the
  /// required capabilities. Returns empty if the bounding set lacks one of them.
  ///
  /// @param gid this user's group ID
  public Optional<String> prefix(long gid) {
    if (!outOfReach().isEmpty()) {
      return Optional.empty();
    }
    String names = joinNames(wanted(), "+");
    return Optional.of(
        "setpriv --reuid=%s --regid=%s --init-groups --inh-caps=%s --ambient-caps=%s"
            .formatted(privileges.uid(), gid, names, names));
  }

  /// Returns the systemd unit setting that grants the required capabilities.
  public String unitLines() {
    String names = wanted().stream().map(Capability::name).collect(Collectors.joining(" "));
    return "AmbientCapabilities=" + names;
  }

  /// Returns a one-line fix. If the bounding set lacks a required capability, this is advice on
  /// extending that set. Otherwise it is the [#setcap] command if that applies, or else advice to
  /// use a systemd unit.
  public String line() {
    if (!outOfReach().isEmpty()) {
      return privileges.container().isContainer()
          ? "add the capabilities to the container: "
              + wanted().stream()
                  .map(capability -> "--cap-add " + shortName(capability))
                  .collect(Collectors.joining(" "))
          : "add the capabilities to the bounding set of the service or shell (systemd:"
              + " CapabilityBoundingSet=)";
    }
    return setcap()
        .map(command -> "run this, then restart Vexor: " + root.line(command))
        .orElseGet(() -> "run it as a systemd service with " + unitLines());
  }

  /// Returns whether the `java` executable has all required file capabilities. If it does and the
  /// process still lacks capabilities, the kernel has ignored the file capabilities.
  public boolean isGivenInVain() {
    return javaExecutable
        .flatMap(JavaLauncher::capabilities)
        .map(FileCapabilities::permitted)
        .map(mask -> wanted().stream().allMatch(capability -> capability.in(mask)))
        .orElse(false);
  }

  /// Joins capability names with commas: as `cap_bpf` for setcap if `sign` is empty, and otherwise
  /// as `+bpf` for setpriv.
  private static String joinNames(Set<Capability> capabilities, String sign) {
    return capabilities.stream()
        .map(
            capability ->
                sign.isEmpty()
                    ? capability.name().toLowerCase(Locale.ROOT)
                    : sign + lowerCaseShortName(capability))
        .collect(Collectors.joining(","));
  }

  private static String shortName(Capability capability) {
    return capability.name().substring("CAP_".length());
  }

  private static String lowerCaseShortName(Capability capability) {
    return shortName(capability).toLowerCase(Locale.ROOT);
  }
}
