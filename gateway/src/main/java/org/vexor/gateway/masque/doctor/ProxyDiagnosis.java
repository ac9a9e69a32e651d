package org.vexor.gateway.masque.doctor;

import java.util.List;
import java.util.Optional;
import org.vexor.masque.http.HttpVersion;
import org.vexor.packet.doctor.Finding;
import org.vexor.packet.doctor.State;

/// The result of checking a proxy.
///
/// @param proxy its host and port
/// @param findings the general ones, then those of each version with its [HttpVersion#label] as the
///   subject
/// @param versions the checked versions, in order of preference
/// @param usable the versions over which a tunnel works
public record ProxyDiagnosis(
    String proxy, List<Finding> findings, List<HttpVersion> versions, List<HttpVersion> usable) {
  public ProxyDiagnosis {
    findings = List.copyOf(findings);
    versions = List.copyOf(versions);
    usable = List.copyOf(usable);
  }

  /// The version that a client would use; empty if none works.
  public Optional<HttpVersion> choice() {
    return usable.stream().findFirst();
  }

  /// Whether the preferred version works without warnings.
  public boolean isOptimal() {
    return choice().isPresent()
        && choice().get() == versions.getFirst()
        && findings.stream()
            .filter(each -> each.subject().isEmpty() || isAbout(each, versions.getFirst()))
            .allMatch(each -> each.state() == State.OK);
  }

  private static boolean isAbout(Finding finding, HttpVersion version) {
    return finding.subject().filter(version.label()::equals).isPresent();
  }

  /// The finding that explains why a version does not work; empty if it works.
  public Optional<Finding> failureOf(HttpVersion version) {
    return usable.contains(version)
        ? Optional.empty()
        : findings.stream()
            .filter(each -> each.subject().isEmpty() || isAbout(each, version))
            .filter(each -> each.state() != State.OK)
            .reduce((_, last) -> last);
  }
}
