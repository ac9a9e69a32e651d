package org.vexor.node.cli.run;

import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.vexor.node.cli.options.HttpOptions;
import org.vexor.node.cli.options.StatusOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Components;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.aggregate.Uplink;
import org.vexor.serve.dashboard.MonitoringService;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.serve.dashboard.PageFeed;
import org.vexor.serve.dashboard.RoutesJson;

/// Serves a running node's metrics, dashboard and status on the configured HTTP ports and on the
/// status socket that `vexor status` queries. It takes these addresses over from the
/// [StartupMonitor], which serves them during start-up. If the node uses a MASQUE proxy, this class
/// also publishes the proxy's status, and the decisions on whether to reach each leader directly or
/// through the proxy.
final class NodePublisher implements MonitoringService.Publisher {
  private final HttpOptions httpOptions;
  private final StatusOptions statusOptions;
  private final ProxyEnvironment environment;

  /// The stream for messages to the operator, such as the addresses being served.
  private final PrintWriter messages;

  /// The status rows of the MASQUE proxy; empty if the node uses no proxy.
  private final Components proxyComponents = new Components();

  /// The handles that close the HTTP ports and the status socket, most recently opened first.
  private final ArrayDeque<StatusOptions.ServiceHandle> servers = new ArrayDeque<>();

  /// The connection to the aggregator; empty without `--report-to`.
  private Optional<Uplink> uplink = Optional.empty();

  NodePublisher(
      HttpOptions httpOptions,
      StatusOptions statusOptions,
      ProxyEnvironment environment,
      PrintWriter messages) {
    this.httpOptions = httpOptions;
    this.statusOptions = statusOptions;
    this.environment = environment;
    this.messages = messages;
  }

  @Override
  public PageFeed createFeed(Components components) {
    return HttpOptions.createFeed("run", components);
  }

  @Override
  public void publish(NodeContext node, Components components, MonitoringSources sources)
      throws ConfigException {
    environment
        .proxy()
        .await()
        .ifPresent(
            proxyUse -> {
              proxyUse.addStatusRows(proxyComponents);
              // The dashboard feed polls the routing decisions every second (2 ticks of 500 ms).
              sources.feed().add("routes", 2, () -> RoutesJson.of(proxyUse.decisions()));
            });
    // Release the addresses that the start-up monitor has bound, so that they can be bound below.
    uplink = environment.startup().handOver(sources);
    servers.push(httpOptions.serveLocally(sources, messages, node.supervisor()));
    if (uplink.isEmpty()) {
      uplink = httpOptions.startReporting(sources, messages);
    }
    servers.push(statusOptions.serve(components, node::engineStatus, messages));
  }

  @Override
  public Map<String, TrafficCounters> countersByRole() {
    return environment.countersByRole();
  }

  @Override
  public List<ComponentStatus> status() {
    return proxyComponents.status();
  }

  @Override
  public void close() {
    uplink.ifPresent(Uplink::close);
    servers.forEach(StatusOptions.ServiceHandle::close);
  }
}
