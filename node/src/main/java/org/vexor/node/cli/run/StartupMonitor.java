package org.vexor.node.cli.run;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.vexor.node.cli.common.HttpOptions;
import org.vexor.node.cli.common.StatusOptions;
import org.vexor.node.cli.common.UserException;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Components;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.serve.dashboard.PageFeed;
import org.vexor.serve.http.HttpPort;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.http.ServerResponse;

/// Serves the HTTP ports, and the status socket that `vexor status` queries, while a node starts,
/// and reports what the node is waiting for. After start-up, [NodePublisher] serves the same
/// addresses. Only [#status] and [#setWaitReason] are thread-safe.
final class StartupMonitor implements ComponentSource, AutoCloseable {
  /// The text that is reported while no wait reason is set.
  private static final String STARTING = "starting";

  /// The handles that close what [#open] has opened, most recently opened first.
  private final ArrayDeque<StatusOptions.ServiceHandle> servers = new ArrayDeque<>();

  /// What the node is waiting for; empty if it is not waiting.
  private volatile Optional<String> waitReason = Optional.empty();

  /// Opens the status socket and the HTTP ports.
  ///
  /// @throws UserException if an HTTP port cannot be bound
  void open(HttpOptions http, StatusOptions status, PrintWriter messages) throws UserException {
    var components = new Components();
    components.add(this);
    servers.push(status.serve(components, Optional.empty(), messages));
    var _ = http.validate();
    // Each entry maps the name of an option, such as `--metrics`, to the address given with it.
    for (Map.Entry<String, String> listenOption : http.listenAddresses().entrySet()) {
      PageFeed feed = HttpOptions.createFeed("run", new Components());
      feed.addComponent(this);
      servers.push(feed::close);
      try {
        servers.push(
            HttpPort.start(site(feed), HttpOptions.address(listenOption.getValue()))::close);
      } catch (IOException e) {
        throw new UserException(
            listenOption.getKey() + " " + listenOption.getValue() + ": " + e.getMessage(), e);
      }
    }
  }

  /// Returns the HTTP handlers for start-up. The liveness check `/livez` is always served.
  /// `/metrics` is served only while a wait reason is set, so that a long wait can be monitored.
  /// Every other request gets status 503, with the wait reason or [#STARTING] as its body, so that
  /// no client mistakes the node for a running one.
  private HttpSite site(PageFeed feed) throws IOException {
    return new MonitoringSources(feed, () -> "", () -> Optional.of(waitReason.orElse(STARTING)))
        .site()
        .guard(
            call -> {
              Optional<String> reason = waitReason;
              boolean isServed =
                  call.path().equals("/livez")
                      || (call.path().equals("/metrics") && reason.isPresent());
              return isServed
                  ? Optional.empty()
                  : Optional.of(
                      ServerResponse.of("text/plain; charset=utf-8", reason.orElse(STARTING) + "\n")
                          .withStatus(503));
            });
  }

  /// Sets what the node is waiting for.
  ///
  /// @param reason empty when the wait has ended
  void setWaitReason(Optional<String> reason) {
    waitReason = reason;
  }

  @Override
  public List<ComponentStatus> status() {
    return List.of(
        new ComponentStatus(
            "startup", ComponentStatus.State.DEGRADED, waitReason.orElse(STARTING), "", ""));
  }

  @Override
  public void close() {
    while (!servers.isEmpty()) {
      servers.pop().close();
    }
  }
}
