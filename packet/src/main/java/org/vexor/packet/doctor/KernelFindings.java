package org.vexor.packet.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.linux.host.HostFiles;
import org.vexor.linux.host.KernelVersion;
import org.vexor.linux.host.Reading;
import org.vexor.linux.process.Capability;
import org.vexor.linux.process.ProcessStatus;
import org.vexor.packet.PortOptions;
import org.vexor.packet.probe.Cause;
import org.vexor.packet.probe.HostEnvironment;
import org.vexor.packet.probe.Probe;

/// Checks the kernel: version, AF_XDP, BPF, io_uring, seccomp and sysctls. Each check yields a
/// [Finding], which consists of a topic, a severity, an observation, its consequence and any fixes.
final class KernelFindings {
  /// The first kernel version (major, minor) in which AF_XDP sockets on different queues can share
  /// a UMEM, their packet memory. This version also has the XDP bpf_link (added in 5.9), which
  /// detaches the XDP program when the process dies.
  private static final int[] SHARED_UMEM_VERSION = {5, 10};

  /// The first kernel version (major, minor) in which io_uring supports multishot recvmsg.
  private static final int[] MULTISHOT_VERSION = {6, 0};

  private static final String SYSCTL_FILE = "/etc/sysctl.d/90-vexor.conf";

  private final HostEnvironment environment;
  private final HostFiles files;

  KernelFindings(HostEnvironment environment) {
    this.environment = environment;
    files = environment.files();
  }

  /// Runs all checks.
  List<Finding> all() {
    Probe socket = environment.xdp().socket();
    Probe program = environment.xdp().program();
    Probe uring = environment.uring().receive();
    // Tests whether recvmmsg and sendmmsg work.
    Probe batches = environment.batches().move();
    List<Finding> findings = new ArrayList<>();
    findings.add(checkVersion());
    findings.add(fromProbe("af_xdp_socket", "an AF_XDP socket", socket));
    findings.add(fromProbe("bpf_program", "an XDP program", program));
    findings.add(fromProbe("io_uring", "io_uring multishot receive", uring));
    findings.add(fromProbe("udp_batches", "batched UDP", batches));
    findings.add(checkSeccomp(Stream.of(socket, program, uring, batches)));
    findings.add(checkLockdown());
    findings.add(checkUringDisabled());
    findings.add(checkUnprivilegedBpf());
    findings.add(checkBpfJit());
    findings.add(checkReceiveBufferLimit());
    return findings;
  }

  /// Runs only the checks that also apply to a Solana validator client, such as Agave, that uses
  /// AF_XDP.
  List<Finding> forValidatorClients() {
    return List.of(checkVersion(), checkLockdown(), checkBpfJit());
  }

  private Finding checkVersion() {
    Optional<KernelVersion> kernel = environment.privileges().kernel();
    if (kernel.isEmpty()) {
      return Finding.of(
          "kernel", State.UNKNOWN, "the kernel version is unknown", "check that /proc is mounted");
    }
    KernelVersion version = kernel.get();
    String observation = "Linux " + version.release();
    if (!version.isAtLeast(SHARED_UMEM_VERSION[0], SHARED_UMEM_VERSION[1])) {
      return Finding.of(
          "kernel",
          State.PROBLEM,
          observation,
          "AF_XDP needs Linux 5.10 to share a UMEM between queues",
          Remedy.advice("run Linux 6.1 or newer"));
    }
    return version.isAtLeast(MULTISHOT_VERSION[0], MULTISHOT_VERSION[1])
        ? Finding.of("kernel", State.OK, observation, "recent enough for all backends")
        : Finding.of(
            "kernel",
            State.WARN,
            observation,
            "io_uring multishot receive needs Linux 6.0",
            Remedy.advice("run Linux 6.1 or newer"));
  }

