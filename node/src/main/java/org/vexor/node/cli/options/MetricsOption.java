package org.vexor.node.cli.options;

import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.startup.ListenAddress;
import org.vexor.node.cli.startup.OpenFileLimit;
import org.vexor.node.log.LineOutput;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.process.HealthMonitor;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.Components;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.Row;
import org.vexor.runtime.supervisor.Supervisor;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.serve.dashboard.PageFeed;
import org.vexor.serve.http.HttpPort;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.version.BuildInfo;
import picocli.CommandLine.Option;

/// The `--metrics` option, which opens an HTTP port for the dashboard, metrics and health checks.
public class MetricsOption implements Validated {
  @Option(
      names = "--metrics",
      paramLabel = "[ADDR:]PORT",
      description =
          "Serve the dashboard, /metrics, /livez and /readyz without authentication (default ADDR: 127.0.0.1)")
  private @Nullable String metricsListenAddress;

  @Override
  public List<?> validate() throws ConfigException {
    if (metricsListenAddress != null) {
      var _ = ListenAddress.socketAddress("--metrics", metricsListenAddress);
    }
    return List.of();
  }

  /// Creates the HTTP routes, if a port is configured.
  public interface SiteFactory {
    HttpSite create() throws IOException;
  }

  /// Serves `site` on the configured HTTP port, if there is one. The caller closes the result.
  public final Optional<HttpPort> openPort(SiteFactory site) throws ConfigException {
    if (metricsListenAddress == null) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          HttpPort.start(
              site.create(), ListenAddress.socketAddress("--metrics", metricsListenAddress)));
    } catch (IOException e) {
      throw new ConfigException("--metrics " + metricsListenAddress + ": " + e.getMessage(), e);
    }
  }

  /// Starts monitoring a command that has no event loops to supervise. See
  /// [#serve(MonitoringSources, PrintWriter, Components, Map)].
  public final StatusOptions.ServiceHandle serve(MonitoringSources sources, PrintWriter messages)
      throws ConfigException {
    return serve(sources, messages, new Components(), Map.of());
  }

  /// Starts monitoring a command under a new [Supervisor], and opens the configured HTTP port. The
  /// command is reported as not ready while `Supervisor.notReadyReason()` reports that one of its
  /// event loops is stalled or has failed. If a loop terminates, the failure is passed to the
  /// uncaught exception handler, which in `vexor` ends the process.
  ///
  /// @param components the status registry, to which the supervisor is added
  /// @param loops the event loop groups to supervise, by name
  public final StatusOptions.ServiceHandle serve(
      MonitoringSources sources,
      PrintWriter messages,
      Components components,
      Map<String, EventLoopGroup> loops)
      throws ConfigException {
    var supervisor = new Supervisor(System::nanoTime, ProcessLog.of(messages));
    loops.forEach((name, group) -> group.forEach(loop -> supervisor.watch(name, loop)));
    components.add(supervisor);
    var _ =
        supervisor
            .failure()
            .thenAccept(
                failure ->
                    Thread.currentThread()
                        .getThreadGroup()
                        .uncaughtException(Thread.currentThread(), failure));
    StatusOptions.ServiceHandle handle =
        serve(
            new MonitoringSources(
                sources.feed(),
                sources.metrics(),
                () ->
                    supervisor
                        .problem()
                        .or(
                            () ->
                                sources
                                    .problem()
                                    .get()
                                    .map(found -> Row.locate(found, sources.feed().components())))),
            messages,
            supervisor);
    supervisor.start();
    return () -> {
      supervisor.close();
      handle.close();
    };
  }

  /// Opens the configured HTTP port, and schedules a [HealthMonitor] on an existing supervisor. The
  /// monitor logs unhealthy components and notifies systemd's watchdog.
  ///
  /// @param sources the data to serve; closing the returned handle also closes its dashboard feed
  /// @param messages receives the URLs of the dashboard and the metrics, and health warnings
  /// @param supervisor watches the HTTP threads; close it before closing the returned handle, or it
  ///   reports those threads as terminated
  public StatusOptions.ServiceHandle serve(
      MonitoringSources sources, PrintWriter messages, Supervisor supervisor)
      throws ConfigException {
    var _ = validate();
    Optional<HttpPort> port;
    try {
      port = openPort(sources::site);
    } catch (ConfigException e) {
      sources.feed().close();
      throw e;
    }
    if (port.isPresent()) {
      supervisor.watch("vexor-http", port.get().executor());
      Endpoint endpoint = Endpoint.of(port.get().address());
      messages.println("  dashboard     http://%s/".formatted(endpoint));
      messages.println("  metrics       http://%s/metrics".formatted(endpoint));
      messages.flush();
    }
    HealthMonitor.attach(sources, supervisor, ProcessLog.of(messages));
    return () -> {
      port.ifPresent(HttpPort::close);
      sources.feed().close();
    };
  }

  /// Creates the dashboard feed, which streams the status of `components` to browsers. Also adds
  /// the status of the process's log, event outputs and open files to `components`.
  public static PageFeed createFeed(String commandName, Components components) {
    components.add(LineOutput::statusOfAll);
    components.add(OpenFileLimit::status);
    return new PageFeed(commandName, BuildInfo.CURRENT.version(), components);
  }
}
