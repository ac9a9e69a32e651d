package org.vexor.packet.doctor;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.vexor.linux.host.HostFiles;
import org.vexor.linux.process.Capability;
import org.vexor.linux.process.ProcessStatus;
import org.vexor.packet.probe.AsRoot;
import org.vexor.packet.probe.CapabilityRemedy;
import org.vexor.packet.probe.HostEnvironment;
import org.vexor.packet.probe.JavaLauncher;
import org.vexor.packet.probe.Privileges;

/// Checks the process's capabilities, file capabilities on `java`, and container restrictions. Each
/// check yields a [Finding], which consists of a topic, a severity, an observation, its consequence
/// and any fixes.
final class PrivilegeFindings {
  private final HostEnvironment environment;
  private final Privileges privileges;
  private final ProcessStatus status;
  private final CapabilityRemedy capabilityRemedy;

  PrivilegeFindings(HostEnvironment environment) {
    this.environment = environment;
    privileges = environment.privileges();
    status = privileges.status();
    capabilityRemedy = environment.capabilities();
  }

  /// Runs all checks.
  List<Finding> all() {
    List<Finding> findings = new ArrayList<>();
    findings.add(checkCapabilities());
    if (status.noNewPrivileges()) {
      findings.add(checkNoNewPrivileges());
    }
    environment.launcher().ifPresent(java -> findings.add(checkJavaExecutable(java)));
    // Check whether `setcap` was mistakenly run on the script that launched this JVM.
    if (CapabilityRemedy.isSetOnScript()) {
      String script = CapabilityRemedy.script().orElseThrow().toString();
      findings.add(
          Finding.of(
              "launcher_script",
              State.WARN,
              script + " has file capabilities",
              "setcap has no effect on a script; see the finding 'capabilities'",
              removeCapabilitiesFix(script)));
    }
    findings.add(checkContainer());
    return findings;
  }

  private Finding checkNoNewPrivileges() {
    String topic = "no_new_privileges";
    String observation = "NoNewPrivs is set";
    String meaning = "file capabilities are ignored; ambient capabilities apply";
    return privileges.missingForXdp().isEmpty()
        ? Finding.of(topic, State.OK, observation, meaning)
        : Finding.of(
            topic,
            State.PROBLEM,
            observation,
            meaning,
            Remedy.advice("start it from a service with AmbientCapabilities="));
  }

  private Finding checkCapabilities() {
    List<Capability> missing = privileges.missingForXdp();
    String observation =
        "effective %s; permitted %s; ambient %s"
            .formatted(
                capabilityNames(status.effective()),
                capabilityNames(status.permitted()),
                capabilityNames(status.ambient()));
    if (missing.isEmpty()) {
      return Finding.of("capabilities", State.OK, observation, "enough for AF_XDP");
    }
    return new Finding(
        "capabilities",
        Optional.empty(),
        State.PROBLEM,
        observation,
        "AF_XDP cannot be used: missing "
            + missing.stream().map(Capability::name).collect(Collectors.joining(", ")),
        remedies());
  }

  /// Returns the applicable ways to obtain the capabilities for AF_XDP, best first: installing a
  /// copy of `setpriv` with file capabilities, which Vexor's launcher scripts then use
  /// automatically; a command prefix; and the settings of a service or container.
  List<Remedy> remedies() {
    List<Remedy> fixes = new ArrayList<>();
    capabilityRemedy
        .setcap()
        .ifPresent(
            command ->
                fixes.add(
                    Remedy.command(command, capabilityRemedy.undoSetcap())
                        .withNote(
                            "grants them to this user only and survives upgrades; for a single start use sudo vexor run --user NAME")));
    boolean needsRoot = true;
    capabilityRemedy
        .prefix(gid(environment.files()))
        .ifPresent(
            prefix ->
                fixes.add(
                    Remedy.prefix(prefix, needsRoot)
                        .withNote("applies to a single start and changes nothing on the host")));
    // `outOfReach` lists the required capabilities that the bounding set lacks. If there are any,
    // `capabilityRemedy.line()` returns advice on extending the bounding set.
    fixes.add(
        capabilityRemedy.outOfReach().isEmpty()
            ? Remedy.advice(
                "run it as a systemd service with "
                    + capabilityRemedy.unitLines()
                    + " (packaging/vexor.service)")
            : Remedy.advice(capabilityRemedy.line()));
    return fixes;
  }

