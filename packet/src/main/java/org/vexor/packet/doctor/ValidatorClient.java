package org.vexor.packet.doctor;

import java.util.List;
import java.util.Locale;
import org.vexor.linux.process.Capability;

/// A Solana validator client that uses AF_XDP, with its requirements on the host.
public enum ValidatorClient {
  /// Agave, which can use AF_XDP to retransmit block data (the Turbine protocol) since version
  /// 3.0.9. It attaches an XDP program only for zero-copy, and then in native mode (crate
  /// agave-xdp, program.rs).
  AGAVE,
  /// Firedancer, which uses AF_XDP for all traffic.
  FIREDANCER;

  /// Returns the name used on the command line.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns the possible names of this validator's executable.
  List<String> programs() {
    return switch (this) {
      case AGAVE -> List.of("agave-validator");
      case FIREDANCER -> List.of("fdctl", "firedancer");
    };
  }

  /// Returns the file capabilities that this validator's executable needs when it is not run as
  /// root.
  List<Capability> capabilities() {
    return switch (this) {
      // From agave-validator's own check (commands/run/capabilities.rs).
      case AGAVE ->
          List.of(
              Capability.CAP_NET_RAW,
              Capability.CAP_NET_ADMIN,
              Capability.CAP_BPF,
              Capability.CAP_PERFMON);
      // Firedancer starts as root and then drops its privileges.
      case FIREDANCER -> List.of();
    };
  }
}
