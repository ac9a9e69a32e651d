package org.vexor.packet.probe;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.vexor.base.text.ShellWord;
import org.vexor.linux.bpf.AttachedXdp;
import org.vexor.linux.bpf.XdpMode;
import org.vexor.linux.netlink.NetdevFeatures;
import org.vexor.packet.OptionName;
import org.vexor.packet.xdp.device.DriverPolicy;
import org.vexor.packet.xdp.device.NativeModeFix;

/// Predicts from the properties of a network interface ([DeviceFacts]) whether and in which mode
/// Vexor's XDP program would attach. It does not try to attach the program, because that would
/// disturb the host's traffic.
public final class DeviceProbe {
  /// The largest MTU for single-buffer native XDP: a 4096-byte page minus headroom (256),
  /// skb_shared_info (320) and the Ethernet header (14). Measured with Linux 6.18 on veth, which
  /// applies the limit to the MTU of the peer interface. Other drivers have different limits.
  public static final int NATIVE_MTU = 3506;

  private final AsRoot root;

  /// Creates a probe.
  ///
  /// @param root how the user runs a suggested fix as root
  public DeviceProbe(AsRoot root) {
    this.root = root;
  }

  /// Predicts whether an XDP program would attach and receive packets. If so, the result names the
  /// mode: `native` if [#nativeMode] confirms support for it and the driver is known to be reliable
  /// in that mode ([DriverPolicy]), and otherwise `generic`. A link that is down or has no carrier
  /// is reported as unsupported, although the program could attach to it.
  public Probe attach(DeviceFacts device) {
    String name = device.link().name();
    if (device.program().isPresent()) {
      return foreignProgramFailure(name, device.program().get(), device.programName());
    }
    if (!device.link().isUp()) {
      return new Probe.Unsupported(
          Cause.LINK_DOWN,
          "interface " + name + " is down",
          root.line("ip link set dev " + ShellWord.quoteIfNeeded(name) + " up"));
    }
    if (!device.link().hasCarrier()) {
      return new Probe.Unsupported(
          Cause.LINK_DOWN,
          "interface " + name + " has no carrier",
          "check the cable and the link partner");
    }
    return automaticMode(device) instanceof Probe.Supported
        ? new Probe.Supported("native")
        : new Probe.Supported("generic");
  }

  /// Like [#queues(DeviceFacts, List)], for a process whose engines already use `ownQueues`.
  public Probe queues(DeviceFacts device, List<Integer> requestedQueues, List<Integer> ownQueues) {
    return Collections.disjoint(requestedQueues, ownQueues)
        ? queues(device, requestedQueues)
        : new Probe.Unsupported(
            Cause.QUEUE_TAKEN,
            "another engine in this process uses the queues of " + device.link().name(),
            OptionName.isCommand()
                ? ""
                : "open the port on that engine (UdpPort.engine), or divide the queues among threads with PacketEngines.openGroup");
  }

  /// Checks that no AF_XDP socket is bound to the given queues. The check always passes on kernels
  /// that do not report such sockets (before Linux 6.14).
  public Probe queues(DeviceFacts device, List<Integer> requestedQueues) {
    List<Integer> conflictingQueues =
        device.takenQueues().stream().filter(requestedQueues::contains).toList();
    if (conflictingQueues.isEmpty()) {
      return new Probe.Supported("");
    }
    String queueList =
        conflictingQueues.stream().map(String::valueOf).collect(Collectors.joining(", "));
    return new Probe.Unsupported(
        Cause.QUEUE_TAKEN,
        "another AF_XDP socket is bound to queue " + queueList + " of " + device.link().name(),
        "stop its process, or select other queues with " + OptionName.QUEUES);
  }

  private Probe foreignProgramFailure(String name, AttachedXdp program, String programName) {
    String mode = program.mode() == XdpMode.GENERIC ? "generic" : "native";
    String description =
        "program id "
            + program.programId()
            + (programName.isEmpty() ? "" : " (" + programName + ")");
    return new Probe.Unsupported(
        Cause.FOREIGN_PROGRAM,
        "another XDP " + description + " is attached to " + name + ", " + mode + " mode",
        root.line("bpftool prog show id " + program.programId())
            + " shows its owner; stop that program, or use another interface");
  }

  /// Checks whether the driver supports native XDP at the current MTU.
  public Probe nativeMode(DeviceFacts device) {
    String driver = device.driver().map(info -> "driver " + info.driver()).orElse("this interface");
    if (device.link().isLoopback()) {
      return new Probe.Unsupported(Cause.DRIVER, "the loopback interface has no native XDP", "");
    }
    Optional<NetdevFeatures> features = device.features();
    if (features.filter(each -> !each.hasNativeXdp() || !each.hasRedirect()).isPresent()) {
      return new Probe.Unsupported(
          Cause.DRIVER,
          driver + " has no native XDP as it is configured",
          NativeModeFix.of(device.driverName(), device.link().name()));
    }
    boolean multiBuffer =
        features.filter(NetdevFeatures::hasFragments).isPresent()
            && DriverPolicy.of(device.driverName()).multiBuffer();
    return device.link().mtu() > NATIVE_MTU && !multiBuffer
        ? new Probe.Unsupported(
            Cause.MTU,
            "MTU %d of %s exceeds the native XDP maximum of %d"
                .formatted(device.link().mtu(), device.link().name(), NATIVE_MTU),
            root.line(
                "ip link set dev " + ShellWord.quoteIfNeeded(device.link().name()) + " mtu 1500"))
        : features.isPresent()
            ? new Probe.Supported("native")
            : new Probe.Unknown("XDP features are reported only from Linux 6.3");
  }

  /// Checks whether native XDP may be tried without a request, according to [DriverPolicy] and
  /// [#nativeMode].
  public Probe automaticMode(DeviceFacts device) {
    DriverPolicy policy = DriverPolicy.of(device.driverName());
    Probe support = nativeMode(device);
    if (policy.nativeMode()) {
      return support;
    }
    boolean mayWork = support.obstacle().isEmpty() && device.link().kind().isEmpty();
    return new Probe.Unsupported(
        Cause.DRIVER,
        policy.evidence(),
        mayWork ? "try " + OptionName.XDP_MODE_NATIVE + ", with console access to the host" : "");
  }

  /// Checks whether the driver supports zero-copy.
  public Probe zeroCopy(DeviceFacts device) {
    if (device.features().isEmpty()) {
      return new Probe.Unknown("XDP features are reported only from Linux 6.3");
    }
    String driver = device.driver().map(info -> "driver " + info.driver()).orElse("this interface");
    return device.features().get().hasZeroCopy()
        ? new Probe.Supported("zero-copy")
        : new Probe.Unsupported(Cause.DRIVER, driver + " has no zero-copy", "");
  }
}
