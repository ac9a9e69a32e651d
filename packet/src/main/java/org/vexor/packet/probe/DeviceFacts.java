package org.vexor.packet.probe;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.vexor.linux.KernelException;
import org.vexor.linux.Syscall;
import org.vexor.linux.bpf.AttachedXdp;
import org.vexor.linux.bpf.ProgramInfo;
import org.vexor.linux.ethtool.Channels;
import org.vexor.linux.ethtool.DriverInfo;
import org.vexor.linux.ethtool.Ethtool;
import org.vexor.linux.ethtool.Offload;
import org.vexor.linux.host.HostFiles;
import org.vexor.linux.host.Reading;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetdevFeatures;
import org.vexor.linux.netlink.NetdevQueues;

/// The properties of a network interface, as reported by the kernel and the driver. Except for
/// `programName`, reading them needs no privileges.
///
/// @param link the interface's name, index, flags and MTU
/// @param driver the driver; empty if it is not reported, as for the loopback interface
/// @param channels the queue counts, as listed by `ethtool -l`; empty if the driver does not report
///   them
/// @param features the XDP features; empty before Linux 6.3
/// @param offloads the offloads, as listed by `ethtool -k`
/// @param rssQueues the queues in the RSS indirection table; empty if no table is reported
/// @param takenQueues the queues that any AF_XDP socket is bound to; empty before Linux 6.14
/// @param program the attached XDP program, whichever process owns it
/// @param programName the name of that program; empty if there is no program or its name cannot be
///   read, as without CAP_SYS_ADMIN
/// @param vlans the VLAN interfaces on top of this one
/// @param node the device's NUMA node, or -1 if it is unknown
public record DeviceFacts(
    Link link,
    Optional<DriverInfo> driver,
    Optional<Channels> channels,
    Optional<NetdevFeatures> features,
    List<Offload> offloads,
    List<Integer> rssQueues,
    List<Integer> takenQueues,
    Optional<AttachedXdp> program,
    String programName,
    List<String> vlans,
    int node) {
  private static final long QUEUE_RELEASE_TIMEOUT_NS = 500_000_000;
  private static final long QUEUE_POLL_INTERVAL_NS = 5_000_000;
  private static final String VLAN_CONFIG_FILE = "proc/thread-self/net/vlan/config";

  public DeviceFacts {
    offloads = List.copyOf(offloads);
    rssQueues = List.copyOf(rssQueues);
    takenQueues = List.copyOf(takenQueues);
    vlans = List.copyOf(vlans);
  }

  /// Reads the properties of an interface in the calling thread's network namespace.
  ///
  /// @throws KernelException ENODEV if the interface has been removed
  public static DeviceFacts read(Link link, HostFiles files) {
    String name = link.name();
    try (Ethtool ethtool = Ethtool.open()) {
      Optional<AttachedXdp> program = AttachedXdp.query(link.index());
      return new DeviceFacts(
          link,
          ethtool.driver(name),
          ethtool.channels(name),
          NetdevFeatures.of(link.index()),
          ethtool.offloads(name),
          Arrays.stream(ethtool.indirection(name)).distinct().sorted().boxed().toList(),
          readTakenQueues(link.index()),
          program,
          program.map(xdp -> readProgramName(xdp, files)).orElse(""),
          readVlans(name, files),
          readNumaNode(link, files));
    }
  }

  /// Returns the queues to which an AF_XDP socket is bound. The kernel releases the queue of a
  /// closed socket asynchronously, so this retries for up to [#QUEUE_RELEASE_TIMEOUT_NS] while any
  /// queue is in use.
  private static List<Integer> readTakenQueues(int interfaceIndex) {
    long deadline = System.nanoTime() + QUEUE_RELEASE_TIMEOUT_NS;
    List<Integer> boundQueues = NetdevQueues.withAfXdp(interfaceIndex);
    while (!boundQueues.isEmpty() && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(QUEUE_POLL_INTERVAL_NS);
      boundQueues = NetdevQueues.withAfXdp(interfaceIndex);
    }
    return boundQueues;
  }

  /// Returns the name of an XDP program, or an empty string if it cannot be read or a seccomp
  /// filter would kill the process for calling bpf().
  private static String readProgramName(AttachedXdp program, HostFiles files) {
    Privileges privileges = Privileges.here(files);
    return FatalSyscalls.of(privileges).firstFatal(privileges, Syscall.BPF).isPresent()
        ? ""
        : ProgramInfo.byId(program.programId()).map(ProgramInfo::name).orElse("");
  }

  /// Returns the VLAN interfaces on top of an interface. The kernel lists them in lines such as
  /// `eth0.5 | 5 | eth0`: name, VLAN ID and parent.
  private static List<String> readVlans(String name, HostFiles files) {
    return files
        .read(VLAN_CONFIG_FILE)
        .value()
        .orElse("")
        .lines()
        .map(line -> line.split("\\|", -1))
        .filter(fields -> fields.length == 3 && fields[2].strip().equals(name))
        .map(fields -> fields[0].strip())
        .toList();
  }

  /// Returns the NUMA node of an interface, or -1 if it is unknown. sysfs shows the network
  /// namespace in which it was mounted, so the interface index is compared to confirm that sysfs
  /// describes the same interface.
  private static int readNumaNode(Link link, HostFiles files) {
    String directory = "sys/class/net/" + link.name() + "/";
    boolean isSameInterface =
        files.read(directory + "ifindex").equals(new Reading.Value(Integer.toString(link.index())));
    return files
        .read(directory + "device/numa_node")
        .value()
        .filter(text -> isSameInterface && text.matches("\\d{1,4}"))
        .map(Integer::parseInt)
        .orElse(-1);
  }

  /// Returns the driver name, or an empty string if it is unknown.
  public String driverName() {
    return driver.map(DriverInfo::driver).orElse("");
  }

  /// Returns the number of active receive queues or, if the driver does not report it, the number
  /// that the link has allocated.
  public int receiveQueues() {
    return channels.map(Channels::receiveQueues).filter(count -> count > 0).orElse(link.rxQueues());
  }

  /// Returns whether the offload with this name, such as `rx-lro`, is enabled.
  public boolean has(String offload) {
    return offloads.stream()
        .anyMatch(candidate -> candidate.name().equals(offload) && candidate.active());
  }
}
