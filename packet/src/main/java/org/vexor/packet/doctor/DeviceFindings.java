package org.vexor.packet.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.vexor.base.text.ShellWord;
import org.vexor.linux.ethtool.Channels;
import org.vexor.linux.host.CpuTopology;
import org.vexor.linux.netlink.NetdevFeatures;
import org.vexor.packet.probe.AsRoot;
import org.vexor.packet.probe.Cause;
import org.vexor.packet.probe.DeviceFacts;
import org.vexor.packet.probe.DeviceProbe;
import org.vexor.packet.probe.Probe;
import org.vexor.packet.xdp.device.DriverPolicy;
import org.vexor.packet.xdp.device.NativeModeFix;

/// Checks whether a network interface is set up well for AF_XDP: link state, driver, XDP program,
/// MTU, queues, RSS, offloads, VLANs and NUMA node. Each check yields a [Finding], which may
/// suggest fixes. [Remedy#command] creates a fix from a shell command and the command that undoes
/// it.
final class DeviceFindings {
  private final DeviceFacts device;
  private final String interfaceName;

  /// The interface name as a shell word. Linux allows shell metacharacters in interface names.
  private final String quotedName;

  private final DeviceProbe probe;
  private final CpuTopology topology;

  /// Prepares the checks of one interface.
  ///
  /// @param root how to run a command as root
  /// @param topology the host's CPUs
  DeviceFindings(DeviceFacts device, AsRoot root, CpuTopology topology) {
    this.device = device;
    interfaceName = device.link().name();
    quotedName = ShellWord.quoteIfNeeded(interfaceName);
    probe = new DeviceProbe(root);
    this.topology = topology;
  }

  /// Runs all checks.
  List<Finding> all() {
    List<Finding> findings = new ArrayList<>();
    findings.add(checkLink());
    findings.add(checkDriver());
    findings.add(checkXdpProgram());
    findings.add(checkMtu());
    findings.add(checkQueues());
    findings.add(checkRss());
    findings.add(checkOffloads());
    checkVlan().ifPresent(findings::add);
    checkNumaNode().ifPresent(findings::add);
    return findings;
  }

  /// Creates a finding about this interface.
  ///
  /// @param topic the identifier of the check
  /// @param meaning the consequence of the observation
  /// @param remedies the suggested fixes
  private Finding finding(
      String topic, State state, String observation, String meaning, Remedy... remedies) {
    return Finding.on(interfaceName, topic, state, observation, meaning, remedies);
  }

  private Finding checkLink() {
    if (device.link().isLoopback()) {
      return finding(
          "link",
          State.OK,
          "loopback interface",
          "generic XDP only; carries no traffic from other hosts");
    }
    if (!device.link().isUp()) {
      return finding(
          "link",
          State.PROBLEM,
          "down",
          "no backend can receive on it",
          Remedy.command(
                  "ip link set dev " + quotedName + " up",
                  "ip link set dev " + quotedName + " down")
              .disruptive("check first that it is not down on purpose"));
    }
    return device.link().isRunning()
        ? finding("link", State.OK, "up, with carrier", "the link is usable")
        : finding(
            "link",
            State.PROBLEM,
            "up, without carrier",
            "no backend can receive on it",
            Remedy.advice("check the cable and the link partner"));
  }

