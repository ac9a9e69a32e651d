package org.vexor.packet.probe;

import java.util.Optional;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.Syscall;
import org.vexor.linux.host.HostFiles;
import org.vexor.linux.process.Capability;
import org.vexor.linux.uring.IoUring;
import org.vexor.linux.uring.UringProbe;

/// Probes whether io_uring can receive UDP and, if not, finds the cause.
public final class UringSupport {
  private static final String DISABLED_SYSCTL = "kernel.io_uring_disabled";

  private final Privileges privileges;
  private final ErrorClassifier classifier;
  private final HostFiles files;
  private final AsRoot root;

  public UringSupport(
      Privileges privileges, CapabilityRemedy remedy, HostFiles files, AsRoot root) {
    this.privileges = privileges;
    classifier = new ErrorClassifier(privileges, remedy);
    this.files = files;
    this.root = root;
  }

  /// Checks whether a seccomp filter would kill the process for using io_uring. Returns a
  /// description of that failure, or empty if the calls are safe.
  public Optional<Probe.Unsupported> deadly() {
    return FatalSyscalls.of(privileges)
        .firstFatal(
            privileges, Syscall.IO_URING_SETUP, Syscall.IO_URING_ENTER, Syscall.IO_URING_REGISTER);
  }

  /// Tests io_uring by opening a ring and receiving a datagram with it.
  public Probe receive() {
    Optional<Probe.Unsupported> fatalCall = deadly();
    if (fatalCall.isPresent()) {
      return fatalCall.get();
    }
    // A minimal ring, with 4 submission and 8 completion entries.
    try (IoUring _ = IoUring.open(4, 8)) {
      return switch (UringProbe.run()) {
        case UringProbe.Supported(String mode) -> new Probe.Supported(mode);
        case UringProbe.Unsupported(String reason, String remedy) ->
            new Probe.Unsupported(Cause.KERNEL, reason, remedy);
        case UringProbe.Unknown(String cause) -> new Probe.Unknown(cause);
      };
    } catch (KernelException e) {
      return e.errno() == Errno.EPERM ? permissionDenied(e) : classifier.classify(e);
    }
  }

  /// Finds the cause of an EPERM. The sysctl [#DISABLED_SYSCTL] disables io_uring for all processes
  /// if it is 2, and for unprivileged processes if it is 1.
  private Probe permissionDenied(KernelException failure) {
    String value = files.sysctl(DISABLED_SYSCTL).value().orElse("0");
    boolean disabled =
        value.equals("2")
            || (value.equals("1") && !privileges.status().has(Capability.CAP_SYS_ADMIN));
    return disabled
        ? new Probe.Unsupported(
            Cause.SETTING,
            failure.failure() + ", " + DISABLED_SYSCTL + "=" + value,
            root.line("sysctl -w " + DISABLED_SYSCTL + "=0"))
        : classifier.classify(failure);
  }
}
