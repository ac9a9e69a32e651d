package org.vexor.tpu.send;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.vexor.quic.Application;
import org.vexor.quic.cache.CacheEvent;
import org.vexor.quic.cache.Target;
import org.vexor.quic.tls.Ed25519Key;

/// Holds one queue of send attempts for each target leader of a sender. Queues are created on
/// demand. Thread-safe.
final class TargetQueues {
  /// A queue is removed after this long without use. By default, the connection cache closes idle
  /// connections sooner.
  private static final long IDLE_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(5);

  private final Map<TpuTarget, Target> connectionTargets = new ConcurrentHashMap<>();
  private final Map<Target, TargetQueue> queues = new ConcurrentHashMap<>();
  private final SenderCounters counters;
  private final SenderOptions options;
  private final LongSupplier clockNs;

  TargetQueues(SenderCounters counters, SenderOptions options, LongSupplier clockNs) {
    this.counters = counters;
    this.options = options;
    this.clockNs = clockNs;
  }

  TargetQueue queueFor(TpuTarget target) {
    return queueFor(connectionTargets.computeIfAbsent(target, this::toConnectionTarget));
  }

  Optional<TargetQueue> find(TpuTarget target) {
    return Optional.ofNullable(connectionTargets.get(target)).map(queues::get);
  }

  private TargetQueue queueFor(Target target) {
    return queues.computeIfAbsent(
        target, _ -> new TargetQueue(target, counters, options, clockNs.getAsLong()));
  }

  /// Returns the connection cache's key for a leader: its address and, unless any certificate is
  /// accepted, the TLS key that it must present.
  private Target toConnectionTarget(TpuTarget target) {
    return new Target(
        target.address(),
        options.anyCertificate().test(target)
            ? Optional.empty()
            : Optional.of(Ed25519Key.of(target.identity().bytes())));
  }

  /// Returns the QUIC application that creates a [LeaderConnection] for each new connection to
  /// `target`.
  Application application(Target target) {
    return new Application.Callbacks(
        _ -> new LeaderConnection(queueFor(target), options.silence()));
  }

  void onCacheEvent(CacheEvent event, Target target, String detail) {
    switch (event) {
      case CONNECT_FAILED, LOST -> queueFor(target).connectionFailed(detail);
      case UNUSED, EVICTED -> queueFor(target).clearFailure();
      default -> {}
    }
  }

  void forEach(Consumer<TargetQueue> action) {
    queues.values().forEach(action);
  }

  void removeUnused(long nowNs) {
    queues.values().removeIf(queue -> queue.isUnused(nowNs, IDLE_TIMEOUT_NS));
    connectionTargets.values().removeIf(target -> !queues.containsKey(target));
  }
}