  private Finding checkDriver() {
    String driver =
        device
            .driver()
            .map(info -> info.driver() + (info.bus().isEmpty() ? "" : " at " + info.bus()))
            .orElse("unknown driver");
    // A negative value means that the interface has no MAC address.
    if (device.link().mac() < 0) {
      return finding(
          "driver",
          State.OK,
          driver + ": no Ethernet headers",
          "its datagrams arrive through kernel sockets");
    }
    if (device.link().kind().equals("bond")) {
      return finding("driver", State.OK, driver, "native AF_XDP depends on the bond's members");
    }
    Optional<String> cost = DriverPolicy.whyOnRequest(device.driverName());
    if (cost.isPresent()) {
      return finding("driver", State.OK, driver, "AF_XDP only on request, because " + cost.get());
    }
    if (device.features().isEmpty()) {
      return finding(
          "driver", State.UNKNOWN, driver, "XDP features are reported only from Linux 6.3");
    }
    NetdevFeatures features = device.features().get();
    List<String> supported = new ArrayList<>();
    if (features.hasNativeXdp()) {
      supported.add("native XDP");
    }
    if (features.hasRedirect()) {
      supported.add("redirect");
    }
    if (features.hasZeroCopy()) {
      supported.add("zero-copy");
    }
    if (features.hasFragments()) {
      supported.add("multi-buffer");
    }
    String observation =
        driver
            + ": "
            + (supported.isEmpty() ? "no native XDP as configured" : String.join(", ", supported));
    // The policy allows native mode only for drivers that are known to be reliable in it.
    DriverPolicy policy = DriverPolicy.of(device.driverName());
    if (features.hasRedirect() && !policy.nativeMode()) {
      return finding(
          "driver", State.OK, observation, "AF_XDP only on request, because " + policy.evidence());
    }
    return features.hasNativeXdp() && features.hasRedirect()
        ? finding("driver", State.OK, observation, "the driver allows AF_XDP in native mode")
        : finding(
            "driver",
            State.WARN,
            observation,
            "AF_XDP only on request, in generic mode, which slows the host's other traffic",
            nativeModeRemedies());
  }

  /// Returns the known fixes for a device that does not offer native XDP.
  private Remedy[] nativeModeRemedies() {
    String fix = NativeModeFix.of(device.driverName(), device.link().name());
    return fix.isEmpty() ? new Remedy[0] : new Remedy[] {Remedy.advice(fix)};
  }

  /// Checks that no other XDP program is attached to the interface.
  private Finding checkXdpProgram() {
    Optional<Probe.Unsupported> foreignProgram =
        probe
            .attach(device)
            .obstacle()
            .filter(unsupported -> unsupported.cause() == Cause.FOREIGN_PROGRAM);
    return foreignProgram
        .map(
            unsupported ->
                finding(
                    "xdp_program",
                    State.PROBLEM,
                    unsupported.reason(),
                    "an interface has one XDP program, which Vexor never replaces: no AF_XDP on "
                        + interfaceName,
                    Remedy.advice(unsupported.remedy())))
        .orElseGet(
            () ->
                finding(
                    "xdp_program",
                    State.OK,
                    "none attached",
                    "the XDP hook is free for Vexor's program"));
  }

  private Finding checkMtu() {
    String observation = "MTU " + device.link().mtu();
    boolean tooLarge =
        probe
            .nativeMode(device)
            .obstacle()
            .map(unsupported -> unsupported.cause() == Cause.MTU)
            .orElse(false);
    return tooLarge
        ? finding(
            "mtu",
            State.WARN,
            observation,
            "exceeds the native XDP maximum of %d: AF_XDP only on request, in generic mode"
                .formatted(DeviceProbe.NATIVE_MTU),
            Remedy.command(
                    "ip link set dev " + quotedName + " mtu 1500",
                    "ip link set dev " + quotedName + " mtu " + device.link().mtu())
                .disruptive("all hosts on the network segment must use the same MTU"))
        : finding("mtu", State.OK, observation, "not known to restrict the XDP mode");
  }

