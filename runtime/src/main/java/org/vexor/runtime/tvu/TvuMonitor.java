package org.vexor.runtime.tvu;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.vexor.packet.BackendReport;
import org.vexor.packet.DropReason;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.report.EngineStatus;
import org.vexor.packet.report.RateSampler;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.NodeLog;
import org.vexor.runtime.status.ReceiveHealth;
import org.vexor.turbine.tvu.TvuReceiver;

/// Monitors a running receiver: samples its rates every second, logs them every ten seconds, and
/// logs changes of backend. One thread calls [#tick]; [#status] is thread-safe.
public final class TvuMonitor {
  private static final long LOG_INTERVAL_NS = 10_000_000_000L;

  private final TvuReceiver receiver;
  private final LongSupplier clockNs;
  private final NodeLog log;
  private final Consumer<BackendReport> onBackendChange;
  private final Predicate<Problem> isConsequence;
  private final RateSampler rates;
  private final BackendMonitor backend;
  private final ReceiveHealth receiveHealth;
  private String lastLoggedAction = "";
  private long lastLoggedNs;
  private long received;
  private long receivedBytes;
  private Map<String, Long> lost = Map.of();

  /// @param clockNs monotonic nanoseconds
  /// @param onBackendChange receives the initial backend and every change
  /// @param isConsequence whether another component reports the cause of a problem
  public TvuMonitor(
      TvuReceiver receiver,
      LongSupplier clockNs,
      NodeLog log,
      Consumer<BackendReport> onBackendChange,
      Predicate<Problem> isConsequence) {
    this.isConsequence = isConsequence;
    this.receiver = receiver;
    this.clockNs = clockNs;
    this.log = log;
    this.onBackendChange = onBackendChange;
    rates = new RateSampler(receiver.engine().counters(), clockNs);
    backend = new BackendMonitor(receiver.engine()::report);
    receiveHealth = new ReceiveHealth(receiver, clockNs);
    lastLoggedNs = clockNs.getAsLong();
  }

  /// Whether usable shreds arrive, and if not, why. Thread-safe.
  public ReceiveHealth receiveHealth() {
    return receiveHealth;
  }

  /// The engine's current status. Thread-safe.
  public EngineStatus status() {
    return EngineStatus.of(receiver.engine(), rates);
  }

  /// The engine's drops in the last minute. Thread-safe.
  public Map<DropReason, Long> recentDrops() {
    return rates.lastMinuteDrops();
  }

  /// Logs the startup message.
  public void logStartup() {
    EngineStatus status = status();
    onBackendChange.accept(status.backend());
    print(TvuText.start(status));
  }

  /// Samples the rates and logs changes. Call once per second.
  public void tick() {
    boolean _ = rates.sample();
    backend
        .change()
        .ifPresent(
            report -> {
              onBackendChange.accept(report);
              log.info(TvuText.change(report));
            });
    receiveHealth.tick();
    Optional<Problem> trouble = receiveHealth.diagnosis().filter(isConsequence.negate());
    String action = trouble.map(Problem::action).orElse("");
    if (!action.equals(lastLoggedAction)) {
      lastLoggedAction = action;
      trouble.ifPresent(now -> log.warn("TVU: " + now.reason() + "; fix: " + now.action()));
    }
    long nowNs = clockNs.getAsLong();
    if (nowNs - lastLoggedNs >= LOG_INTERVAL_NS) {
      logRates((nowNs - lastLoggedNs) / 1e9);
      lastLoggedNs = nowNs;
    }
  }

  private void logRates(double seconds) {
    TrafficCounters counters = receiver.engine().counters();
    long receivedNow = counters.received();
    long bytesNow = counters.receivedBytes();
    Map<String, Long> lostNow = lost();
    var since = new LinkedHashMap<String, Long>();
    lostNow.forEach(
        (name, count) -> {
          long more = count - lost.getOrDefault(name, 0L);
          if (more > 0) {
            since.put(name, more);
          }
        });
    log.info(
        "TVU %.0f packets/s, %.1f Mbit/s, dropped %s in %.0f s, blocks complete %d"
            .formatted(
                (receivedNow - received) / seconds,
                (bytesNow - receivedBytes) * Byte.SIZE / 1e6 / seconds,
                TvuText.totalWithParts(since),
                seconds,
                receiver.finishedBlocks()));
    received = receivedNow;
    receivedBytes = bytesNow;
    lost = lostNow;
  }

  /// The drops of the engine and of the receiver, by reason.
  private Map<String, Long> lost() {
    var all = new LinkedHashMap<>(TvuText.byName(receiver.engine().counters().drops()));
    receiver.counters().drops().forEach((name, count) -> all.merge(name, count, Long::sum));
    return all;
  }

  /// Logs the shutdown summary, which accounts for every datagram.
  public void logSummary() {
    print(TvuText.shutdownSummary(receiver));
  }

  private void print(String lines) {
    lines.lines().filter(line -> !line.isBlank()).forEach(log::info);
  }
}
