package org.vexor.node.cli.common;

import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.vexor.node.log.LineOutput;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.process.HealthMonitor;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.Components;
import org.vexor.runtime.supervisor.Supervisor;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.serve.dashboard.PageFeed;
import org.vexor.serve.http.HttpPort;
import picocli.CommandLine.Option;

/// The `--metrics` option, which opens an HTTP port for the dashboard, metrics and health checks.
public class MetricsOption implements Validated {
  @Option(
      names = "--metrics",
      paramLabel = "[ADDR:]PORT",
      description =
          "Serve the dashboard, /metrics, /livez and /readyz without authentication (default ADDR: 127.0.0.1)")
  private @Nullable String metrics;

  /// Returns the configured listen addresses, keyed by option name.
  public Map<String, String> given() {
    return metrics == null ? Map.of() : Map.of("--metrics", metrics);
  }

  @Override
  public List<?> validate() throws UserException {
    for (Map.Entry<String, String> given : given().entrySet()) {
      var _ = address(given.getKey(), given.getValue());
    }
    return List.of();
  }

  /// Monitors a program under a new supervisor, whose failure ends the process.
  public final StatusOptions.ServiceHandle serve(MonitoringSources program, PrintWriter messages)
      throws UserException {
    return serve(program, messages, new Components(), Map.of());
  }

  /// Monitors a program with event loops under a new supervisor. The program is not ready while one
  /// of the loops is stalled.
  ///
  /// @param components receives the status row of the threads
  public final StatusOptions.ServiceHandle serve(
      MonitoringSources program,
      PrintWriter messages,
      Components components,
      Map<String, EventLoopGroup> loops)
      throws UserException {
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
    StatusOptions.ServiceHandle served =
        serve(
            new MonitoringSources(
                program.feed(),
                program.metrics(),
                () -> supervisor.obstacle().or(program.notReadyReason())),
            messages,
            supervisor);
    supervisor.start();
    return () -> {
      supervisor.close();
      served.close();
    };
  }

  /// Monitors a program, and opens the configured HTTP ports.
  ///
  /// @param program the program to monitor; closing the returned handle also closes its dashboard
  ///   feed
  /// @param supervisor must be closed before the returned handle
  public StatusOptions.ServiceHandle serve(
      MonitoringSources program, PrintWriter messages, Supervisor supervisor) throws UserException {
    var _ = validate();
    List<HttpPort> ports = new ArrayList<>();
    StatusOptions.ServiceHandle served =
        () -> {
          ports.forEach(HttpPort::close);
          program.feed().close();
        };
    for (Map.Entry<String, String> given : given().entrySet()) {
      try {
        ports.add(HttpPort.start(program.site(), address(given.getValue())));
      } catch (IOException e) {
        served.close();
        throw new UserException(given.getKey() + " " + given.getValue() + ": " + e.getMessage(), e);
      }
      supervisor.watch("vexor-http", ports.getLast().executor());
      Endpoint endpoint = Endpoint.of(ports.getLast().address());
      messages.println("  dashboard     http://%s/".formatted(endpoint));
      messages.println("  metrics       http://%s/metrics".formatted(endpoint));
      messages.flush();
    }
    HealthMonitor.attach(program, supervisor, ProcessLog.of(messages));
    return served;
  }

  /// Creates the dashboard feed, and adds the status of the process's log and event outputs to
  /// `components`.
  ///
  /// @param program the name of the command
  public static PageFeed feed(String program, Components components) throws UserException {
    components.add(LineOutput::statusOfAll);
    try {
      return new PageFeed(program, BuildVersion.version(), components);
    } catch (IOException e) {
      throw new UserException(String.valueOf(e.getMessage()), e);
    }
  }

  /// Parses `[ADDR:]PORT`; the default address is 127.0.0.1.
  public static InetSocketAddress address(String text) {
    return Endpoint.parse(text.contains(":") ? text : "127.0.0.1:" + text).toSocketAddress();
  }

  public static InetSocketAddress address(String option, String text) throws UserException {
    try {
      return address(text);
    } catch (IllegalArgumentException e) {
      throw new UserException(option + " " + text + ": " + e.getMessage(), e);
    }
  }
}
