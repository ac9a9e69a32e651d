package org.vexor.node.cli.run;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import org.vexor.node.cli.common.HttpOptions;
import org.vexor.node.cli.common.StatusOptions;
import org.vexor.node.cli.common.UserException;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.Service;
import org.vexor.runtime.finality.FinalityFigures;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Components;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.metrics.ChainPosition;
import org.vexor.serve.metrics.NodeMetrics;
import org.vexor.serve.dashboard.ChainJson;
import org.vexor.serve.dashboard.DiskJson;
import org.vexor.serve.dashboard.GossipJson;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.serve.dashboard.PageFeed;
import org.vexor.serve.dashboard.RoutesJson;
import org.vexor.serve.dashboard.SlotsJson;
import org.vexor.serve.dashboard.TrafficJson;
import org.vexor.serve.dashboard.TransactionsJson;
import org.vexor.serve.rpc.proxy.RpcProxyService;
import org.vexor.turbine.tvu.TvuReceiver;

/// Publishes a node's state: dashboard, metrics, health checks and the status socket.
final class MonitoringService implements Service {
  private static final int SUMMARY_INTERVAL_SECONDS = 60;

  private final ChainJson chain;
  private final Optional<Path> ledger;
  private final HttpOptions http;
  private final StatusOptions status;
  private final ProxyEnvironment proxy;
  private final Optional<RpcProxyService> rpc;
  private final PrintWriter messages;
  private final Components proxyComponents = new Components();
  private final ArrayDeque<StatusOptions.ServiceHandle> servers = new ArrayDeque<>();
  private long elapsedSeconds;

  MonitoringService(
      HttpOptions http,
      StatusOptions status,
      ProxyEnvironment proxy,
      Optional<RpcProxyService> rpc,
      NodeOptions options,
      PrintWriter messages) {
    chain = new ChainJson(options.cluster.name());
    ledger = options.ledger.directory();
    this.http = http;
    this.status = status;
    this.proxy = proxy;
    this.rpc = rpc;
    this.messages = messages;
  }

  @Override
  public void prepare(NodeContext node) {
    node.subscribe().blocks(chain);
  }

  @Override
  public void start(NodeContext node) throws ConfigException {
    proxy.awaitProxy().ifPresent(use -> use.addStatusRows(proxyComponents));
    var components = new Components();
    components.add(node::status);
    try {
      MonitoringSources monitoringSources = monitoringSources(node, components);
      proxy.startup().close();
      servers.push(http.serve(monitoringSources, messages, node.supervisor()));
    } catch (UserException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
    servers.push(status.serve(components, node::engineStatus, messages));
    node.supervisor()
        .everySecond(
            () -> {
              if (++elapsedSeconds % SUMMARY_INTERVAL_SECONDS == 0) {
                node.log().named("finality").info(new ChainPosition(node).summary());
              }
            });
  }

  private MonitoringSources monitoringSources(NodeContext node, Components components)
      throws UserException, ConfigException {
    TvuReceiver receiver = node.receiver();
    FinalityFigures finality = node.finality().figures();
    var metrics = new NodeMetrics(node::engineStatus, receiver);
    metrics.add(finality);
    metrics.add(new ChainPosition(node));
    PageFeed feed = HttpOptions.feed("run", components);
    feed.add(
        "slots",
        1,
        new SlotsJson(
            receiver.progress(),
            () -> finality.last().map(last -> last.block().slot()).orElse(-1L),
            node.leaders().orElse((_, _) -> false)));
    feed.add("chain", 4, () -> chain.of(node));
    ledger.ifPresent(directory -> feed.add("disk", 20, () -> DiskJson.of(directory)));
    feed.add("traffic", 2, () -> TrafficJson.of(node.engineStatus(), receiver.counters()));
    node.membership()
        .ifPresent(
            gossip -> {
              metrics.add(gossip.node());
              feed.add("gossip", 20, () -> GossipJson.of(gossip.node().contacts()));
            });
    rpc.flatMap(RpcProxyService::refusals).ifPresent(metrics::add);
    rpc.flatMap(RpcProxyService::transactions)
        .ifPresent(
            history -> {
              metrics.add(history);
              feed.add("transactions", 2, () -> TransactionsJson.of(history));
            });
    proxy
        .awaitProxy()
        .ifPresent(use -> feed.add("routes", 2, () -> RoutesJson.of(use.decisions())));
    return new MonitoringSources(feed, metrics, node::notReadyReason);
  }

  @Override
  public List<ComponentStatus> status() {
    return proxyComponents.status();
  }

  @Override
  public void close() {
    servers.forEach(StatusOptions.ServiceHandle::close);
  }
}
