package org.vexor.node.cli.run;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import org.vexor.node.cli.options.HttpOptions;
import org.vexor.node.cli.options.StatusOptions;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Components;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.Row;
import org.vexor.serve.aggregate.Uplink;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.serve.dashboard.PageFeed;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.http.ServerResponse;

/// Monitors a node while it starts: serves the HTTP ports and the status socket, and reports to the
/// aggregator what the node is waiting for. After start-up, [NodePublisher] takes over the
/// addresses and the connection to the aggregator. Only [#status] and [#setWaitReason] are
/// thread-safe.
final class StartupMonitor implements ComponentSource, AutoCloseable {
  /// The text that is reported while no wait reason is set.
  private static final String STARTING = "starting";

  /// The handles that close what [#open] has opened, most recently opened first.
  private final ArrayDeque<StatusOptions.ServiceHandle> servers = new ArrayDeque<>();

  /// What the node is waiting for; empty if it is not waiting.
  private volatile Optional<String> waitReason = Optional.empty();

  private final StartupSteps steps = new StartupSteps(System::nanoTime);

  /// The connection to the aggregator, from [#open] until [#handOver].
  private Optional<Uplink> uplink = Optional.empty();

  /// Opens the status socket and the HTTP ports, and starts reporting to the aggregator.
  ///
  /// @throws ConfigException if an HTTP port cannot be bound
  void open(HttpOptions http, StatusOptions status, PrintWriter messages) throws ConfigException {
    var components = new Components();
    components.add(this);
    PageFeed feed = HttpOptions.createFeed("run", components).add("startup", 2, steps);
    servers.push(feed::close);
    var sources = new MonitoringSources(feed, _ -> {}, this::problem);
    servers.push(status.serve(components, Optional.empty(), messages));
    var _ = http.validate();
    uplink = http.startReporting(sources, messages);
    http.openPort(() -> site(sources)).ifPresent(port -> servers.push(port::close));
  }

  /// Returns the HTTP handlers for start-up. So that no script mistakes the node for a running one,
  /// two paths respond with status 503 and the wait reason: `/`, except to a browser, and
  /// `/metrics`, except during a wait, which may be long enough to need monitoring. So do the
  /// ports' health checks.
  private HttpSite site(MonitoringSources sources) throws IOException {
    return sources
        .site()
        .guard(
            call -> {
              Optional<String> reason = waitReason;
              boolean isServed =
                  switch (call.path()) {
                    case "/" -> call.header("Accept").orElse("").contains("text/html");
                    case "/metrics" -> reason.isPresent();
                    default -> !call.path().startsWith("/readyz/");
                  };
              return isServed
                  ? Optional.empty()
                  : Optional.of(
                      ServerResponse.of("text/plain; charset=utf-8", reason.orElse(STARTING) + "\n")
                          .withStatus(503));
            });
  }

  /// Releases the addresses, and switches the connection to the aggregator to the running node's
  /// sources. The connection stays open, so that the aggregator does not see the node go down.
  ///
  /// @return the connection, which the caller now owns; empty if the caller must open one
  Optional<Uplink> handOver(MonitoringSources sources) {
    // The aggregator may be behind the proxy that the node has waited for. A new connection then
    // succeeds at once, while this one would wait for its backoff.
    Optional<Uplink> connection = uplink.filter(open -> !open.isRetrying());
    if (connection.isPresent()) {
      uplink = Optional.empty();
    }
    connection.ifPresent(open -> open.setSources(sources));
    close();
    return connection;
  }

  /// Sets what the node is waiting for.
  ///
  /// @param reason empty when the wait has ended
  void setWaitReason(Optional<String> reason) {
    waitReason = reason;
    steps.update(reason);
  }

  private Optional<Problem> problem() {
    return Optional.of(Problem.of(waitReason.orElse(STARTING)));
  }

  @Override
  public List<ComponentStatus> status() {
    return Row.ifPresent("startup", problem());
  }

  @Override
  public void close() {
    uplink.ifPresent(Uplink::close);
    while (!servers.isEmpty()) {
      servers.pop().close();
    }
  }
}
