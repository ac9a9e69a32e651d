package org.vexor.node.cli.aggregate;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.options.MetricsOption;
import org.vexor.node.cli.options.OptionEffects;
import org.vexor.node.cli.options.ReportOptions;
import org.vexor.node.cli.options.Validated;
import org.vexor.node.cli.startup.AddressWait;
import org.vexor.node.cli.startup.ListenAddress;
import org.vexor.node.cli.startup.OpenFileLimit;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.process.HangupSignal;
import org.vexor.node.process.HealthMonitor;
import org.vexor.node.process.StopSignal;
import org.vexor.node.settings.Secret;
import org.vexor.quic.tls.TcpTlsContext;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.quic.tls.TlsOptions;
import org.vexor.runtime.status.CertificateExpiry;
import org.vexor.runtime.status.Components;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.NodeLog;
import org.vexor.runtime.supervisor.NodeFailure;
import org.vexor.runtime.supervisor.Supervisor;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.serve.aggregate.Aggregator;
import org.vexor.serve.aggregate.NodeRegistry;
import org.vexor.serve.aggregate.TokenAuthenticator;
import org.vexor.serve.http.HttpLimits;
import org.vexor.serve.http.HttpPort;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `vexor aggregate`: runs an HTTP server to which many nodes report their status and metrics, and
/// which serves them as one dashboard and one Prometheus target.
@Command(
    name = "aggregate",
    description = {
      "Serve one dashboard and one Prometheus target for many nodes.",
      "Example: vexor aggregate --listen 0.0.0.0:9100 --cert cert.pem --key key.pem --token report.token --read-token read.token --state nodes.txt",
      "Each node connects to this server with 'vexor run --report-to URL', which also works from behind NAT. Runs until Ctrl-C or SIGTERM."
    })
public final class AggregateCommand implements Callable<Integer>, Validated {
  private static final int MIN_TOKEN_LENGTH = 16;

  @Option(
      names = "--listen",
      paramLabel = "[ADDR:]PORT",
      required = true,
      description =
          "TCP address that receives the nodes' reports and serves the dashboard and"
              + " metrics; requires --token unless it is loopback (default ADDR: 127.0.0.1)")
  private String listenAddress = "";

  @Secret
  @Option(
      names = "--token",
      paramLabel = "FILE",
      description =
          "File with the bearer token that nodes must send with their reports; without"
              + " --read-token it also grants access to the dashboard and metrics")
  private @Nullable Path reportTokenFile;

