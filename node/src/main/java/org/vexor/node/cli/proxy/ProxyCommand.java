package org.vexor.node.cli.proxy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.vexor.gateway.ip.IpGateway;
import org.vexor.gateway.proxy.CredentialLoader;
import org.vexor.gateway.proxy.ProxyCertificate;
import org.vexor.gateway.proxy.ProxyConfig;
import org.vexor.gateway.proxy.ProxyService;
import org.vexor.gateway.proxy.ProxySetup;
import org.vexor.gateway.proxy.ProxyStatistics;
import org.vexor.gateway.proxy.StakedNodes;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.bind.proxy.BindService;
import org.vexor.masque.ip.proxy.IpService;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.tunnel.AccessLog;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.node.cli.files.PathConverter;
import org.vexor.node.cli.options.HttpOptions;
import org.vexor.node.cli.options.LogOptions;
import org.vexor.node.cli.options.OptionEffects;
import org.vexor.node.cli.options.StatusOptions;
import org.vexor.node.cli.options.Validated;
import org.vexor.node.cli.startup.AddressWait;
import org.vexor.node.cli.startup.Listeners;
import org.vexor.node.cli.startup.OpenFileLimit;
import org.vexor.node.cli.startup.OutputPaths;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.process.HangupSignal;
import org.vexor.node.process.StopSignal;
import org.vexor.node.settings.OptionTable;
import org.vexor.node.settings.Settings;
import org.vexor.node.settings.StartupKeys;
import org.vexor.packet.BackendReport;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;
import org.vexor.runtime.status.Components;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.serve.dashboard.TrafficJson;
import org.vexor.serve.metrics.ProxyMetrics;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `vexor proxy`: runs a MASQUE proxy, which tunnels UDP, TCP and IP traffic over HTTP.
@Command(
    name = "proxy",
    description = {
      "Run a MASQUE proxy for UDP, TCP and IP over HTTP/3, 2 and 1.1.",
      "Example: vexor proxy --listen 0.0.0.0:443 --self-signed pki --auth clients",
      "Private and other special-purpose destinations are denied unless --allow lists them. Prints its counters on exit."
    })
