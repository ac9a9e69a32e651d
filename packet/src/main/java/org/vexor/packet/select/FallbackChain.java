package org.vexor.packet.select;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.linux.process.EffectiveCapabilities;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport.Attempt;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;

/// Tries to open packet I/O backends in order of preference, and records the outcome of each
/// attempt.
///
/// The process may have removed capabilities from its effective set. [EffectiveCapabilities#raise]
/// makes them effective again while a backend is opened or probed.
final class FallbackChain {
  private final List<Candidate> candidates;

  FallbackChain(List<Candidate> candidates) {
    this.candidates = List.copyOf(candidates);
  }

  /// Opens the first candidate that works. If `selection` requests a specific backend, only the
  /// candidates for that backend are tried.
  ///
  /// @throws PortException with the cause and fix of the last attempt, if all fail
  PacketEngine open(Selection selection) {
    Optional<Backend> requested = selection.preference().backend();
    List<Attempt> attempts = new ArrayList<>();
    Optional<PortException> failure = Optional.empty();
    for (Candidate candidate : candidates) {
      Backend backend = candidate.backend();
      if (requested.isPresent() && requested.get() != backend) {
        attempts.add(skipped(backend, selection));
        continue;
      }
      try (var _ = EffectiveCapabilities.raise()) {
        Candidate.Opened opened = candidate.open(selection);
        attempts.addAll(opened.nestedAttempts());
        return new SelectedEngine(opened.engine(), attempts, selection.xdpMode());
      } catch (PortException e) {
        attempts.add(new Attempt(backend, e.outcome(), e.remedy()));
        failure = Optional.of(e);
      }
    }
    throw failure
        .map(lastFailure -> unavailable(selection, lastFailure))
        .orElseThrow(() -> new IllegalStateException("no backend matches " + selection));
  }

  private static Attempt skipped(Backend backend, Selection selection) {
    String reason = selection.preferenceReason();
    String requested = selection.preference().label() + " was requested";
    return new Attempt(backend, "not tried, " + (reason.isEmpty() ? requested : reason), "");
  }

  private static PortException unavailable(Selection selection, PortException lastFailure) {
    return new PortException(
        selection.preference().label() + " cannot be used: " + lastFailure.outcome(),
        lastFailure.remedy(),
        lastFailure);
  }

  /// Predicts the result of each attempt that [#open] could make, in order of preference.
  List<Prospect> prospects(Selection selection) {
    Optional<Backend> requested = selection.preference().backend();
    try (var _ = EffectiveCapabilities.raise()) {
      return candidates.stream()
          .filter(candidate -> requested.isEmpty() || requested.get() == candidate.backend())
          .map(candidate -> candidate.prospect(selection))
          .toList();
    }
  }
}