  @Secret
  @Option(
      names = "--read-token",
      paramLabel = "FILE",
      description =
          "File with a separate token for the dashboard and metrics: Prometheus sends it as"
              + " a bearer token, browsers as the password")
  private @Nullable Path readTokenFile;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "PEM certificate chain; enables TLS, and is reloaded on SIGHUP")
  private @Nullable Path certificateFile;

  @Option(names = "--key", paramLabel = "FILE", description = "PEM private key of --cert")
  private @Nullable Path keyFile;

  @Option(
      names = "--state",
      paramLabel = "FILE",
      description =
          "File that stores the names of the nodes, so that a node that is down is still"
              + " listed after the aggregator restarts")
  private @Nullable Path stateFile;

  @Spec private CommandSpec spec;

  @Override
  public List<?> validate() throws ConfigException {
    // Creating the registry validates the `--state` file. Its log and its clock are dummies.
    var registry = new NodeRegistry(Optional.ofNullable(stateFile), (_, _) -> {}, () -> 0);
    return List.of(registry, authenticator(), loadTlsIdentity());
  }

  @Override
  public Integer call() throws ConfigException {
    OptionEffects.report(spec);
    NodeLog log = ProcessLog.of(spec.commandLine().getErr());
    Optional<TokenAuthenticator> authenticator = authenticator();
    Optional<TlsIdentity> identity = loadTlsIdentity().map(initial -> reloading(initial, log));
    Optional<TcpTlsContext> tls =
        identity.map(each -> TcpTlsContext.server(TlsOptions.of("http/1.1").withIdentity(each)));
    if (tls.isEmpty() && !listensOnLoopback()) {
      log.warn("tokens and metrics are sent unencrypted; set --cert and --key");
    }
    var registry = new NodeRegistry(Optional.ofNullable(stateFile), log, System::nanoTime);
    AddressWait.of(spec).await();
    OpenFileLimit.check(spec, NodeRegistry.MAX_NODES, "the maximum number of nodes");
    var components = new Components();
    components.add(registry);
    identity.ifPresent(
        each ->
            components.add(
                new CertificateExpiry(each::certificates, "renew --cert, and send SIGHUP")));
    var termination = new CompletableFuture<Optional<NodeFailure>>();
    // SIGINT and SIGTERM complete `termination`. Shutdown may take 2 s longer than by default.
    StopSignal stopSignal =
        StopSignal.install(() -> termination.complete(Optional.empty()), Duration.ofSeconds(2));
    try (var feed = MetricsOption.createFeed("aggregate", components)) {
      var aggregator = new Aggregator(authenticator, registry, feed);
      try (var httpPort =
              HttpPort.start(
                  aggregator.site(),
                  tls,
                  HttpLimits.STANDALONE,
                  ListenAddress.socketAddress(listenAddress));
          var supervisor = new Supervisor(System::nanoTime, log)) {
        components.add(supervisor);
        supervisor.watch("vexor-http", httpPort.executor());
        supervisor.everySecond(registry::tick);
        supervisor.addDiskWorker(
            Worker.parking(
                Worker.agent(
                    "state",
                    () -> {
                      registry.save();
                      return 0;
                    }),
                () -> LockSupport.parkNanos(Worker.MAX_IDLE_NS)));
        HealthMonitor.attach(aggregator.ownSources(), supervisor, log);
        var _ =
            supervisor.failure().thenAccept(failure -> termination.complete(Optional.of(failure)));
        supervisor.start();
        printUrls(httpPort.address(), identity);
        awaitStop(termination);
      }
    } catch (IOException e) {
      throw new ConfigException("--listen " + listenAddress + ": " + e.getMessage(), e);
    } finally {
      stopSignal.markFinished();
    }
    return 0;
  }

  /// Waits for a signal or an interrupt, and throws the failure of a thread.
  private static void awaitStop(CompletableFuture<Optional<NodeFailure>> termination) {
    try {
      Optional<NodeFailure> failure = termination.get();
      if (failure.isPresent()) {
        throw failure.get();
      }
    } catch (InterruptedException _) {
      // An interrupt is a stop request, as in StopSignal.
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  private void printUrls(InetSocketAddress bound, Optional<TlsIdentity> identity)
      throws ConfigException {
    String host =
        AdvertisedHost.of(
            bound.getAddress(), ReportOptions.hostName(), identity.map(TlsIdentity::names));
    String url = (identity.isPresent() ? "https://" : "http://") + host + ":" + bound.getPort();
    PrintWriter out = spec.commandLine().getOut();
    out.println("  dashboard     " + url + "/");
    out.println("  metrics       " + url + "/metrics");
    out.println("  nodes report  --report-to " + url);
    out.flush();
  }

  private boolean listensOnLoopback() throws ConfigException {
    return ListenAddress.socketAddress("--listen", listenAddress).getAddress().isLoopbackAddress();
  }

  /// Returns the authenticator for the configured tokens, or empty if no token is configured.
  ///
  /// @throws ConfigException if a token file is invalid, if `--read-token` is set without
  ///   `--token`, or if the listen address is not loopback and a token is missing or too short
  private Optional<TokenAuthenticator> authenticator() throws ConfigException {
    Optional<String> reportSecret = ReportOptions.readToken("--token", reportTokenFile);
    String readSecret =
        ReportOptions.readToken("--read-token", readTokenFile).or(() -> reportSecret).orElse("");
    if (reportSecret.isEmpty() && readTokenFile != null) {
      throw new ConfigException("--read-token requires --token FILE for the nodes");
    }
    if (!listensOnLoopback()
        && Math.min(reportSecret.orElse("").length(), readSecret.length()) < MIN_TOKEN_LENGTH) {
      throw new ConfigException(
          "--listen %s requires authentication: set --token FILE. Tokens need at least %d characters; create one with 'openssl rand -hex 32'"
              .formatted(listenAddress, MIN_TOKEN_LENGTH));
    }
    return reportSecret.map(secret -> new TokenAuthenticator(secret, readSecret));
  }

  private Optional<TlsIdentity> loadTlsIdentity() throws ConfigException {
    if (certificateFile == null && keyFile == null) {
      return Optional.empty();
    }
    if (certificateFile == null || keyFile == null) {
      throw new ConfigException("--cert and --key must be given together");
    }
    try {
      return Optional.of(TlsIdentity.fromPem(certificateFile, keyFile));
    } catch (IllegalArgumentException | UncheckedIOException e) {
      throw new ConfigException("--cert, --key: " + e.getMessage(), e);
    }
  }

  /// Returns an identity whose certificate is reloaded on SIGHUP.
  private TlsIdentity reloading(TlsIdentity initialIdentity, NodeLog log) {
    var currentIdentity = new AtomicReference<>(initialIdentity);
    HangupSignal.on(
        () -> {
          try {
            loadTlsIdentity().ifPresent(currentIdentity::set);
            log.info("certificate reloaded");
          } catch (ConfigException e) {
            log.warn("keeping the old certificate: " + e.getMessage());
          }
        });
    return TlsIdentity.delegatingTo(() -> Objects.requireNonNull(currentIdentity.get()));
  }
}
