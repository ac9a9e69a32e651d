package org.vexor.node.cli.common;

import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.vexor.runtime.supervisor.Supervisor;
import org.vexor.serve.aggregate.Uplink;
import org.vexor.serve.dashboard.MonitoringSources;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Extends [MetricsOption] with the options for reporting to an aggregator, and with `--http`, a
/// former name of `--metrics`. If both `--http` and `--metrics` are set, each opens its own port.
public final class HttpOptions extends MetricsOption {
  @Option(
      names = "--http",
      hidden = true,
      paramLabel = "[ADDR:]PORT",
      description =
          "Serve the dashboard, /metrics, /livez and /readyz without authentication; same as --metrics (default ADDR: 127.0.0.1)")
  private @Nullable String httpListenAddress;

  @Mixin private ReportOptions reportOptions = new ReportOptions();

  /// Opens the configured HTTP ports, and starts reporting to the aggregator if `--report-to` is
  /// set. Closing the returned handle stops both.
  @Override
  public StatusOptions.ServiceHandle serve(
      MonitoringSources sources, PrintWriter messages, Supervisor supervisor) throws UserException {
    StatusOptions.ServiceHandle server = serveLocally(sources, messages, supervisor);
    Optional<Uplink> uplink = startReporting(sources, messages);
    return () -> {
      uplink.ifPresent(Uplink::close);
      server.close();
    };
  }

  /// Opens the configured HTTP ports, without reporting to the aggregator.
  public StatusOptions.ServiceHandle serveLocally(
      MonitoringSources sources, PrintWriter messages, Supervisor supervisor) throws UserException {
    return super.serve(sources, messages, supervisor);
  }

  /// Starts reporting to the aggregator if `--report-to` is set. The caller closes the result.
  public Optional<Uplink> startReporting(MonitoringSources sources, PrintWriter messages)
      throws UserException {
    return reportOptions.start(sources, messages);
  }

  @Override
  public Map<String, String> listenAddresses() {
    var addresses = new TreeMap<>(super.listenAddresses());
    if (httpListenAddress != null) {
      addresses.put("--http", httpListenAddress);
    }
    return addresses;
  }

  @Override
  public List<?> validate() throws UserException {
    var _ = super.validate();
    return List.of(reportOptions.aggregator());
  }
}
