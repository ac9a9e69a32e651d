package org.vexor.packet.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.vexor.base.text.ShellWord;
import org.vexor.linux.ethtool.Channels;
import org.vexor.packet.probe.DeviceFacts;
import org.vexor.packet.xdp.device.DriverPolicy;

/// Checks whether a network interface meets the AF_XDP requirements of a Solana validator client
/// (Agave or Firedancer). In the messages, `--xdp-*` are options of Agave, `net.xdp.*` and
/// `layout.*` are settings of Firedancer, and `fdctl` is Firedancer's executable.
final class ValidatorFindings {
  /// Drivers whose zero-copy mode is unreliable, according to Agave's documentation or users.
  private static final Set<String> UNRELIABLE_ZERO_COPY_DRIVERS = Set.of("bnxt_en");

  private final ValidatorClient validator;
  private final DeviceFacts device;
  private final String interfaceName;

  ValidatorFindings(ValidatorClient validator, DeviceFacts device) {
    this.validator = validator;
    this.device = device;
    interfaceName = device.link().name();
  }

  /// Runs all checks that apply to the validator client.
  List<Finding> all() {
    List<Finding> findings = new ArrayList<>();
    findings.add(checkDriver());
    findings.add(checkXdpProgram());
    findings.add(checkQueues());
    if (validator == ValidatorClient.FIREDANCER) {
      findings.add(checkChannels());
      findings.add(checkOffloads());
    }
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

  private Finding checkDriver() {
    String driver = device.driver().map(info -> info.driver()).orElse("unknown driver");
    if (device.link().kind().equals("bond")) {
      return validator == ValidatorClient.AGAVE
          ? finding(
              "driver",
              State.WARN,
              driver + ": bond interface",
              "zero-copy works only on the bond's member interfaces",
              Remedy.advice("select the transmitting member: --xdp-interface IF"))
          : finding(
              "driver",
              State.WARN,
              driver + ": bond interface",
              "attaching XDP resets the members, which the bond treats as a link failure",
              Remedy.advice("set net.xdp.native_bond, and let 'fdctl configure' raise miimon"));
    }
    if (device.features().isEmpty()) {
      return finding(
          "driver", State.UNKNOWN, driver, "XDP features are reported only from Linux 6.3");
    }
    boolean zeroCopy =
        device.features().get().hasZeroCopy() && !UNRELIABLE_ZERO_COPY_DRIVERS.contains(driver);
    boolean nativeXdp =
        device.features().get().hasNativeXdp() && device.features().get().hasRedirect();
    if (driver.equals("ice")) {
      return finding(
          "driver",
          State.WARN,
          driver + ": zero-copy is reported unsafe",
          DriverPolicy.of(driver).evidence(),
          Remedy.advice("leave zero-copy and native mode off"));
    }
    if (zeroCopy) {
      return finding(
          "driver",
          State.OK,
          driver + ": zero-copy",
          "supported by the driver; test it with console access first");
    }
    return validator == ValidatorClient.AGAVE
        ? finding(
            "driver",
            State.OK,
            driver + ": no reliable zero-copy",
            "the validator can transmit in copy mode: omit --xdp-zero-copy")
        : finding(
            "driver",
            nativeXdp ? State.OK : State.WARN,
            driver + (nativeXdp ? ": native XDP" : ": no native XDP as configured"),
            nativeXdp
                ? "net.xdp.xdp_mode = \"drv\", without zero-copy"
                : "net.xdp.xdp_mode = \"skb\": works, at a higher cost per packet");
  }

  /// Checks that no XDP program is attached to the interface.
  private Finding checkXdpProgram() {
    if (device.program().isEmpty()) {
      return finding(
          "xdp_program", State.OK, "none attached", "the validator can attach its program");
    }
    String description =
        "program id "
            + device.program().get().programId()
            + (device.programName().isEmpty() ? "" : " (" + device.programName() + ")");
    return finding(
        "xdp_program",
        State.PROBLEM,
        description + " is attached",
        "an interface can have only one XDP program: "
            + (validator == ValidatorClient.AGAVE
                ? "the validator can use only copy mode"
                : "the validator cannot start on this interface"),
        Remedy.advice(
            device.programName().startsWith("vexor")
                ? "run Vexor on kernel sockets (--backend io_uring), or on another interface"
                : "stop the process that attached it: bpftool prog show id "
                    + device.program().get().programId()));
  }

  private Finding checkQueues() {
    if (device.takenQueues().isEmpty()) {
      return finding(
          "queues",
          State.OK,
          "no AF_XDP socket is reported on any queue",
          "no conflict detected (such sockets are reported only from Linux 6.14)");
    }
    String boundQueues =
        device.takenQueues().stream().map(String::valueOf).collect(Collectors.joining(", "));
    return finding(
        "queues",
        State.PROBLEM,
        "AF_XDP sockets are bound to queue " + boundQueues,
        "only one process can bind AF_XDP to a queue",
        Remedy.advice("stop their process, or move it to other queues (vexor: --queues)"));
  }

  /// Checks the interface's channel (queue) count. Firedancer needs one channel per net tile, which
  /// is one of its networking processes. `fdctl configure init ethtool-channels` sets the count.
  private Finding checkChannels() {
    int queues = device.receiveQueues();
    boolean isCountConfigurable =
        device.channels().map(Channels::maxCombined).filter(max -> max > 0).isPresent();
    String observation = queues + (queues == 1 ? " channel" : " channels");
    return finding(
        "channels",
        queues == 1 || isCountConfigurable ? State.OK : State.WARN,
        observation,
        queues == 1 || isCountConfigurable
            ? "Firedancer configures one channel per net tile (layout.net_tile_count)"
            : "the channel count is fixed: layout.net_tile_count must be " + queues);
  }

  private Finding checkOffloads() {
    String quotedName = ShellWord.quoteIfNeeded(interfaceName);
    return device.has("rx-udp-gro-forwarding")
        ? finding(
            "offloads",
            State.WARN,
            "rx-udp-gro-forwarding on",
            "datagrams may be coalesced before the validator's XDP program sees them",
            Remedy.command(
                "ethtool -K " + quotedName + " rx-udp-gro-forwarding off",
                "ethtool -K " + quotedName + " rx-udp-gro-forwarding on"))
        : finding(
            "offloads", State.OK, "rx-udp-gro-forwarding off", "XDP sees individual datagrams");
  }
}
