package org.vexor.runtime.tvu;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.doctor.FirewallRules;
import org.vexor.packet.report.EngineStatus;
import org.vexor.packet.report.RateSampler;
import org.vexor.runtime.status.NodeLog;
import org.vexor.runtime.status.ReceiveHealth;
import org.vexor.turbine.tvu.TvuReceiver;

/// Looks at a running receiver once a second from outside: measures its rates, says them every ten
/// seconds, and says when the backend changes. One thread calls [#tick]; [#status] is for any.
public final class TvuWatch {
  private static final long LINE_NS = 10_000_000_000L;

  private final TvuReceiver receiver;
  private final LongSupplier clockNs;
  private final NodeLog log;
  private final Consumer<BackendReport> changes;
  private final RateSampler rates;
  private final BackendWatch backend;
  private final ReceiveHealth hearing;
  private String told = "";
  private long lineNs;
  private long received;
  private long receivedBytes;
  private Map<String, Long> lost = Map.of();

  /// @param clockNs monotonic nanoseconds
  /// @param changes hears of every backend that comes into use, the first one included
  public TvuWatch(
      TvuReceiver receiver, LongSupplier clockNs, NodeLog log, Consumer<BackendReport> changes) {
    this.receiver = receiver;
    this.clockNs = clockNs;
    this.log = log;
    this.changes = changes;
    rates = new RateSampler(receiver.engine().counters(), clockNs);
    backend = new BackendWatch(receiver.engine()::report);
    hearing = new ReceiveHealth(receiver, clockNs);
    lineNs = clockNs.getAsLong();
  }

  /// What it hears, or why it hears nothing. Any thread.
  public ReceiveHealth hearing() {
    return hearing;
  }

  /// All that is true now. Any thread.
  public EngineStatus status() {
    return EngineStatus.of(receiver.engine(), rates);
  }

  /// Says what receives where, and why nothing better does.
  public void announce() {
    EngineStatus status = status();
    changes.accept(status.backend());
    print(TvuText.start(status));
    if (status.backend().backend() == Backend.AF_XDP) {
      int port = receiver.port().localEndpoint().port();
      FirewallRules.read().ifPresent(rules -> print(TvuText.unheeded(rules.refusing(port), port)));
    }
  }

  /// Does what is due; to be called once a second.
  public void tick() {
    boolean _ = rates.sample();
    backend
        .change()
        .ifPresent(
            report -> {
              changes.accept(report);
              log.info(TvuText.change(report));
            });
    hearing.tick();
    Optional<ReceiveHealth.Trouble> trouble = hearing.trouble();
    String action = trouble.map(ReceiveHealth.Trouble::action).orElse("");
    if (!action.equals(told)) {
      told = action;
      trouble.ifPresent(now -> log.warn("TVU: " + now.why() + "; fix: " + now.action()));
    }
    long nowNs = clockNs.getAsLong();
    if (nowNs - lineNs >= LINE_NS) {
      rateLine((nowNs - lineNs) / 1e9);
      lineNs = nowNs;
    }
  }

  private void rateLine(double seconds) {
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
                TvuText.counted(since),
                seconds,
                receiver.finishedBlocks()));
    received = receivedNow;
    receivedBytes = bytesNow;
    lost = lostNow;
  }

  /// What was dropped, here or before, for whatever reason.
  private Map<String, Long> lost() {
    var all = new LinkedHashMap<>(TvuText.named(receiver.engine().counters().drops()));
    receiver.counters().drops().forEach((name, count) -> all.merge(name, count, Long::sum));
    return all;
  }

  /// The last words: where every datagram went.
  public void printAccounts() {
    print(TvuText.accounts(receiver));
  }

  private void print(String lines) {
    lines.lines().filter(line -> !line.isBlank()).forEach(log::info);
  }
}
