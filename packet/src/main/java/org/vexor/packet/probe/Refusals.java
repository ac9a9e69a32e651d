package org.vexor.packet.probe;

import java.util.List;
import java.util.stream.Collectors;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.process.Capability;

/// Maps a failed system call to a [Cause]. One errno can have several causes, which the process's
/// privileges distinguish.
final class Refusals {
  /// The locked memory to allow for the BPF maps and whatever else the process has locked.
  private static final long MAP_BYTES = 4L << 20;

  private final Privileges privileges;
  private final CapabilityRemedy remedy;

  Refusals(Privileges privileges, CapabilityRemedy remedy) {
    this.privileges = privileges;
    this.remedy = remedy;
  }

  /// @param needs the privileges that the call requires
  Probe judge(KernelException refused, Privileges.Need... needs) {
    return switch (refused.errno()) {
      case Errno.EPERM -> forbidden(refused, privileges.missing(needs));
      case Errno.EACCES ->
          isVerifier(refused) ? byVerifier(refused) : forbidden(refused, privileges.missing(needs));
      case Errno.ENOSYS -> unknownCall(refused);
      case Errno.EAFNOSUPPORT -> unknownFamily(refused);
      case Errno.ENOBUFS, Errno.ENOMEM ->
          new Probe.Unsupported(Cause.LOCKED_MEMORY, refused.failure(), refused.remedy());
      default -> new Probe.Unsupported(Cause.KERNEL, refused.failure(), refused.remedy());
    };
  }

  private static boolean isVerifier(KernelException refused) {
    return refused.call().equals("bpf") && refused.failure().contains("verifier");
  }

  /// Reports only the last line of the verifier's log, which holds the reason.
  private static Probe byVerifier(KernelException refused) {
    String last = refused.failure().lines().reduce("", (_, line) -> line);
    return new Probe.Unsupported(
        Cause.KERNEL, "the BPF verifier rejected the XDP program: " + last, "run a newer kernel");
  }

  private Probe forbidden(KernelException refused, List<Capability> missing) {
    if (!missing.isEmpty()) {
      String names = missing.stream().map(Capability::name).collect(Collectors.joining(", "));
      return new Probe.Unsupported(
          Cause.CAPABILITY,
          refused.failure()
              + ", this process lacks "
              + names
              + (CapabilityRemedy.isSetOnScript()
                  ? " (setcap on the vexor launcher has no effect: it is a script)"
                  : ""),
          remedy.line());
    }
    if (mapsAreCharged() && refused.call().equals("bpf")) {
      return new Probe.Unsupported(
          Cause.LOCKED_MEMORY,
          refused.failure()
              + (": before Linux 5.11 BPF maps count against the locked memory limit (%d"
                      + " KiB), even for root")
                  .formatted(privileges.lockedMemory().soft() >> 10),
          "ulimit -l unlimited (systemd: LimitMEMLOCK=infinity)");
    }
    String has = refused.failure() + " although the process has all required capabilities";
    if (privileges.isFiltered()) {
      return filtered(refused, has + ", and a seccomp filter is active");
    }
    if (privileges.container().ownUserNamespace().orElse(false)) {
      return new Probe.Unsupported(
          Cause.USER_NAMESPACE,
          has + ", but only inside a user namespace",
          "start it outside of that user namespace (containers: rootful, without userns-remap)");
    }
    return new Probe.Unsupported(
        Cause.SECURITY_MODULE,
        has + ": denied by a Linux security module",
        "find the denial with: journalctl -k --grep 'audit|apparmor|lockdown'");
  }

  /// Before Linux 5.11, BPF maps count against RLIMIT_MEMLOCK (bpf_charge_memlock in
  /// kernel/bpf/syscall.c). Vexor's need about 2 MiB.
  private boolean mapsAreCharged() {
    boolean old = privileges.kernel().map(version -> !version.isAtLeast(5, 11)).orElse(false);
    return old && Long.compareUnsigned(privileges.lockedMemory().soft(), MAP_BYTES) < 0;
  }

  private Probe unknownCall(KernelException refused) {
    // Every kernel that can run Vexor is recent enough for these calls, so ENOSYS means a filter or
    // a build option.
    return privileges.isFiltered()
        ? filtered(refused, refused.failure() + ", and a seccomp filter is active")
        : new Probe.Unsupported(
            Cause.KERNEL,
            refused.failure()
                + " and no seccomp filter is active: the kernel was built without this feature",
            refused.remedy());
  }

  /// systemd's `RestrictAddressFamilies=` returns the same error as a kernel without the family.
  private Probe unknownFamily(KernelException refused) {
    return privileges.isFiltered()
        ? new Probe.Unsupported(
            Cause.SECCOMP,
            refused.failure() + ", and a seccomp filter is active that appears to block AF_XDP",
            "set RestrictAddressFamilies=AF_XDP AF_INET AF_INET6 AF_UNIX AF_NETLINK in"
                + " the systemd unit")
        : new Probe.Unsupported(Cause.KERNEL, refused.failure(), refused.remedy());
  }

  private Probe filtered(KernelException refused, String why) {
    return new Probe.Unsupported(Cause.SECCOMP, why, allow(refused.call(), privileges));
  }

  /// Returns the fix that allows a call in the seccomp profile.
  static String allow(String call, Privileges privileges) {
    String allow = "allow " + call + " in the seccomp profile ";
    return privileges.container().isContainer()
        ? allow + "of the container (docker run --security-opt seccomp=PROFILE.json)"
        : allow + "of this process (systemd: SystemCallFilter=)";
  }
}
