package org.vexor.gateway.masque;

import java.util.Optional;
import java.util.function.LongSupplier;
import org.vexor.base.Metrics;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowDrop;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.health.Problem;

/// Whether the datagrams that a client or a proxy offers to its tunnels are sent. Each sample in
/// which more than a few percent are dropped is a failure. Thread-safe.
public final class DropHealth {
  /// Above the loss with which tunneled TCP and QUIC connections find the path's capacity.
  private static final int MAX_DROPPED_PERCENT = 5;

  private final LongSupplier sent;
  private final LongSupplier congested;
  private final LongSupplier tooLarge;
  private final JobHealth job;
  private long lastSent;
  private long lastCongested;
  private long lastTooLarge;
  private Problem cause = new Problem("", "");

  /// The suppliers give the totals of datagrams that were sent, and dropped for either reason.
  public DropHealth(
      LongSupplier sent, LongSupplier congested, LongSupplier tooLarge, LongSupplier clockNs) {
    this.sent = sent;
    this.congested = congested;
    this.tooLarge = tooLarge;
    job = new JobHealth("datagrams dropped", clockNs);
    job.idle();
  }

  /// @param oversized counts the datagrams that are too large to reach the client
  static DropHealth of(MasqueClient client, LongSupplier oversized, LongSupplier clockNs) {
    FlowCounters flows = client.flowCounters();
    return new DropHealth(
        flows::sent,
        () -> flows.total(FlowDrop.SEND_QUEUE_FULL),
        () -> flows.total(FlowDrop.SEND_TOO_LARGE) + oversized.getAsLong(),
        clockNs);
  }

  /// Judges the datagrams since the last call. Call it once a second.
  public synchronized void sample() {
    long newSent = sent.getAsLong() - lastSent;
    long newCongested = congested.getAsLong() - lastCongested;
    long newTooLarge = tooLarge.getAsLong() - lastTooLarge;
    lastSent += newSent;
    lastCongested += newCongested;
    lastTooLarge += newTooLarge;
    long dropped = newCongested + newTooLarge;
    long percent = dropped == 0 ? 0 : 100 * dropped / (newSent + dropped);
    if (percent < MAX_DROPPED_PERCENT) {
      job.succeeded();
      return;
    }
    job.failed();
    cause =
        newCongested >= newTooLarge
            ? new Problem(
                "%d %% exceed the path's capacity".formatted(percent),
                "check the bandwidth and packet loss between the client and the proxy")
            : new Problem(
                "%d %% exceed the path MTU".formatted(percent),
                "send smaller datagrams, or connect the client over HTTP/2, which carries up to %s bytes"
                    .formatted(ProxyClient.MAX_DATAGRAM_BYTES));
  }

  public synchronized Optional<Problem> problem() {
    return job.problem(() -> cause);
  }

  void addMetric(Metrics metrics) {
    metrics.counter(
        "dropped",
        "Datagrams for the proxy that exceeded the path's capacity or MTU",
        congested.getAsLong() + tooLarge.getAsLong());
  }
}
