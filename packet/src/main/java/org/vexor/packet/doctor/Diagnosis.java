package org.vexor.packet.doctor;

import java.util.List;
import java.util.Optional;
import org.vexor.packet.Backend;
import org.vexor.packet.probe.HostEnvironment;
import org.vexor.packet.select.Prospect;

/// The result of [Doctor#examine], which checks whether this host supports the fastest packet I/O
/// backends.
///
/// @param hostEnvironment the environment of the process (privileges and host files) on which the
///   checks were based
/// @param findings the results of the checks: first those about the process and the host, then
///   those about each interface
/// @param prospects the predicted availability of each backend, in order of preference. A
///   [Prospect.Open] means that the backend is available
public record Diagnosis(
    HostEnvironment hostEnvironment, List<Finding> findings, List<Prospect> prospects) {
  public Diagnosis {
    findings = List.copyOf(findings);
    prospects = List.copyOf(prospects);
  }

  /// Returns the backend that would be selected now, or empty if none is available.
  public Optional<Prospect.Open> choice() {
    return prospects.stream()
        .filter(Prospect.Open.class::isInstance)
        .map(Prospect.Open.class::cast)
        .findFirst();
  }

  /// Returns whether AF_XDP, the fastest backend, would be selected.
  public boolean isBest() {
    return choice().map(open -> open.backend() == Backend.AF_XDP).orElse(false);
  }
}
