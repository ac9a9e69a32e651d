package org.vexor.serve.dashboard;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.vexor.packet.TrafficCounters;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.NodeHealth;
import org.vexor.runtime.NodeHealth.Scope;
import org.vexor.runtime.Service;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Components;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.metrics.ChainPosition;
import org.vexor.serve.metrics.MetricsSource;
import org.vexor.serve.metrics.NodeMetrics;
import org.vexor.serve.metrics.RefusalMetrics;
import org.vexor.serve.metrics.StreamMetrics;
import org.vexor.serve.metrics.TransactionMetrics;
import org.vexor.serve.rpc.proxy.RpcProxyService;
import org.vexor.serve.source.Sources;
import org.vexor.serve.stream.StreamService;
import org.vexor.serve.stream.history.GapLog;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.FinalityLog;
import org.vexor.turbine.tvu.TvuReceiver;

/// Collects a node's state for the dashboard, the metrics and the health checks, and hands it to a
/// [Publisher]. It also logs a summary of the node's progress once per minute.
public final class MonitoringService implements Service {
  private static final int SUMMARY_INTERVAL_SECONDS = 60;

  private final ChainJson chainJson;
  private final Optional<Path> ledger;
  private final Optional<RpcProxyService> rpcProxy;
  private final Publisher publisher;
  private final GapsJson gapsJson = new GapsJson(this::streamGaps, System::nanoTime);
  private volatile Optional<StreamService> streams = Optional.empty();
  private long elapsedSeconds;

  /// Makes a node's state available, for example over HTTP. The status of the publisher's own
  /// components becomes part of the node's status.
  public interface Publisher extends ComponentSource {
    /// Creates the dashboard feed, which shows the status of `components`. The publisher is
    /// responsible for closing the feed.
    PageFeed createFeed(Components components);

    /// The traffic counters of the node's packet engines by role, except the TVU's. Thread-safe.
    Map<String, TrafficCounters> countersByRole();

    /// Starts serving `sources`.
    ///
    /// @throws ConfigException if a port cannot be bound
    void publish(NodeContext node, Components components, MonitoringSources sources)
        throws ConfigException;

    /// Stops serving. Also called after a failed start.
    void close();
  }

  /// Creates the service.
  ///
  /// @param cluster the cluster name that the dashboard shows
  /// @param ledger the ledger directory, whose disk usage the dashboard shows
  /// @param rpcProxy the JSON-RPC proxy, whose refused requests and sent transactions are monitored
  public MonitoringService(
      String cluster,
      Optional<Path> ledger,
      Optional<RpcProxyService> rpcProxy,
      Publisher publisher) {
    chainJson = new ChainJson(cluster);
    this.ledger = ledger;
    this.rpcProxy = rpcProxy;
    this.publisher = publisher;
  }

  @Override
  public void prepare(NodeContext node) {
    streams = node.service(StreamService.class);
    node.subscriptions().decodedBlocks(chainJson);
    node.subscriptions().chain(gapsJson::onChainEntry);
    node.subscriptions().unverifiedChain(gapsJson::onChainEntry);
    node.ledger().ifPresent(opened -> loadStoredGaps(node, opened.content().finality()));
  }

  /// Reads the gaps of earlier runs in the background. The log may meanwhile get gaps of this run,
  /// which are left out.
  private void loadStoredGaps(NodeContext node, FinalityLog log) {
    log.last()
        .map(ChainEntry::lastSlot)
        .<GapsJson.StoredGaps>map(
            lastSlot ->
                () -> log.readGaps().stream().filter(gap -> gap.lastSlot() <= lastSlot).toList())
        .ifPresent(stored -> node.environment().background(() -> gapsJson.load(stored)));
  }

  private GapLog.Snapshot streamGaps() {
    return streams.map(StreamService::gaps).orElse(GapLog.Snapshot.EMPTY);
  }

  @Override
  public void start(NodeContext node) throws ConfigException {
    var components = new Components();
    components.add(node::status);
    publisher.publish(node, components, monitoringSources(node, components));
    node.supervisor()
        .everySecond(
            () -> {
              if (++elapsedSeconds % SUMMARY_INTERVAL_SECONDS == 0) {
                node.log().named("finality").info(new ChainPosition(node).summary());
              }
            });
  }

  private MonitoringSources monitoringSources(NodeContext node, Components components) {
    TvuReceiver receiver = node.receiver();
    List<MetricsSource> metrics = new ArrayList<>(List.of(new NodeMetrics(node)));
    streams.map(StreamMetrics::new).ifPresent(metrics::add);
    var position = new ChainPosition(node);

    // The second argument of each feed.add call is the polling interval, in ticks of 500 ms.
    PageFeed feed = publisher.createFeed(components);
    feed.add(
        "slots",
        1,
        new SlotsJson(
            receiver.progress(),
            () -> position.finalizedSlot().orElse(-1L),
            node.leaders().orElse((_, _) -> false),
            node.environment()::nanoTime));
    feed.add("chain", 4, () -> chainJson.of(node));
    feed.add("gaps", 4, gapsJson);
    streams.ifPresent(
        service -> feed.add("subscribers", 4, () -> SubscribersJson.of(service.subscribers())));
    ledger.ifPresent(directory -> feed.add("disk", 20, () -> DiskJson.of(directory)));
    feed.add(
        "traffic",
        2,
        () -> {
          var counters = new LinkedHashMap<>(publisher.countersByRole());
          node.service(Sources.class).ifPresent(sources -> counters.putAll(sources.counters()));
          ObjectNode json = TrafficJson.of(node.engineStatus(), receiver, counters);
          node.membership()
              .ifPresent(gossip -> TrafficJson.addDrops(json, gossip.node().counters()));
          node.repairClient()
              .ifPresent(repair -> TrafficJson.addDrops(json, "repair: unused", repair.dropped()));
          return json;
        });
    feed.add("sources", 4, () -> SourcesJson.of(receiver.sourceStatistics()));
    node.membership()
        .ifPresent(gossip -> feed.add("gossip", 20, () -> GossipJson.of(gossip.node().contacts())));
    rpcProxy.flatMap(RpcProxyService::refusals).map(RefusalMetrics::ofRpc).ifPresent(metrics::add);
    rpcProxy
        .flatMap(RpcProxyService::transactions)
        .ifPresent(
            history -> {
              metrics.add(new TransactionMetrics(history));
              feed.add("transactions", 2, () -> TransactionsJson.of(history));
            });
    return new MonitoringSources(
        feed,
        out -> metrics.forEach(source -> source.write(out)),
        () -> node.health().check(Scope.ALL),
        portChecks(node.health()));
  }

  private Map<String, Supplier<Optional<Problem>>> portChecks(NodeHealth health) {
    Map<String, Supplier<Optional<Problem>>> ports = new HashMap<>();
    streams.ifPresent(
        service -> ports.put("streams", () -> health.check(Scope.CHAIN, service::portProblem)));
    rpcProxy.ifPresent(
        proxy -> {
          ports.put("rpc", () -> health.check(Scope.PROCESS, proxy::rpcProblem));
          ports.put("websocket", () -> health.check(Scope.PROCESS, proxy::webSocketProblem));
        });
    return ports;
  }

  @Override
  public List<ComponentStatus> status() {
    return publisher.status();
  }

  @Override
  public void close() {
    publisher.close();
  }
}