public final class ProxyCommand
    implements Callable<Integer>, Validated, OptionEffects.Conditional, AddressWait.Selective {

  /// The time allowed at shutdown for restoring the host's network settings, if IP tunnels are
  /// enabled. It is added to the drain timeout (`config.drain()`), during which open tunnels may
  /// finish.
  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(10);

  @Mixin private ProxyOptionsMixin proxyOptions = new ProxyOptionsMixin();

  @Mixin private StatusOptions statusOptions = new StatusOptions();

  @Mixin private HttpOptions httpOptions = new HttpOptions();

  @Spec private CommandSpec spec;

  ProxyCommand() {}

  @Override
  public void checkEffects(OptionEffects effects) throws ConfigException {
    // The proxy reads these settings from its file itself, so the parsed options may lack them.
    Settings.of(spec).proxy().warnings().forEach(effects::warn);
    effects.warnUnless(effects.isSet("--stakes"), "without --stakes", "--min-stake");
  }

  /// The proxy assigns an address of `--ip-pool` to its own interface, after the wait.
  @Override
  public boolean needsAddress(String option, InetAddress address) throws ConfigException {
    Endpoint local = Endpoint.of(address, 0);
    return Settings.of(spec).proxy().ip().pool().stream()
        .noneMatch(network -> network.contains(local.high(), local.low()));
  }

  @Override
  public Integer call() throws ConfigException {
    OptionEffects.report(spec);
    PrintWriter out = spec.commandLine().getOut();
    // Renegotiation lets a client waste the proxy's CPU, and HTTP/2 forbids it (RFC 9113 §9.2.1).
    System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    try {
      ProxyConfig config = proxyOptions.config();
      var _ = httpOptions.validate();
      requireDistinctPorts(config);
      Optional<AccessLogFile> accessLogFile = openAccessLog(config, out);
      AccessLog accessLogSink = accessLogFile.isPresent() ? accessLogFile.get() : AccessLog.NONE;
      Optional<StakedNodes> stakedNodes = proxyOptions.stakedNodes();
      Optional<BindService> bindService = proxyOptions.bindService();
      AddressWait.of(spec).await();
      Listeners.requireFreeTcp(spec, "--metrics");
      Listeners.requireFreeTcp("--listen", ProxySetup.listen(config).toSocketAddress());
      OpenFileLimit.check(
          spec,
          (long) config.limits().tunnels() + config.limits().connections(),
          "the tunnels and connections of [proxy.limits]");
      Optional<ProxyClient> upstream = proxyOptions.upstream();
      var dependencies =
          new ProxyService.Dependencies(
              proxyOptions::config,
              watchedFiles(config),
              accessLogSink,
              stakedNodes,
              bindService,
              upstream);
      try (var service = new ProxyService(config, dependencies, ProcessLog.of(messages()))) {
        serve(service, config, out);
        accessLogFile
            .filter(file -> file.dropped() > 0)
            .ifPresent(
                file ->
                    ProcessLog.of(messages())
                        .warn("access log: " + file.dropped() + " records dropped"));
      } finally {
        upstream.ifPresent(ProxyClient::close);
        accessLogFile.ifPresent(AccessLogFile::close);
      }
    } catch (PortException | IllegalStateException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
    return 0;
  }

  /// Returns the writer for status messages: standard error if `--json` or a log destination is
  /// set, otherwise standard output.
  private PrintWriter messages() {
    return proxyOptions.json() || LogOptions.hasDestination(spec)
        ? spec.commandLine().getErr()
        : spec.commandLine().getOut();
  }

  private static Optional<AccessLogFile> openAccessLog(ProxyConfig config, PrintWriter out)
      throws ConfigException {
    if (config.accessLog().isEmpty()) {
      return Optional.empty();
    }
    String file = config.accessLog().get();
    try {
      return Optional.of(
          file.equals("-")
              ? AccessLogFile.to(out)
              : AccessLogFile.append(PathConverter.convert("--access-log", file)));
    } catch (IOException e) {
      throw new ConfigException("access log " + file + " cannot be written: " + e.getMessage(), e);
    }
  }

  private static void printIpTunnelSetup(IpService ipService, ProxyConfig config, PrintWriter out) {
    out.println("  IP tunnels    address pool " + ipService.pool().networks());
    switch (config.ip().egress()) {
      case KERNEL -> {
        out.println("                to forward their traffic, run:");
        try {
          IpGateway.setupCommands(ipService).forEach(command -> out.println("  " + command));
        } catch (IOException e) {
          out.println("  cannot read the forwarding sysctls: " + e);
        }
      }
      case NAT -> out.println("                NAT to this host's address");
      case NONE -> out.println("                no egress; clients reach only each other");
    }
  }

  /// Runs the proxy until it is stopped or `--seconds` have elapsed, and prints the start-up lines
  /// and the summary.
  private void serve(ProxyService service, ProxyConfig config, PrintWriter out)
      throws ConfigException {
    MasqueProxy proxy = service.proxy();
    Components components = service.components();
    StopSignal stop =
        StopSignal.install(
            () -> {},
            proxy.ip().isPresent() ? config.drain().plus(CLEANUP_TIMEOUT) : config.drain());

    // Remember the settings at start-up, so that a reload can report the changes that need a
    // restart.
    var startupKeys = new StartupKeys(OptionTable.of(spec), proxyOptions.file());
    HangupSignal.on(service::requestReload);
    PrintWriter messages = messages();
    PrintWriter reportOut = proxyOptions.json() ? out : messages;
    try (var _ = statusOptions.serve(components, service::engineStatus, messages);
        var _ =
            httpOptions.serve(
                monitoringSources(service),
                messages,
                components,
                Map.of("proxy-packets", proxy.sockets().loops(), "proxy-tcp", proxy.tcpLoops()))) {
      service.checkFirewall();
      printStartup(proxy, config, service.certificate(), reportOut);
      long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(proxyOptions.seconds());
      service.run(
          () ->
              stop.isRequested() || (proxyOptions.seconds() != 0 && System.nanoTime() - endNs >= 0),
          startupKeys::restartNotice);
      printSummary(proxy, reportOut);
    } finally {
      // After SIGINT the JVM may halt as soon as stop.markFinished() is called, so restore the
      // host's network settings first.
      service.restoreHost();
      stop.markFinished();
    }
  }

  private static MonitoringSources monitoringSources(ProxyService service) {
    MasqueProxy proxy = service.proxy();
    // The dashboard polls the traffic data every second (2 ticks of 500 ms).
    return new MonitoringSources(
        HttpOptions.createFeed("proxy", service.components())
            .add("traffic", 2, () -> trafficJson(proxy))
            .add(
                "clients",
                4,
                () -> ClientsJson.of(proxy.counters().openTunnels(), System.nanoTime())),
        new ProxyMetrics("proxy", () -> ProxyStatistics.of(proxy)),
        service::problem);
  }

  /// Builds the JSON of the dashboard topic `traffic`.
  private static ObjectNode trafficJson(MasqueProxy proxy) {
    ProxyStatistics.Totals totals = ProxyStatistics.totals(proxy);
    return TrafficJson.of(ProxyStatistics.of(proxy).values())
        .put("in", totals.datagramsIn())
        .put("inBytes", totals.bytesIn())
        .put("out", totals.datagramsOut())
        .put("outBytes", totals.bytesOut())
        .put("clients", proxy.admission().quotas().clients())
        .put("tunnels", totals.tunnels());
  }

  /// Returns the files whose change causes a reload: the credentials file and the configuration
  /// file, each if it is set.
  private List<Path> watchedFiles(ProxyConfig config) {
    var watchedFiles = new ArrayList<Path>();
    config.auth().ifPresent(watchedFiles::add);
    proxyOptions.file().ifPresent(watchedFiles::add);
    return watchedFiles;
  }

  private static void print(PrintWriter writer, String line) {
    writer.println(line);
    writer.flush();
  }

  private void printStartup(
      MasqueProxy proxy, ProxyConfig config, ProxyCertificate certificate, PrintWriter out)
      throws ConfigException {
    Endpoint listen = Endpoint.of(proxy.localAddress());
    String template = "https://" + listen + UriTemplate.DEFAULT_UDP_PATH;
    String caFile =
        config.selfSigned().map(directory -> directory.resolve("ca.pem").toString()).orElse("");
    if (proxyOptions.json()) {
      ObjectNode node =
          JsonNodeFactory.instance
              .objectNode()
              .put("event", "start")
              .put("listen", listen.toString())
              .put("template", template)
              .put("ca", caFile)
              .put("certificate", certificate.toString())
              .put("pid", ProcessHandle.current().pid());
      print(out, node.toString());
      return;
    }
    out.println("proxy on " + listen + ", UDP and TCP");
    out.println("  template      " + template);
    BackendReport backendReport = proxy.sockets().all().getFirst().engine().report();
    out.println("  packets       " + backendReport.backend().label() + ", " + backendReport.mode());
    if (!caFile.isEmpty()) {
      out.println("  CA            " + caFile);
    }
    out.println("  certificate   " + certificate);
    certificate.problem().ifPresent(problem -> ProcessLog.of(out).warn(problem));
    out.println(
        "  clients       "
            + (proxy.settings().access().isOpen()
                ? "no authentication (loopback only)"
                : "authentication required"));
    out.println("  allowed       global addresses" + allowlistSuffix(proxy));
    proxy.ip().ifPresent(ip -> printIpTunnelSetup(ip.service(), config, out));
    out.flush();
  }

  private static String allowlistSuffix(MasqueProxy proxy) {
    var allow = proxy.settings().policy().allow();
    return allow.isEmpty() ? "" : " and " + allow;
  }

  private void printSummary(MasqueProxy proxy, PrintWriter out) {
    Map<String, Number> metrics = ProxyStatistics.of(proxy).values();
    if (proxyOptions.json()) {
      ObjectNode node = JsonNodeFactory.instance.objectNode().put("event", "summary");
      metrics.forEach((name, value) -> node.put(name, value.longValue()));
      print(out, node.toString());
    } else {
      metrics.forEach((name, value) -> out.println("  %-28s %s".formatted(name, value)));
      out.flush();
    }
  }

  /// Checks the options for `vexor config check`, without starting the proxy, and returns the
  /// parsed values.
  @Override
  public List<?> validate() throws ConfigException {
    ProxyConfig config = proxyOptions.config();
    Object stakes = spec.findOption("--stakes").getValue();
    var parsedValues = new ArrayList<Object>();
    // ProxySetup.settings() loads the credentials, including the stakes of --stakes. Skip the call
    // if --stakes is a URL, because validation must not query an RPC node.
    if (!String.valueOf(stakes).contains("://")) {
      parsedValues.add(
          ProxySetup.settings(config, new CredentialLoader(proxyOptions.stakedNodes())));
    }
    parsedValues.add(ProxySetup.validate(config));
    var _ = proxyOptions.bindService();
    new OutputPaths(spec).requireFile("--access-log", config.accessLog().orElse("-"));
    requireDistinctPorts(config);
    return parsedValues;
  }

  private void requireDistinctPorts(ProxyConfig config) throws ConfigException {
    // The --listen address is passed explicitly, because it may come from the configuration file.
    Listeners.requireDistinctTcp(
        spec, Map.of("--listen", ProxySetup.listen(config).toSocketAddress()), "--metrics");
  }
}
