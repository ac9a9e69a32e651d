package org.vexor.packet.probe;

import java.util.List;
import java.util.stream.Collectors;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.process.Capability;

/// Maps a failed system call to a [Cause]. One errno can have several causes, so this class uses
/// the process's privileges to distinguish them.
final class ErrorClassifier {
  /// The lowest RLIMIT_MEMLOCK that is considered enough for the BPF maps, with a margin for other
  /// memory that the process has locked.
  private static final long MIN_MEMLOCK_BYTES = 4L << 20;

  private final Privileges privileges;
  private final CapabilityRemedy capabilityRemedy;

  ErrorClassifier(Privileges privileges, CapabilityRemedy capabilityRemedy) {
    this.privileges = privileges;
    this.capabilityRemedy = capabilityRemedy;
  }

  /// Returns the probe result for a failed system call, with its cause and a suggested fix.
  ///
  /// @param needs the privileges that the call requires
  Probe classify(KernelException failure, Privileges.Need... needs) {
    return switch (failure.errno()) {
      case Errno.EPERM -> permissionDenied(failure, privileges.missing(needs));
      case Errno.EACCES ->
          isVerifierError(failure)
              ? verifierError(failure)
              : permissionDenied(failure, privileges.missing(needs));
      case Errno.ENOSYS -> unsupportedSyscall(failure);
      case Errno.EAFNOSUPPORT -> unsupportedAddressFamily(failure);
      case Errno.ENOBUFS, Errno.ENOMEM ->
          new Probe.Unsupported(Cause.LOCKED_MEMORY, failure.failure(), failure.remedy());
      default -> new Probe.Unsupported(Cause.KERNEL, failure.failure(), failure.remedy());
    };
  }

  private static boolean isVerifierError(KernelException failure) {
    return failure.call().equals("bpf") && failure.failure().contains("verifier");
  }

  /// Describes the rejection of a program by the BPF verifier. Only the last line of the verifier's
  /// log is included, because it holds the reason.
  private static Probe verifierError(KernelException failure) {
    String lastLine = failure.failure().lines().reduce("", (_, line) -> line);
    return new Probe.Unsupported(
        Cause.KERNEL,
        "the BPF verifier rejected the XDP program: " + lastLine,
        "run a newer kernel");
  }

  /// Classifies EPERM or EACCES. `missing` lists the required capabilities that the process lacks.
  private Probe permissionDenied(KernelException failure, List<Capability> missing) {
    if (!missing.isEmpty()) {
      String names = missing.stream().map(Capability::name).collect(Collectors.joining(", "));
      return new Probe.Unsupported(
          Cause.CAPABILITY,
          failure.failure()
              + ", this process lacks "
              + names
              + (CapabilityRemedy.isSetOnScript()
                  ? " (setcap on the vexor launcher has no effect: it is a script)"
                  : ""),
          capabilityRemedy.line());
    }
    if (mapsExceedMemlock() && failure.call().equals("bpf")) {
      return new Probe.Unsupported(
          Cause.LOCKED_MEMORY,
          failure.failure()
              + (": before Linux 5.11 BPF maps count against the locked memory limit (%d"
                      + " KiB), even for root")
                  .formatted(privileges.lockedMemory().soft() >> 10),
          "ulimit -l unlimited (systemd: LimitMEMLOCK=infinity)");
    }
    String message = failure.failure() + " although the process has all required capabilities";
    if (privileges.isFiltered()) {
      return blockedBySeccomp(failure, message + ", and a seccomp filter is active");
    }
    if (privileges.container().ownUserNamespace().orElse(false)) {
      return new Probe.Unsupported(
          Cause.USER_NAMESPACE,
          message + ", but only inside a user namespace",
          "start it outside of that user namespace (containers: rootful, without userns-remap)");
    }
    return new Probe.Unsupported(
        Cause.SECURITY_MODULE,
        message + ": denied by a Linux security module",
        "find the denial with: journalctl -k --grep 'audit|apparmor|lockdown'");
  }

  /// Returns whether RLIMIT_MEMLOCK is too low for the BPF maps, which need about 2 MiB. The maps
  /// count against that limit only before Linux 5.11 (bpf_charge_memlock in kernel/bpf/syscall.c).
  private boolean mapsExceedMemlock() {
    boolean isBeforeLinux511 =
        privileges.kernel().map(version -> !version.isAtLeast(5, 11)).orElse(false);
    return isBeforeLinux511
        && Long.compareUnsigned(privileges.lockedMemory().soft(), MIN_MEMLOCK_BYTES) < 0;
  }

  private Probe unsupportedSyscall(KernelException failure) {
    // Every kernel that can run Vexor is recent enough for these calls, so ENOSYS means that a
    // seccomp filter blocks the call or the kernel was built without it.
    return privileges.isFiltered()
        ? blockedBySeccomp(failure, failure.failure() + ", and a seccomp filter is active")
        : new Probe.Unsupported(
            Cause.KERNEL,
            failure.failure()
                + " and no seccomp filter is active: the kernel was built without this feature",
            failure.remedy());
  }

  /// Classifies EAFNOSUPPORT. The seccomp filter of systemd's `RestrictAddressFamilies=` causes the
  /// same error as a kernel that lacks the address family.
  private Probe unsupportedAddressFamily(KernelException failure) {
    return privileges.isFiltered()
        ? new Probe.Unsupported(
            Cause.SECCOMP,
            failure.failure() + ", and a seccomp filter is active that appears to block AF_XDP",
            "set RestrictAddressFamilies=AF_XDP AF_INET AF_INET6 AF_UNIX AF_NETLINK in"
                + " the systemd unit")
        : new Probe.Unsupported(Cause.KERNEL, failure.failure(), failure.remedy());
  }

  private Probe blockedBySeccomp(KernelException failure, String reason) {
    return new Probe.Unsupported(Cause.SECCOMP, reason, seccompFix(failure.call(), privileges));
  }

  /// Returns the advice to allow the system call `call` in the seccomp profile.
  static String seccompFix(String call, Privileges privileges) {
    String prefix = "allow " + call + " in the seccomp profile ";
    return privileges.container().isContainer()
        ? prefix + "of the container (docker run --security-opt seccomp=PROFILE.json)"
        : prefix + "of this process (systemd: SystemCallFilter=)";
  }
}