  /// Converts the result of a probe to a finding. `feature` names what was probed. The fix for a
  /// missing capability is omitted, because the finding `capabilities` of [PrivilegeFindings]
  /// already gives it.
  private static Finding fromProbe(String topic, String feature, Probe probe) {
    return switch (probe) {
      case Probe.Supported(String details) ->
          Finding.of(
              topic,
              State.OK,
              feature + " works" + (details.isEmpty() ? "" : " (" + details + ")"),
              "verified by a test");
      case Probe.Unsupported(Cause cause, String reason, String remedy) ->
          new Finding(
              topic,
              Optional.empty(),
              State.PROBLEM,
              reason,
              feature + " is unavailable; cause: " + cause.word(),
              remedy.isEmpty() || cause == Cause.CAPABILITY
                  ? List.of()
                  : List.of(Remedy.advice(remedy)));
      case Probe.Unknown(String reason) ->
          Finding.of(topic, State.UNKNOWN, reason, feature + " could not be tested");
    };
  }

  /// Reports whether a seccomp filter is active, and whether it made any of the probes fail.
  private Finding checkSeccomp(Stream<Probe> probes) {
    ProcessStatus.Seccomp mode = environment.privileges().status().seccomp();
    List<Probe.Unsupported> blocked =
        probes
            .flatMap(probe -> probe.obstacle().stream())
            .filter(unsupported -> unsupported.cause() == Cause.SECCOMP)
            .toList();
    return switch (mode) {
      case OFF ->
          Finding.of("seccomp", State.OK, "no seccomp filter", "no system call is filtered");
      case STRICT, FILTER ->
          blocked.isEmpty()
              ? Finding.of(
                  "seccomp",
                  State.OK,
                  "a seccomp filter is active",
                  "no test failed because of it; a blocked call fails with EPERM or ENOSYS")
              : new Finding(
                  "seccomp",
                  Optional.empty(),
                  State.PROBLEM,
                  "a seccomp filter is active and blocks: "
                      + blocked.stream()
                          .map(Probe.Unsupported::reason)
                          .collect(Collectors.joining("; ")),
                  "features that need a blocked call are unavailable",
                  List.of(Remedy.advice(blocked.getFirst().remedy())));
      case UNKNOWN ->
          Finding.of(
              "seccomp",
              State.UNKNOWN,
              "the seccomp mode is unknown",
              "the kernel may be built without seccomp");
    };
  }

  private Finding checkLockdown() {
    return switch (files.read("sys/kernel/security/lockdown")) {
      case Reading.Value(String text) ->
          Finding.of(
              "lockdown",
              State.OK,
              "kernel lockdown: " + text,
              "lockdown does not restrict AF_XDP");
      case Reading.Absent() ->
          Finding.of(
              "lockdown",
              State.OK,
              "no kernel lockdown detected",
              "the kernel is built without it, or /sys/kernel/security is not mounted");
      case Reading.Refused(String reason) ->
          Finding.of("lockdown", State.UNKNOWN, reason, "lockdown does not restrict AF_XDP");
    };
  }

  private Finding checkUringDisabled() {
    String sysctlName = "kernel.io_uring_disabled";
    return switch (files.sysctl(sysctlName)) {
      case Reading.Value(String value) when value.equals("0") ->
          Finding.of(
              "io_uring_disabled",
              State.OK,
              sysctlName + "=0",
              "io_uring is enabled for all processes");
      case Reading.Value(String value) ->
          Finding.of(
              "io_uring_disabled",
              State.PROBLEM,
              sysctlName + "=" + value,
              value.equals("1")
                  ? "io_uring requires CAP_SYS_ADMIN or membership in kernel.io_uring_group"
                  : "io_uring is disabled for all processes",
              sysctlFix(sysctlName, "0", value));
      case Reading.Absent() ->
          Finding.of(
              "io_uring_disabled",
              State.OK,
              sysctlName + " does not exist",
              "this sysctl was added in Linux 6.6");
      case Reading.Refused(String reason) ->
          Finding.of("io_uring_disabled", State.UNKNOWN, reason, "see the io_uring check");
    };
  }

