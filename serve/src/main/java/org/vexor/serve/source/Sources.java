package org.vexor.serve.source;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.vexor.base.Metrics;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.select.PacketEngines;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.Service;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.ReceiveHealth;
import org.vexor.runtime.status.Row;
import org.vexor.runtime.status.RowDetails;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.runtime.tvu.IdleMode;
import org.vexor.runtime.tvu.SourceText;
import org.vexor.serve.source.ShredFeed.Condition;
import org.vexor.turbine.source.ShredSource;
import org.vexor.turbine.source.SourceCounts;
import org.vexor.turbine.source.SourceStatistics;

/// The service that runs a node's additional shred sources (`--source`), which supplement turbine
/// and repair.
public final class Sources implements Service {
  /// A source is degraded once other sources have delivered valid shreds for this long without it.
  private static final Duration MAX_SILENCE = Duration.ofSeconds(10);

  private final List<String> urls;
  private final List<ShredSource> sources = new ArrayList<>();
  private Supplier<List<ComponentStatus>> rows = List::of;
  private final IdleMode idleMode;
  private final Optional<String> defaultInterface;
  private final List<ShredFeed> feeds = new CopyOnWriteArrayList<>();

  /// Creates the service.
  ///
  /// @param urls the sources, each in a form that [SourceAddress#parse] accepts
  /// @param idleMode how the receive threads wait when no packets arrive
  /// @param defaultInterface the interface for multicast sources that do not name one; empty to use
  ///   the interface of the route to the group
  public Sources(List<String> urls, IdleMode idleMode, Optional<String> defaultInterface) {
    this.urls = List.copyOf(urls);
    this.idleMode = idleMode;
    this.defaultInterface = defaultInterface;
  }

  /// Refuses a private source if the node would serve its shreds in repair responses.
  public static void requireNoLeak(List<String> urls, NodeConfig config) throws ConfigException {
    for (String url : urls) {
      if (SourceAddress.isPrivate(url) && config.servesRepair()) {
        throw new ConfigException(
            "--source %s: --ledger would serve its shreds to other nodes; add --no-serve-repair"
                .formatted(url));
      }
    }
  }

  /// The local address that `source` binds.
  public static Endpoint bindAddress(SourceAddress.Udp source, Optional<String> defaultInterface) {
    return source.endpoint().isMulticast()
        ? MulticastMembership.bindAddress(
            source.endpoint(), source.interfaceName().or(() -> defaultInterface))
        : source.endpoint();
  }

  @Override
  public void prepare(NodeContext node) throws ConfigException {
    requireNoLeak(urls, node.config());
    for (String url : urls) {
      sources.add(new ShredSource(url, SourceAddress.isPrivate(url)));
      node.subscriptions().source(sources.getLast());
      if (SourceAddress.parse(url) instanceof SourceAddress.Udp udp) {
        node.reservePort(bindAddress(udp, defaultInterface));
      }
    }
  }

  @Override
  public void start(NodeContext node) throws ConfigException {
    for (int i = 0; i < urls.size(); i++) {
      ShredSource source = sources.get(i);
      try {
        feeds.add(
            switch (SourceAddress.parse(urls.get(i))) {
              case SourceAddress.Udp udp ->
                  startUdpFeed(
                      node,
                      new SourceAddress.Udp(
                          udp.endpoint(), udp.interfaceName().or(() -> defaultInterface)),
                      source);
              case SourceAddress.CaptureFile capture ->
                  new CaptureFeed(capture.file(), source, node.receiver()::wakeup);
            });
      } catch (PortException e) {
        throw new ConfigException("--source " + urls.get(i) + ": " + e.getMessage(), e);
      }
    }
    rows = () -> rows(node);
  }

