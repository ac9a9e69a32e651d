package org.vexor.masque.client;

import java.time.Duration;
import java.util.Optional;

/// Decides when the client returns from a fallback to a more preferred HTTP version. Some networks
/// pass a QUIC handshake and then drop the flow. So a new connection carries no tunnels until it
/// has responded to probes for a hold-down time, which doubles whenever a connection over the
/// preferred version fails early. Confined to the client's control event loop.
final class Failback {
  /// A connection that fails within this time in use has failed early.
  private static final Duration STABLE_TIME = Duration.ofMinutes(1);

  /// Limits the hold-down time to 64 liveness timeouts.
  private static final int MAX_FAILURES = 7;

  private final ClientTimeouts timeouts;
  private final StatusPublisher status;
  private Optional<LinkState> candidate = Optional.empty();

  /// Consecutive failures of the preferred version. The fallback itself counts as the first.
  private int failures;

  Failback(ClientTimeouts timeouts, StatusPublisher status) {
    this.timeouts = timeouts;
    this.status = status;
  }

  /// Starts the hold-down time of a connection that is more preferred than the active ones.
  void offer(LinkState linkState) {
    if (candidate.isPresent()) {
      linkState.link.close("another connection was established first");
    } else {
      candidate = Optional.of(linkState);
      failures = Math.max(failures, 1);
    }
  }

  boolean hasCandidate() {
    return candidate.isPresent();
  }

  /// Probes the candidate, and closes it if it is unresponsive. Call it once per probe interval.
  ///
  /// @return the candidate, once its hold-down time is over
  Optional<LinkState> probe(long nowNs) {
    if (candidate.isEmpty()) {
      return Optional.empty();
    }
    LinkState linkState = candidate.get();
    linkState.probe(nowNs);
    Duration interval = timeouts.probeInterval();
    Duration holdDown = timeouts.livenessTimeout().multipliedBy(1L << Math.max(0, failures - 1));
    if (linkState.hasEnded() || linkState.isUnresponsive(interval, timeouts.livenessTimeout())) {
      reportUnstable(linkState);
      cancel();
    } else if (linkState.isOlderThan(interval, holdDown) && linkState.respondedToLastProbe()) {
      candidate = Optional.empty();
      linkState.resetAge();
      return Optional.of(linkState);
    }
    return Optional.empty();
  }

  /// Closes the candidate, if there is one.
  void cancel() {
    candidate.ifPresent(linkState -> linkState.link.close("no longer used"));
    candidate = Optional.empty();
  }

  /// Records that the last active connection, which used the preferred version, has failed.
  void onFailure(LinkState linkState) {
    boolean wasStable = linkState.isOlderThan(timeouts.probeInterval(), STABLE_TIME);
    failures = wasStable ? 1 : Math.min(failures + 1, MAX_FAILURES);
    if (prefersFallback()) {
      reportUnstable(linkState);
    }
  }

  /// Records that the fallback has failed too, so the preferred version was not the cause.
  void onFallbackFailure() {
    failures = 0;
  }

  /// Whether the preferred version has failed repeatedly, so that a reconnect tries it last.
  boolean prefersFallback() {
    return failures > 1;
  }

  private void reportUnstable(LinkState linkState) {
    status.dialFailed(linkState.link.version().label(), "the connection fails after its handshake");
  }
}