  private Finding checkQueues() {
    int queues = device.receiveQueues();
    String observation =
        queues
            + (queues == 1 ? " receive queue" : " receive queues")
            + device
                .channels()
                .map(channels -> " of " + Math.max(queues, maxQueues(channels)))
                .orElse("");
    List<Integer> queueIds = IntStream.range(0, Math.max(1, queues)).boxed().toList();
    Optional<Probe.Unsupported> queueConflict = probe.queues(device, queueIds).obstacle();
    if (queueConflict.isPresent()) {
      return finding(
          "queues",
          State.PROBLEM,
          observation + "; " + queueConflict.get().reason(),
          "only one process can bind AF_XDP to a queue",
          Remedy.advice(queueConflict.get().remedy()));
    }
    int cpuCount = topology.cpus().size();
    return cpuCount > 0 && queues > cpuCount
        ? finding(
            "queues",
            State.WARN,
            observation + " for " + cpuCount + " CPUs",
            "each queue needs an AF_XDP socket and memory; more queues than CPUs add no throughput",
            Remedy.command(
                    "ethtool -L " + quotedName + " combined " + cpuCount,
                    "ethtool -L " + quotedName + " combined " + queues)
                .disruptive("briefly resets the link on some NICs"))
        : finding("queues", State.OK, observation, "one AF_XDP socket per queue");
  }

  /// Returns the maximum number of receive queues, from the channel counts of `ethtool -l`.
  private static int maxQueues(Channels channels) {
    return channels.maxReceive() + channels.maxCombined();
  }

  private Finding checkRss() {
    if (device.rssQueues().isEmpty()) {
      return finding(
          "rss",
          device.receiveQueues() > 1 ? State.UNKNOWN : State.OK,
          "no RSS table reported",
          device.receiveQueues() > 1
              ? "packets may arrive on any queue"
              : "one queue, so RSS does not apply");
    }
    String queueList =
        device.rssQueues().stream().map(String::valueOf).collect(Collectors.joining(", "));
    return finding(
        "rss",
        State.OK,
        "RSS spreads over queues " + queueList,
        "a queue without an AF_XDP socket delivers through the kernel");
  }

  private Finding checkOffloads() {
    List<String> enabled = new ArrayList<>();
    if (device.has("rx-udp-gro-forwarding")) {
      enabled.add("rx-udp-gro-forwarding");
    }
    if (device.has("rx-lro")) {
      enabled.add("rx-lro");
    }
    if (enabled.isEmpty()) {
      return finding(
          "offloads",
          State.OK,
          "rx-udp-gro-forwarding and rx-lro are off",
          "XDP sees individual datagrams");
    }
    return finding(
        "offloads",
        State.WARN,
        String.join(" and ", enabled) + " on",
        "datagrams may be coalesced before XDP sees them, and LRO prevents native XDP",
        Remedy.command(ethtoolCommand(enabled, "off"), ethtoolCommand(enabled, "on")));
  }

  /// Returns the `ethtool` command that sets these offloads to `state`, which is `on` or `off`.
  private String ethtoolCommand(List<String> features, String state) {
    return "ethtool -K "
        + quotedName
        + features.stream()
            .map(feature -> " " + feature + " " + state)
            .collect(Collectors.joining());
  }

  private Optional<Finding> checkVlan() {
    if (device.vlans().isEmpty() || !device.has("rx-vlan-hw-parse")) {
      return Optional.empty();
    }
    return Optional.of(
        finding(
            "vlan",
            State.WARN,
            "VLAN interfaces " + String.join(", ", device.vlans()) + " and rxvlan on",
            "the NIC strips VLAN tags before XDP runs, so only the destination address"
                + " distinguishes VLAN traffic from that of "
                + interfaceName,
            Remedy.command(
                "ethtool -K " + quotedName + " rxvlan off",
                "ethtool -K " + quotedName + " rxvlan on")));
  }

  /// Names the CPUs that are local to the NIC. Returns empty unless the host has several NUMA nodes
  /// and the NIC's node is known.
  private Optional<Finding> checkNumaNode() {
    if (device.node() < 0 || topology.nodes() < 2) {
      return Optional.empty();
    }
    String localCpus =
        topology.cpus().stream()
            .filter(cpu -> cpu.node() == device.node())
            .map(cpu -> Integer.toString(cpu.number()))
            .collect(Collectors.joining(","));
    boolean needsRoot = false;
    return Optional.of(
        finding(
            "numa",
            State.OK,
            "on NUMA node " + device.node(),
            "the CPUs local to this NIC are " + localCpus,
            Remedy.prefix("taskset -c " + localCpus, needsRoot)));
  }
}
