package org.vexor.localnet;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;

/// Starts the first slot when the validators have discovered and connected to each other.
final class StartGate implements Agent {
  /// Idle vote connections time out, so in a large cluster they may never all be open at once.
  private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);

  private final Validators validators;
  private final ConsensusDriver consensus;
  private final Leaders leaders;
  private final LongSupplier clockNs;
  private OptionalLong discoveredNs = OptionalLong.empty();
  private volatile OptionalLong atNs = OptionalLong.empty();

  StartGate(
      Validators validators, ConsensusDriver consensus, Leaders leaders, LongSupplier clockNs) {
    this.validators = validators;
    this.consensus = consensus;
    this.leaders = leaders;
    this.clockNs = clockNs;
  }

  @Override
  public int doWork() {
    if (atNs.isPresent() || leaders.isFinished()) {
      return 0;
    }
    long nowNs = clockNs.getAsLong();
    if (discoveredNs.isEmpty() && validators.undiscovered().isEmpty()) {
      discoveredNs = OptionalLong.of(nowNs);
    }
    consensus.updateConnections();
    if (discoveredNs.isPresent()
        && (consensus.isConnected() || nowNs - discoveredNs.getAsLong() > CONNECT_TIMEOUT_NS)) {
      leaders.start();
      atNs = OptionalLong.of(clockNs.getAsLong());
    }
    return 0;
  }

  /// When the first slot began; from then on the caller runs [ConsensusDriver#updateConnections].
  /// Thread-safe.
  OptionalLong atNs() {
    return atNs;
  }

  @Override
  public String roleName() {
    return "startGate";
  }
}
