package org.vexor.packet.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.vexor.linux.ethtool.Channels;
import org.vexor.packet.probe.DeviceFacts;
import org.vexor.packet.xdp.device.DriverPolicy;

/// One interface, as another validator's AF_XDP would find it.
final class ValidatorFindings {
  /// Whose zero-copy mode Agave's own pages or users warn of.
  private static final Set<String> WITHOUT_ZERO_COPY = Set.of("bnxt_en");

  private final Validator validator;
  private final DeviceFacts device;
  private final String name;

  ValidatorFindings(Validator validator, DeviceFacts device) {
    this.validator = validator;
    this.device = device;
    name = device.link().name();
  }

  List<Finding> all() {
    List<Finding> findings = new ArrayList<>();
    findings.add(driver());
    findings.add(program());
    findings.add(queues());
    if (validator == Validator.FIREDANCER) {
      findings.add(channels());
      findings.add(merging());
    }
    return findings;
  }

  private Finding on(String topic, State state, String fact, String meaning, Remedy... remedies) {
    return Finding.on(name, topic, state, fact, meaning, remedies);
  }

  private Finding driver() {
    String driver = device.driver().map(info -> info.driver()).orElse("unknown driver");
    if (device.link().kind().equals("bond")) {
      return validator == Validator.AGAVE
          ? on(
              "driver",
              State.WARN,
              driver + ": a bond",
              "zero-copy works on its members only, each for what it sends itself",
              Remedy.advice("name the member that sends: --xdp-interface IF"))
          : on(
              "driver",
              State.WARN,
              driver + ": a bond",
              "attaching resets its members, which the bond takes for a failure",
              Remedy.advice("set net.xdp.native_bond, and let 'fdctl configure' raise miimon"));
    }
    if (device.features().isEmpty()) {
      return on("driver", State.UNKNOWN, driver, "XDP features are reported only from Linux 6.3");
    }
    boolean zeroCopy = device.features().get().hasZeroCopy() && !WITHOUT_ZERO_COPY.contains(driver);
    boolean inDriver =
        device.features().get().hasNativeXdp() && device.features().get().hasRedirect();
    if (driver.equals("ice")) {
      return on(
          "driver",
          State.WARN,
          driver + ": zero-copy is reported unsafe",
          DriverPolicy.of(driver).evidence(),
          Remedy.advice("leave zero-copy and native mode off"));
    }
    if (zeroCopy) {
      return on(
          "driver",
          State.OK,
          driver + ": zero-copy",
          "supported by the driver; test it with console access first");
    }
    return validator == Validator.AGAVE
        ? on(
            "driver",
            State.OK,
            driver + ": no sound zero-copy",
            "it can send in copy mode: leave --xdp-zero-copy out")
        : on(
            "driver",
            inDriver ? State.OK : State.WARN,
            driver + (inDriver ? ": native XDP" : ": no native XDP"),
            inDriver
                ? "net.xdp.xdp_mode = \"drv\", without zero-copy"
                : "net.xdp.xdp_mode = \"skb\": works, at a higher cost per packet");
  }

  private Finding program() {
    if (device.program().isEmpty()) {
      return on("xdp_program", State.OK, "none attached", "the validator can attach its program");
    }
    String who =
        "program id "
            + device.program().get().programId()
            + (device.programName().isEmpty() ? "" : " (" + device.programName() + ")");
    return on(
        "xdp_program",
        State.PROBLEM,
        who + " is attached",
        "an interface has room for one: "
            + (validator == Validator.AGAVE
                ? "only copy mode works beside it"
                : "it cannot start on this interface"),
        Remedy.advice(
            device.programName().startsWith("vexor")
                ? "run vexor beside it on sockets (--backend io_uring), or on another interface"
                : "stop the program that has it: bpftool prog show id "
                    + device.program().get().programId()));
  }

  private Finding queues() {
    if (device.takenQueues().isEmpty()) {
      return on("queues", State.OK, "no AF_XDP socket has one", "all are free");
    }
    String taken =
        device.takenQueues().stream().map(String::valueOf).collect(Collectors.joining(", "));
    return on(
        "queues",
        State.PROBLEM,
        "AF_XDP sockets have queue " + taken,
        "only one process can bind AF_XDP to a queue",
        Remedy.advice("stop the program that has them, or give it others (vexor: --queues)"));
  }

  /// One for each of its net tiles, which 'fdctl configure init ethtool-channels' sees to.
  private Finding channels() {
    int queues = device.receiveQueues();
    boolean settable =
        device.channels().map(Channels::maxCombined).filter(most -> most > 0).isPresent();
    String fact = queues + (queues == 1 ? " channel" : " channels");
    return on(
        "channels",
        queues == 1 || settable ? State.OK : State.WARN,
        fact,
        queues == 1 || settable
            ? "it sets as many as it has net tiles (layout.net_tile_count)"
            : "their number cannot be set: layout.net_tile_count must be " + queues);
  }

  private Finding merging() {
    return device.has("rx-udp-gro-forwarding")
        ? on(
            "offloads",
            State.WARN,
            "rx-udp-gro-forwarding on",
            "datagrams are merged before its program sees them",
            Remedy.command(
                "ethtool -K " + name + " rx-udp-gro-forwarding off",
                "ethtool -K " + name + " rx-udp-gro-forwarding on"))
        : on("offloads", State.OK, "no merging of received datagrams", "as it should be");
  }
}
