package org.vexor.gateway.masque;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.vexor.masque.client.ClientStatus;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.http.ProbeRequest;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.health.Problem;

/// Whether a MASQUE client carries tunnels. Its users' traffic shows that; a [ProxyProbe] takes the
/// traffic's place only while the client is idle. One thread calls [#poll]; the rest is
/// thread-safe.
public final class TunnelHealth {
  private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(2);
  private static final long SAMPLE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  private final MasqueClient client;
  private final ProxyProbe probe;
  private final String authOption;
  private final LongSupplier clockNs;
  private final JobHealth job;
  private final DropHealth drops;
  private long sampleDueNs;
  private long lastSuccesses;
  private long idleFromNs;
  private volatile Optional<Problem> trafficFailure = Optional.empty();
  private volatile Supplier<Optional<String>> outageAction = Optional::empty;

  /// @param authOption the option that sets the client's credentials, such as `--auth`
  /// @param clockNs monotonic nanoseconds
  public TunnelHealth(
      MasqueClient client, ProxyProbe probe, String authOption, LongSupplier clockNs) {
    this(client, () -> 0, probe, authOption, clockNs);
  }

  /// @param oversized counts the datagrams that are too large to reach the client
  public TunnelHealth(
      MasqueClient client,
      LongSupplier oversized,
      ProxyProbe probe,
      String authOption,
      LongSupplier clockNs) {
    this.client = client;
    this.probe = probe;
    this.authOption = authOption;
    this.clockNs = clockNs;
    job = new JobHealth("no tunnel through " + client.options().template().authority(), clockNs);
    drops = DropHealth.of(client, oversized, clockNs);
    idleFromNs = clockNs.getAsLong();
    sampleDueNs = idleFromNs;
  }

  /// Records the results since the last call. Call it at least once a second.
  ///
  /// @param successes a counter that grows only if the proxy serves the users' traffic
  /// @param failure why that traffic is failing now, if it is; a probe then proves nothing
  /// @return whether traffic has succeeded
  public boolean poll(long successes, Optional<Problem> failure) {
    long nowNs = clockNs.getAsLong();
    trafficFailure = failure;
    if (nowNs - sampleDueNs >= 0) {
      sampleDueNs = nowNs + SAMPLE_INTERVAL_NS;
      drops.sample();
    }
    boolean hasGrown = successes != lastSuccesses;
    lastSuccesses = successes;
    // Data also arrives from a proxy that no longer hears this client.
    if (hasGrown && client.status().version().isPresent()) {
      idleFromNs = nowNs + IDLE_NS;
      job.succeeded();
      return true;
    }
    if (failure.isPresent()) {
      probe.reset();
    } else if (nowNs - idleFromNs >= 0 && probe.poll()) {
      job.succeeded();
    }
    return false;
  }

  /// Why the client carries no tunnels; empty if it does. The problem always has an action.
  public Optional<Problem> problem() {
    return job.problem(this::cause);
  }

  /// Why the client has no connection to the proxy; empty if it has one.
  public Optional<Problem> connectionProblem() {
    ClientStatus status = client.status();
    return status.version().isEmpty() ? Optional.of(unreachable(status)) : Optional.empty();
  }

  private Problem unreachable(ClientStatus status) {
    return new Problem(status.toString(), doctorAction());
  }

  private Problem cause() {
    ClientStatus status = client.status();
    if (status.version().isEmpty()) {
      return unreachable(status);
    }
    return trafficFailure.orElseGet(
        () ->
            switch (probe.result().orElse(null)) {
              case ProxyProbe.Result.Refused(var target, var cause, var reason) ->
                  new Problem(
                      target.equals(ProbeRequest.NO_TARGET) ? reason : target + ": " + reason,
                      action(cause, !target.equals(ProbeRequest.NO_TARGET)));
              case ProxyProbe.Result.Unanswered(var reason) -> new Problem(reason, doctorAction());
              case null, default ->
                  new Problem(
                      "connected over %s, but the proxy has not responded to a probe"
                          .formatted(status.version().get().label()),
                      doctorAction());
            });
  }

  /// The fix for a refusal of a tunnel to a user's target.
  public String action(RefusalCause cause) {
    return action(cause, true);
  }

  private String action(RefusalCause cause, boolean hasTarget) {
    if (cause == RefusalCause.CREDENTIALS) {
      return "set valid proxy credentials: " + authOption + " FILE";
    }
    return cause == RefusalCause.DESTINATION && hasTarget
        ? "check the target and the proxy's --allow and --deny rules"
        : generalAction();
  }

  /// Sets an action that replaces the general one for a proxy that does not respond.
  public void setOutageAction(Supplier<Optional<String>> action) {
    outageAction = action;
  }

  String doctorAction() {
    return outageAction.get().orElseGet(this::generalAction);
  }

  private String generalAction() {
    return "run vexor doctor --proxy " + client.options().template().authority();
  }

  DropHealth drops() {
    return drops;
  }

  MasqueClient client() {
    return client;
  }
}