  private UdpFeed startUdpFeed(NodeContext node, SourceAddress.Udp address, ShredSource source) {
    PacketEngine engine =
        PacketEngines.local(
            EngineOptions.ETHERNET.withFrames(EngineOptions.ETHERNET.receiveFrames(), 1));
    try {
      var feed =
          new UdpFeed(
              engine, address, source, node.receiver()::wakeup, node.environment()::nanoTime);
      node.supervisor()
          .add(
              new Worker(
                  feed, idleMode.forEngine(engine)::idle, engine::wakeup, Worker.Policy.RESUME));
      return feed;
    } catch (PortException e) {
      engine.close();
      throw e;
    }
  }

  /// The counters of each configured source, by its URL. Thread-safe.
  public Map<String, TrafficCounters> counters() {
    Map<String, TrafficCounters> counters = new LinkedHashMap<>();
    for (int i = 0; i < feeds.size(); i++) {
      counters.put(urls.get(i), feeds.get(i).counters());
    }
    return counters;
  }

  /// The status of turbine, of repair and of each configured source.
  @Override
  public List<ComponentStatus> status() {
    return rows.get();
  }

  private List<ComponentStatus> rows(NodeContext node) {
    // Turbine and repair come first. Repair delivers only on request, so its silence is no fault.
    List<SourceStatistics> statistics = node.receiver().sourceStatistics();
    List<ComponentStatus> result = new ArrayList<>();
    for (int i = 0; i < statistics.size(); i++) {
      SourceStatistics source = statistics.get(i);
      int feedIndex = i - (statistics.size() - feeds.size());
      result.add(
          i == 0
              ? turbineRow(node, source)
              : feedIndex < 0 ? row(source, 0).build() : feedRow(feeds.get(feedIndex), source));
    }
    return result;
  }

  private static ComponentStatus turbineRow(NodeContext node, SourceStatistics turbine) {
    // Leaders send only to a node in gossip, and only after they have discovered it.
    boolean isExpected =
        turbine.total().shreds() > 0
            || (node.membership().isPresent()
                && turbine.silence().toNanos() > ReceiveHealth.DISCOVERY_NS);
    return row(turbine, 0)
        .reason(
            node.receiver().hasTimestamps()
                ? "on the TVU port"
                : "without kernel timestamps, so its delay is overstated")
        .problem(", ", silence(turbine, Problem.CHECKLIST).filter(_ -> isExpected))
        .build();
  }

  private static ComponentStatus feedRow(ShredFeed feed, SourceStatistics source) {
    Condition condition = feed.condition();
    return row(source, feed.droppedByKernel())
        .reason(condition.description())
        .state(condition.state(), condition.action())
        .problem(
            ", ",
            silence(source, feed.silenceAction()).filter(_ -> condition.state() == State.READY))
        .build();
  }

  private static Optional<Problem> silence(SourceStatistics source, String action) {
    return Optional.of(source.silence())
        .filter(time -> time.compareTo(MAX_SILENCE) >= 0)
        .map(
            time ->
                new Problem(
                    "no valid shred for %d s while other sources deliver"
                        .formatted(time.toSeconds()),
                    action));
  }

  private static Row row(SourceStatistics source, long droppedByKernel) {
    SourceCounts total = source.total();
    var metrics = new Metrics();
    metrics.counter(
        "shreds",
        "Distinct shreds from this source, excluding backfill",
        total.shreds(),
        "vexor_source_shreds_total");
    metrics.counter(
        "first",
        "Shreds that this source delivered first",
        total.first(),
        "vexor_source_first_total");
    metrics.counter(
        "lost", "Packets dropped at a full queue", source.lost(), "vexor_source_lost_total");
    metrics.counter(
        "dropped_by_kernel", "Packets dropped at a full socket buffer", droppedByKernel);
    return Row.instance(RowDetails.Kind.SOURCE, source.name())
        .measured("last minute: " + SourceText.of(source, source.recent()), metrics);
  }

  @Override
  public void close() {
    feeds.forEach(ShredFeed::close);
  }
}
