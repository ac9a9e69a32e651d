package org.vexor.gateway.masque;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.ClientStatus;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.http.ProbeRequest;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.uri.UdpTarget;

/// Periodically asks a proxy whether it would grant a tunnel, over the client's own connection and
/// with its credentials. Thread-safe.
public final class ProxyProbe {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /// The interval for a proxy that logs probes: it takes them for real requests, or rejects the
  /// credentials.
  private static final Duration LOGGED_INTERVAL = Duration.ofSeconds(10);

  /// How long a success remains valid after the next probe is due.
  private static final Duration GRACE = Duration.ofSeconds(1);

  /// How a proxy without `Proxy-Status` denies, or fails to reach, the target of a CONNECT.
  private static final Set<Integer> TARGET_REFUSALS = Set.of(403, 502, 504);

  private final MasqueClient client;
  private final List<ProbeRequest> requests;
  private final boolean acceptsRefusals;
  private Runnable onResult = () -> {};
  private Optional<Result> result = Optional.empty();
  private Optional<ClientStatus> probedConnection = Optional.empty();
  private int firstRequest;
  private long round;
  private long resultRound;
  private long dueNs;
  private long validUntilNs;

  /// The result of a probe.
  sealed interface Result {
    /// The proxy would grant a tunnel.
    record Accepted() implements Result {}

    /// The proxy refused every request; this is its first refusal.
    record Refused(UdpTarget target, RefusalCause cause, String reason) implements Result {}

    /// The request failed without a response.
    record Unanswered(String reason) implements Result {}
  }

  private ProxyProbe(MasqueClient client, List<ProbeRequest> requests, boolean acceptsRefusals) {
    this.client = client;
    this.requests = requests;
    this.acceptsRefusals = acceptsRefusals;
  }

  /// A probe that succeeds if the proxy admits UDP or TCP tunnels, whatever their destination.
  public static ProxyProbe ofAdmission(MasqueClient client) {
    return new ProxyProbe(
        client,
        List.of(
            new ProbeRequest(true, ProbeRequest.NO_TARGET),
            new ProbeRequest(false, ProbeRequest.NO_TARGET)),
        false);
  }

  /// A probe that succeeds if the proxy would grant a UDP tunnel to one of `targets`.
  public static ProxyProbe ofTargets(MasqueClient client, List<UdpTarget> targets) {
    return new ProxyProbe(
        client, targets.stream().map(target -> new ProbeRequest(true, target)).toList(), false);
  }

  /// A probe that succeeds with any response, for a client whose only tunnel is already open.
  public static ProxyProbe ofConnection(MasqueClient client) {
    return new ProxyProbe(client, List.of(new ProbeRequest(true, ProbeRequest.NO_TARGET)), true);
  }

  /// Sets a listener that is called on an event loop after each result.
  synchronized void onResult(Runnable listener) {
    onResult = listener;
  }

  /// Sends a probe if one is due, or if the connection has changed.
  ///
  /// @return whether the latest probe has succeeded, and is recent
  synchronized boolean poll() {
    ClientStatus status = client.status();
    long nowNs = System.nanoTime();
    if (probedConnection.filter(probed -> probed.since().equals(status.since())).isEmpty()) {
      reset();
    }
    if (status.version().isPresent() && (probedConnection.isEmpty() || nowNs - dueNs >= 0)) {
      probedConnection = Optional.of(status);
      dueNs = nowNs + INTERVAL.toNanos();
      send(++round, firstRequest, requests.size(), Optional.empty());
    }
    return result.orElse(null) instanceof Result.Accepted && nowNs - validUntilNs < 0;
  }

  /// Discards the result and the pending probes, so that the next [#poll] sends a new one.
  synchronized void reset() {
    probedConnection = Optional.empty();
    result = Optional.empty();
    resultRound = round + 1;
  }

  /// The latest result on the current connection.
  synchronized Optional<Result> result() {
    return result;
  }

  /// Sends request `index`, and after a refusal the next one, up to `remaining` requests.
  private void send(long ofRound, int index, int remaining, Optional<Result> firstRefusal) {
    ProbeRequest request = requests.get(index);
    ClientOptions options = client.options();
    client.request(
        request.head(options.template(), options.credentials().fields(request.isUdp())),
        ProbeRequest.handler(
            response -> {
              Result outcome = classify(request, response);
              boolean isLogged = !ProbeRequest.isMarked(response.fields());
              if (!(outcome instanceof Result.Refused)) {
                complete(ofRound, index, outcome, isLogged);
              } else if (remaining > 1 && !RefusalCause.isAuthentication(response.status())) {
                send(
                    ofRound,
                    (index + 1) % requests.size(),
                    remaining - 1,
                    firstRefusal.or(() -> Optional.of(outcome)));
              } else {
                complete(ofRound, 0, firstRefusal.orElse(outcome), isLogged);
              }
            },
            failure -> complete(ofRound, index, new Result.Unanswered(failure.toString()), false)));
  }

  private Result classify(ProbeRequest request, ResponseHead response) {
    RefusalCause cause = RefusalCause.of(response.status(), response.proxyStatus());
    // A proxy that ignores the probe's field has admitted the client if it denies only the target.
    boolean isAdmitted =
        (cause == RefusalCause.DESTINATION
                || (!request.isUdp() && TARGET_REFUSALS.contains(response.status())))
            && request.target().equals(ProbeRequest.NO_TARGET)
            && !ProbeRequest.isMarked(response.fields());
    return response.isSuccess() || isAdmitted || acceptsRefusals
        ? new Result.Accepted()
        : new Result.Refused(
            request.target(),
            cause,
            new TunnelState.Refused(response.status(), response.proxyStatus()).reason());
  }

  private synchronized void complete(long ofRound, int index, Result outcome, boolean isLogged) {
    if (ofRound < resultRound) {
      return;
    }
    long nextNs = System.nanoTime() + (isLogged ? LOGGED_INTERVAL : INTERVAL).toNanos();
    if (isLogged) {
      dueNs = nextNs;
    }
    validUntilNs = nextNs + GRACE.toNanos();
    resultRound = ofRound;
    firstRequest = index;
    result = Optional.of(outcome);
    onResult.run();
  }
}