  /// Returns the effective group ID, from the line `Gid: real effective saved fs` of
  /// `/proc/self/status`, or 0 if that line cannot be read.
  private static long gid(HostFiles files) {
    return files
        .read("proc/self/status")
        .value()
        .flatMap(text -> text.lines().filter(line -> line.startsWith("Gid:")).findFirst())
        .map(line -> line.split("\\s+", -1))
        .filter(fields -> fields.length > 2)
        .map(fields -> Long.parseLong(fields[2]))
        .orElse(0L);
  }

  private static String capabilityNames(long mask) {
    String capabilityNames =
        Arrays.stream(Capability.values())
            .filter(capability -> capability.in(mask))
            .map(capability -> capability.name().toLowerCase(Locale.ROOT))
            .collect(Collectors.joining(","));
    return capabilityNames.isEmpty() ? "none" : capabilityNames;
  }

  /// Checks the file capabilities of the `java` executable.
  private Finding checkJavaExecutable(JavaLauncher java) {
    String topic = "java_launcher";
    String path = java.program().toString();
    if (java.capabilities().isEmpty()) {
      return Finding.of(
          topic,
          State.OK,
          path + " has no file capabilities",
          "it inherits capabilities from the user or service that starts it");
    }
    String observation =
        path
            + " has the file capabilities "
            + capabilityNames(java.capabilities().get().permitted());
    // Check whether the dynamic loader can still find libjli.so.
    if (!java.findable()) {
      return Finding.of(
          topic,
          State.PROBLEM,
          observation,
          "only root can start it: with file capabilities the loader ignores $ORIGIN,"
              + " so libjli.so is not found",
          removeCapabilitiesFix(path));
    }
    // The executable has all required file capabilities, but the kernel did not grant them.
    if (capabilityRemedy.isGivenInVain() && !privileges.missingForXdp().isEmpty()) {
      return Finding.of(
          topic,
          State.PROBLEM,
          observation + (java.nosuid() ? ", on a file system mounted nosuid" : ""),
          "but this process did not receive them",
          removeCapabilitiesFix(path));
    }
    return Finding.of(
        topic,
        State.WARN,
        observation,
        "every user who can execute it gets these capabilities for any Java program",
        removeCapabilitiesFix(path));
  }

  /// Returns a fix that removes the file capabilities of `path`. It must be run as root, has no
  /// undo command, and is marked as disruptive.
  private static Remedy removeCapabilitiesFix(String path) {
    return new Remedy(
        Remedy.Kind.COMMAND,
        "setcap -r " + AsRoot.quote(path),
        true,
        Optional.empty(),
        true,
        "check first that no other service relies on them");
  }

  private Finding checkContainer() {
    boolean inUserNamespace = privileges.container().ownUserNamespace().orElse(false);
    List<String> containerIndicators = privileges.container().signs();
    String observation =
        (containerIndicators.isEmpty()
                ? "no container detected"
                : String.join(", ", containerIndicators))
            + (inUserNamespace ? "; running in a user namespace" : "");
    if (inUserNamespace) {
      return Finding.of(
          "container",
          State.PROBLEM,
          observation,
          "capabilities apply only inside the user namespace, so BPF programs cannot"
              + " be loaded",
          Remedy.advice("start it outside of the user namespace (rootful, no userns-remap)"));
    }
    if (privileges.container().ownUserNamespace().isEmpty()) {
      return Finding.of(
          "container",
          State.UNKNOWN,
          observation,
          "user namespace unknown; check that /proc is mounted");
    }
    String meaning =
        "the container runtime determines interfaces, seccomp profile and capabilities";
    if (containerIndicators.isEmpty()) {
      return Finding.of("container", State.OK, observation, "the checks apply to the host itself");
    }
    // Report a problem if the container's bounding set lacks a capability that AF_XDP requires.
    return capabilityRemedy.outOfReach().isEmpty()
        ? Finding.of("container", State.OK, observation, meaning)
        : Finding.of(
            "container",
            State.PROBLEM,
            observation,
            meaning,
            Remedy.advice(capabilityRemedy.line()));
  }
}
