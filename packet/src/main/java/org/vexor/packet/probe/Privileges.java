package org.vexor.packet.probe;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.linux.Syscall;
import org.vexor.linux.host.ContainerSigns;
import org.vexor.linux.host.HostFiles;
import org.vexor.linux.host.KernelVersion;
import org.vexor.linux.process.Capability;
import org.vexor.linux.process.ProcessStatus;
import org.vexor.linux.process.ResourceLimit;

/// The privileges and limits of a process, and the kernel version.
///
/// @param status the capabilities and the seccomp mode
/// @param uid the effective user ID
/// @param container evidence of a container or user namespace
/// @param lockedMemory RLIMIT_MEMLOCK, which [Capability#CAP_IPC_LOCK] overrides
/// @param kernel the kernel version, or empty if it is unknown
public record Privileges(
    ProcessStatus status,
    long uid,
    ContainerSigns container,
    ResourceLimit lockedMemory,
    Optional<KernelVersion> kernel) {

  /// Reads the privileges of the current process.
  public static Privileges here(HostFiles files) {
    return new Privileges(
        ProcessStatus.read(),
        Syscall.GETEUID.call(),
        ContainerSigns.read(files),
        ResourceLimit.get(ResourceLimit.Resource.RLIMIT_MEMLOCK),
        KernelVersion.read(files));
  }

  /// A kind of privileged operation. Either its specific capability or a broader one allows it. If
  /// no broader capability exists, the specific one is given twice.
  enum Need {
    RAW_SOCKETS(Capability.CAP_NET_RAW, Capability.CAP_NET_RAW),
    NETWORK_ADMINISTRATION(Capability.CAP_NET_ADMIN, Capability.CAP_SYS_ADMIN),
    BPF(Capability.CAP_BPF, Capability.CAP_SYS_ADMIN);

    private final Capability specific;
    private final Capability broader;

    Need(Capability specific, Capability broader) {
      this.specific = specific;
      this.broader = broader;
    }

    private boolean isMet(ProcessStatus status) {
      return status.has(specific) || status.has(broader);
    }
  }

  /// Returns the capabilities that the process lacks for these operations. For each operation that
  /// is not allowed, the list contains its specific capability rather than the broader one.
  List<Capability> missing(Need... needs) {
    List<Capability> missing = new ArrayList<>();
    for (Need need : needs) {
      if (!need.isMet(status)) {
        missing.add(need.specific);
      }
    }
    return missing;
  }

  /// Returns the capabilities that the process lacks for AF_XDP, in the order in which they are
  /// needed. CAP_IPC_LOCK is not considered, because a high enough RLIMIT_MEMLOCK replaces it; see
  /// [#mayLock].
  public List<Capability> missingForXdp() {
    return missing(Need.RAW_SOCKETS, Need.NETWORK_ADMINISTRATION, Need.BPF);
  }

  /// Returns whether the process may lock `bytes` of memory.
  public boolean mayLock(long bytes) {
    return status.has(Capability.CAP_IPC_LOCK) || isAtLeast(lockedMemory.soft(), bytes);
  }

  /// Returns whether the hard limit allows raising the soft RLIMIT_MEMLOCK to `bytes`.
  public boolean mayRaiseTo(long bytes) {
    return isAtLeast(lockedMemory.hard(), bytes);
  }

  private static boolean isAtLeast(long limit, long bytes) {
    // RLIM_INFINITY is the largest unsigned number.
    return Long.compareUnsigned(limit, bytes) >= 0;
  }

  /// Returns whether a seccomp filter is active.
  public boolean isFiltered() {
    return status.seccomp() == ProcessStatus.Seccomp.FILTER;
  }
}
