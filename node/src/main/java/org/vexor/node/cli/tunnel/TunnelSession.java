package org.vexor.node.cli.tunnel;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.vexor.gateway.ip.BypassResolver;
import org.vexor.gateway.ip.KillSwitch;
import org.vexor.gateway.ip.KillSwitchRules;
import org.vexor.gateway.masque.CredentialReload;
import org.vexor.gateway.tunnel.TunnelEvents;
import org.vexor.gateway.tunnel.TunnelMode;
import org.vexor.gateway.tunnel.TunnelRunner;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.link.MarkedSockets;
import org.vexor.node.cli.options.LogOptions;
import org.vexor.node.cli.options.MetricsOption;
import org.vexor.node.cli.options.OptionEffects;
import org.vexor.node.cli.options.ProxyAccessOptions;
import org.vexor.node.cli.options.StatusOptions;
import org.vexor.node.cli.startup.AddressWait;
import org.vexor.node.cli.startup.Listeners;
import org.vexor.node.cli.startup.OpenFileLimit;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.process.StopSignal;
import org.vexor.packet.PortException;
import org.vexor.runtime.status.Components;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.serve.dashboard.TrafficJson;
import org.vexor.serve.metrics.ProxyMetrics;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The options, output and signal handling that the `vexor tunnel` commands share. Each command
/// supplies a [TunnelMode], which feeds one kind of local traffic (UDP ports, SOCKS, transparent
/// proxy or IP) into the MASQUE proxy client.
final class TunnelSession {
  /// The time added to the default shutdown timeout for restoring the host's network settings.
  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(10);

  private static final TunnelEvents.Event CLEANUP_NOTICE =
      new TunnelEvents.Event(
          Level.INFO,
          "cleanup",
          Map.of("command", KillSwitch.CLEANUP_COMMAND),
          "if a full tunnel crashes, direct traffic stays blocked until the next full tunnel starts, or until you run: sudo "
              + KillSwitch.CLEANUP_COMMAND);

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Mixin private ProxyAccessOptions accessOptions = new ProxyAccessOptions();

  @Mixin private StatusOptions statusOptions = new StatusOptions();

