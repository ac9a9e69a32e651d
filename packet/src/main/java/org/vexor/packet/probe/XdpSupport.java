package org.vexor.packet.probe;

import java.util.Optional;
import org.vexor.linux.KernelException;
import org.vexor.linux.Syscall;
import org.vexor.linux.xdp.XdpSocket;
import org.vexor.linux.xdp.XdpSocketOptions;
import org.vexor.linux.xdp.program.XdpFilter;

/// Probes whether this process may use AF_XDP, by opening a socket and loading the XDP program.
/// Nothing is bound or attached.
public final class XdpSupport {
  /// The options of the test socket: 16 packet buffers (frames) of 2048 bytes, and four rings of 8
  /// entries. They need very little locked memory, so that the test also passes under a low
  /// RLIMIT_MEMLOCK.
  private static final XdpSocketOptions MINIMAL_OPTIONS =
      new XdpSocketOptions(16, 2048, 8, 8, 8, 8);

  private final Privileges privileges;
  private final CapabilityRemedy capabilityRemedy;
  private final ErrorClassifier classifier;

  public XdpSupport(Privileges privileges, CapabilityRemedy capabilityRemedy) {
    this.privileges = privileges;
    this.capabilityRemedy = capabilityRemedy;
    classifier = new ErrorClassifier(privileges, capabilityRemedy);
  }

  /// Tests whether an AF_XDP socket can be opened, with its rings and its UMEM (packet memory).
  public Probe socket() {
    try (XdpSocket _ = XdpSocket.open(MINIMAL_OPTIONS)) {
      return new Probe.Supported("");
    } catch (KernelException e) {
      return classifier.classify(e, Privileges.Need.RAW_SOCKETS);
    }
  }

  /// Checks whether a seccomp filter would kill the process for calling bpf(). Returns a
  /// description of that failure, or empty if the call is safe.
  public Optional<Probe.Unsupported> deadly() {
    return FatalSyscalls.of(privileges).firstFatal(privileges, Syscall.BPF);
  }

  /// Tests whether the BPF maps and the XDP program can be loaded, and unloads them again.
  public Probe program() {
    Optional<Probe.Unsupported> fatalCall = deadly();
    if (fatalCall.isPresent()) {
      return fatalCall.get();
    }
    // Load the program for one receive queue, and without multi-buffer support.
    try (XdpFilter _ = XdpFilter.load(1, MINIMAL_OPTIONS.frameBytes(), false)) {
      return new Probe.Supported("");
    } catch (KernelException e) {
      return classifier.classify(e, Privileges.Need.BPF, Privileges.Need.NETWORK_ADMINISTRATION);
    }
  }

  /// Checks that the process has CAP_IPC_LOCK, or that a UMEM fits within RLIMIT_MEMLOCK. Memory
  /// that this user has already locked is not taken into account.
  ///
  /// @param bytes the UMEM size
  public Probe memory(long bytes) {
    if (privileges.mayLock(bytes)) {
      return new Probe.Supported("");
    }
    return new Probe.Unsupported(
        Cause.LOCKED_MEMORY,
        ("a UMEM of %d KiB exceeds the locked memory limit of %d KiB, and the process"
                + " lacks CAP_IPC_LOCK")
            .formatted(bytes >> 10, privileges.lockedMemory().soft() >> 10),
        memoryRemedy(bytes));
  }

  private String memoryRemedy(long bytes) {
    if (privileges.mayRaiseTo(bytes)) {
      return "ulimit -l " + (bytes >> 10);
    }
    // The capability fix grants CAP_IPC_LOCK, which lifts the limit. That fix works only if the
    // bounding set contains all capabilities for AF_XDP; `outOfReach` lists the ones that it lacks.
    return capabilityRemedy.outOfReach().isEmpty()
        ? capabilityRemedy.line()
        : "start it with LimitMEMLOCK=infinity (systemd), --ulimit memlock=-1 (docker), or after"
            + " 'prlimit --pid $$ --memlock=unlimited' as root in its shell";
  }
}
