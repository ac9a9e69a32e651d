package org.vexor.node.cli.options;

import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.supervisor.Supervisor;
import org.vexor.serve.aggregate.Uplink;
import org.vexor.serve.dashboard.MonitoringSources;
import picocli.CommandLine.Mixin;

/// Extends [MetricsOption] with the options for reporting to an aggregator.
public final class HttpOptions extends MetricsOption {
  @Mixin private ReportOptions reportOptions = new ReportOptions();

  /// Opens the configured HTTP port, and starts reporting to the aggregator if `--report-to` is
  /// set. Closing the returned handle stops both.
  @Override
  public StatusOptions.ServiceHandle serve(
      MonitoringSources sources, PrintWriter messages, Supervisor supervisor)
      throws ConfigException {
    StatusOptions.ServiceHandle server = serveLocally(sources, messages, supervisor);
    Optional<Uplink> uplink = startReporting(sources, messages);
    return () -> {
      uplink.ifPresent(Uplink::close);
      server.close();
    };
  }

  /// Opens the configured HTTP port, without reporting to the aggregator.
  public StatusOptions.ServiceHandle serveLocally(
      MonitoringSources sources, PrintWriter messages, Supervisor supervisor)
      throws ConfigException {
    return super.serve(sources, messages, supervisor);
  }

  /// Starts reporting to the aggregator if `--report-to` is set. The caller closes the result.
  public Optional<Uplink> startReporting(MonitoringSources sources, PrintWriter messages)
      throws ConfigException {
    return reportOptions.start(sources, messages);
  }

  @Override
  public List<?> validate() throws ConfigException {
    var _ = super.validate();
    return List.of(reportOptions.aggregator());
  }
}