  private Finding checkUnprivilegedBpf() {
    String sysctlName = "kernel.unprivileged_bpf_disabled";
    return switch (files.sysctl(sysctlName)) {
      case Reading.Value(String value) ->
          Finding.of(
              "unprivileged_bpf_disabled",
              State.OK,
              sysctlName + "=" + value,
              value.equals("0")
                  ? "BPF maps need no capability, but the XDP program does"
                  : "bpf() requires CAP_BPF, as recommended");
      case Reading.Absent() ->
          Finding.of(
              "unprivileged_bpf_disabled",
              State.OK,
              sysctlName + " does not exist",
              "this kernel lacks the sysctl");
      case Reading.Refused(String reason) ->
          Finding.of(
              "unprivileged_bpf_disabled", State.UNKNOWN, reason, "see the XDP program check");
    };
  }

  private Finding checkBpfJit() {
    String sysctlName = "net.core.bpf_jit_enable";
    return switch (files.sysctl(sysctlName)) {
      case Reading.Value(String value) when value.equals("1") ->
          Finding.of(
              "bpf_jit_enable", State.OK, sysctlName + "=1", "the XDP program is JIT-compiled");
      case Reading.Value(String value) ->
          Finding.of(
              "bpf_jit_enable",
              State.WARN,
              sysctlName + "=" + value,
              value.equals("0")
                  ? "the XDP program is interpreted for every packet of the interface"
                  : "debug mode: the kernel logs every compiled program",
              sysctlFix(sysctlName, "1", value));
      case Reading.Absent() ->
          Finding.of(
              "bpf_jit_enable",
              State.UNKNOWN,
              sysctlName + " does not exist",
              "visible only in the initial network namespace, or always on");
      case Reading.Refused(String reason) ->
          Finding.of("bpf_jit_enable", State.UNKNOWN, reason, "on by default in distributions");
    };
  }

  private Finding checkReceiveBufferLimit() {
    String sysctlName = "net.core.rmem_max";
    String topic = "rmem_max";
    return switch (files.sysctl(sysctlName)) {
      case Reading.Value(String value) -> {
        boolean enough =
            value.matches("\\d{1,18}")
                && Long.parseLong(value) >= PortOptions.SHRED_RECEIVE_BUFFER_BYTES;
        boolean mayExceedLimit = environment.privileges().status().has(Capability.CAP_NET_ADMIN);
        yield enough || mayExceedLimit
            ? Finding.of(
                topic,
                State.OK,
                sysctlName + "=" + value,
                enough ? "socket receive buffers can absorb bursts" : "lifted by CAP_NET_ADMIN")
            : Finding.of(
                topic,
                State.WARN,
                sysctlName + "=" + value,
                "this caps socket receive buffers: io_uring and UDP drop longer bursts",
                sysctlFix(
                    sysctlName, Long.toString(PortOptions.SHRED_RECEIVE_BUFFER_BYTES), value));
      }
      case Reading.Absent() ->
          Finding.of(
              topic,
              State.UNKNOWN,
              sysctlName + " does not exist",
              "visible only in the initial network namespace");
      case Reading.Refused(String reason) ->
          Finding.of(topic, State.UNKNOWN, reason, "it limits the receive buffers of sockets");
    };
  }

  /// Returns a fix that sets a sysctl until the next reboot, with a note on how to persist it.
  private static Remedy sysctlFix(String sysctlName, String recommended, String current) {
    return Remedy.command(
            "sysctl -w " + sysctlName + "=" + recommended,
            "sysctl -w " + sysctlName + "=" + current)
        .withNote(
            "to persist it across reboots, add "
                + sysctlName
                + "="
                + recommended
                + " to "
                + SYSCTL_FILE);
  }
}
