package org.vexor.packet.doctor;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.vexor.packet.probe.DeviceFacts;
import org.vexor.packet.xdp.device.DriverPolicy;

/// Checks whether a network interface meets the AF_XDP requirements of Agave. Agave attaches an XDP
/// program only for zero-copy, and then in native mode (crate agave-xdp, program.rs). In the
/// messages, `--xdp-*` are its options.
final class ValidatorFindings {
  /// Drivers whose zero-copy mode is unreliable, according to Agave's documentation or users.
  private static final Set<String> UNRELIABLE_ZERO_COPY_DRIVERS = Set.of("bnxt_en");

  private final DeviceFacts device;
  private final String interfaceName;

  ValidatorFindings(DeviceFacts device) {
    this.device = device;
    interfaceName = device.link().name();
  }

  List<Finding> all() {
    return List.of(checkDriver(), checkXdpProgram(), checkQueues());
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
      return finding(
          "driver",
          State.WARN,
          driver + ": bond interface",
          "zero-copy works only on the bond's member interfaces",
          Remedy.advice("select the transmitting member: --xdp-interface IF"));
    }
    if (device.features().isEmpty()) {
      return finding(
          "driver", State.UNKNOWN, driver, "XDP features are reported only from Linux 6.3");
    }
    boolean zeroCopy =
        device.features().get().hasZeroCopy() && !UNRELIABLE_ZERO_COPY_DRIVERS.contains(driver);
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
    return finding(
        "driver",
        State.OK,
        driver + ": no reliable zero-copy",
        "the validator can transmit in copy mode: omit --xdp-zero-copy");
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
        "an interface can have only one XDP program: the validator can use only copy mode",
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
}