  @Mixin private MetricsOption metricsOption = new MetricsOption();

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "0",
      description = "Exit after this many seconds (default: run until stopped)")
  private int durationSeconds;

  @Option(names = "--json", description = "Print events as JSON lines")
  private boolean json;

  private volatile boolean hasLostThread;

  /// Runs a tunnel until it is stopped or `--seconds` have elapsed, and returns the exit code 0.
  ///
  /// @throws ConfigException if the configuration is invalid, or a port cannot be bound
  int run(TunnelMode.Factory modeFactory) throws ConfigException {
    return run(modeFactory, ProxyClient::start, Optional.empty());
  }

  /// Like [#run(TunnelMode.Factory)], for a mode that captures the host's traffic. Connections to
  /// the proxy carry a firewall mark (`SO_MARK`), so that they bypass the tunnel.
  ///
  /// @param nameServers those of the tunnel; see [BypassResolver]
  /// @param rules those of the kill switch; empty if the options select a split tunnel
  int runWithMarkedSockets(
      List<InetAddress> nameServers,
      Optional<KillSwitchRules> rules,
      BiFunction<BypassResolver, Optional<KillSwitch>, TunnelMode.Factory> modeFactory)
      throws ConfigException {
    try (var sockets = new MarkedSockets(BypassResolver.MARK)) {
      var resolver = new BypassResolver(sockets, nameServers);
      Optional<KillSwitch> killSwitch = rules.map(each -> new KillSwitch(resolver, each));
      if (killSwitch.isEmpty() && KillSwitch.isAbandoned()) {
        ProcessLog.of(command.commandLine().getErr()).warn(KillSwitch.ABANDONED);
      }
      return run(
          modeFactory.apply(resolver, killSwitch),
          options -> {
            resolver.prefetch(options.template().host());
            return ProxyClient.start(options, sockets, resolver);
          },
          killSwitch);
    } catch (IllegalStateException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  /// Warns if the open file limit is too low for `--tunnels` local connections. Each may need a
  /// second socket, for HTTP/1.1 or for UDP.
  void checkOpenFileLimit(int connections) {
    OpenFileLimit.check(command, 2L * connections, "--tunnels " + connections);
  }

  private int run(
      TunnelMode.Factory modeFactory,
      Function<ClientOptions, ProxyClient> clientFactory,
      Optional<KillSwitch> killSwitch)
      throws ConfigException {
    OptionEffects.report(command);
    AddressWait.of(command).await();
    Listeners.requireFreeTcp(command, "--metrics");
    // The JVM must not exit before the tunnel has closed, which restores the host's network
    // settings.
    StopSignal stop = StopSignal.install(() -> {}, CLEANUP_TIMEOUT);
    var reload = new CredentialReload(accessOptions.access());
    if (killSwitch.isPresent()) {
      print(CLEANUP_NOTICE);
      noteUncaughtExceptions();
    }
    try (var _ = killSwitch.orElse(null);
        ProxyClient proxyClient = clientFactory.apply(accessOptions.access().options());
        var tunnel =
            new TunnelRunner(
                proxyClient,
                new TunnelEvents(accessOptions.access().toString(), this::print),
                modeFactory)) {
      killSwitch.ifPresent(tunnel::explainOutagesWith);
      reload.start(proxyClient.client());
      serve(proxyClient, tunnel, stop, killSwitch);
    } catch (PortException | IllegalStateException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    } finally {
      stop.markFinished();
    }
    return 0;
  }

  /// An uncaught exception in another thread requests a stop as a signal does, but is a crash.
  private void noteUncaughtExceptions() {
    Thread.UncaughtExceptionHandler exit = Thread.getDefaultUncaughtExceptionHandler();
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> {
          hasLostThread = true;
          exit.uncaughtException(thread, failure);
        });
  }

  private void serve(
      ProxyClient proxyClient,
      TunnelRunner tunnel,
      StopSignal stop,
      Optional<KillSwitch> killSwitch)
      throws ConfigException {
    PrintWriter messages = command.commandLine().getErr();
    Components components = tunnel.components();
    try (var _ = statusOptions.serve(components, proxyClient::engine, messages);
        var _ =
            metricsOption.serve(
                monitoringSources(tunnel),
                messages,
                components,
                Map.of("masque-packets", proxyClient.transport().loops()))) {
      long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(durationSeconds);
      killSwitch.ifPresent(KillSwitch::started);
      tunnel.run(
          () -> {
            killSwitch.ifPresent(KillSwitch::throwIfRefused);
            return stop.isRequested() || (durationSeconds != 0 && System.nanoTime() - endNs >= 0);
          });
      if (!hasLostThread) {
        killSwitch.ifPresent(KillSwitch::stopped);
      }
      printSummary(tunnel.metrics().values());
    }
  }

  private static MonitoringSources monitoringSources(TunnelRunner tunnel) {
    // The dashboard's traffic data is polled every second (2 ticks of 500 ms).
    return new MonitoringSources(
        MetricsOption.createFeed("tunnel", tunnel.components())
            .add("traffic", 2, () -> TrafficJson.of(tunnel.metrics().values())),
        new ProxyMetrics("tunnel", tunnel::metrics),
        tunnel::problem);
  }

  /// Reports an event as text and, with `--json`, as a JSON line. The text of an oversized-datagram
  /// warning never goes to standard output.
  private synchronized void print(TunnelEvents.Event event) {
    if (json) {
      ObjectNode node = JsonNodeFactory.instance.objectNode().put("event", event.name());
      event.fields().forEach(node::put);
      printLine(node);
    }
    if (!json && event.name().equals(TunnelEvents.TOO_LARGE)) {
      log(event.level(), event.text());
    } else {
      printText(event.level(), event.text());
    }
  }

  /// Writes a line to the log if a log destination is set. Otherwise prints it to standard output,
  /// unless that is reserved for JSON.
  private void printText(Level level, String line) {
    if (LogOptions.hasDestination(command)) {
      log(level, line);
    } else if (!json) {
      printLine(line);
    }
  }

  private void log(Level level, String line) {
    ProcessLog.of(command.commandLine().getErr()).named("tunnel").log(level, line);
  }

  private void printLine(Object line) {
    PrintWriter out = command.commandLine().getOut();
    out.println(line);
    out.flush();
  }

  private synchronized void printSummary(Map<String, Number> metrics) {
    if (json) {
      ObjectNode node = JsonNodeFactory.instance.objectNode().put("event", "summary");
      metrics.forEach((name, value) -> node.put(name, value.longValue()));
      printLine(node);
    } else {
      metrics.forEach((name, value) -> printText(Level.INFO, "  %-28s %s".formatted(name, value)));
    }
  }
}
