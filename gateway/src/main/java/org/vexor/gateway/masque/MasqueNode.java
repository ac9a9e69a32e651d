package org.vexor.gateway.masque;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.vexor.base.Metrics;
import org.vexor.base.net.Connector;
import org.vexor.base.net.Target;
import org.vexor.gateway.masque.ProxyVerdict.Kind;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.ClientStatus.Phase;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.link.PathMtu;
import org.vexor.masque.tunnel.BoundEngine;
import org.vexor.masque.tunnel.TunnelEngine;
import org.vexor.masque.tunnel.TunnelOptions;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.quic.path.RoutePolicy;
import org.vexor.quic.tls.Ed25519Key;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.route.ProxyPath;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.Row;
import org.vexor.solana.crypto.Keypair;

/// A node's MASQUE client with a continuous health check; creates the engines that tunnel its
/// ports. Thread-safe, but [#close] must not be called on the client's event loops.
public final class MasqueNode implements AutoCloseable, ComponentSource, ProxyPath {
  private static final long POLL_INTERVAL_NS = 20_000_000;
  private static final double NS_PER_MS = 1e6;

  /// In effect unlimited: an outage of the proxy is retried until it ends.
  private static final Duration BIND_TIMEOUT = Duration.ofDays(365);

  private final MasqueConfig config;
  private final String proxy;
  private final ProxyClient client;
  private final ProxyHealthCheck healthCheck;
  private final DropHealth drops;
  private final List<BoundEngine> boundEngines = new CopyOnWriteArrayList<>();
  private volatile Optional<MasqueClient> tvuClient = Optional.empty();

  private MasqueNode(
      MasqueConfig config,
      ClientOptions options,
      Optional<UdpTarget> echo,
      BiConsumer<ProxyVerdict, String> healthListener) {
    this.config = config;
    this.proxy = options.template().authority();
    client = ProxyClient.start(options, config.hasBoundPorts() ? PathMtu.BOUND_SOLANA_BYTES : 0);
    healthCheck =
        new ProxyHealthCheck(
            client.client(),
            echo,
            client.connectionLoops(),
            System::nanoTime,
            verdict -> healthListener.accept(verdict, logLine(verdict)));
    drops = healthCheck.health().drops();
  }

  /// Starts a client that presents the node's identity if the proxy requests a certificate.
  ///
  /// @param healthListener receives each change of health with a log line, on an event loop
  /// @throws ConfigException if the configuration is invalid
  /// @throws org.vexor.packet.PortException if no packet engine can be opened
  public static MasqueNode start(
      MasqueConfig config,
      Optional<Keypair> identity,
      BiConsumer<ProxyVerdict, String> healthListener)
      throws ConfigException {
    var reload = new CredentialReload(config.access());
    var node =
        new MasqueNode(
            config, clientOptions(config, identity), config.echoTarget(), healthListener);
    reload.start(node.client.client());
    return node;
  }

  /// Returns the options with which a node connects to its proxy.
  ///
  /// @throws ConfigException if the configuration is invalid
  public static ClientOptions clientOptions(MasqueConfig config, Optional<Keypair> identity)
      throws ConfigException {
    ClientOptions options = config.access().options();
    if (config.isRequired()) {
      options = withoutHttp3BehindHttpProxy(options);
    }
    if (identity.isPresent() && options.tls().identity().isEmpty()) {
      Ed25519Key key = Ed25519Key.of(identity.get().publicKey().bytes());
      options =
          options.withTls(
              options.tls().withIdentity(TlsIdentity.solana(identity.get().privateKey(), key)));
    }
    return options;
  }

  /// Disables HTTP/3 behind an HTTP proxy, which cannot relay QUIC: it would leave the host
  /// directly.
  private static ClientOptions withoutHttp3BehindHttpProxy(ClientOptions options)
      throws ConfigException {
    var target =
        new Target(options.template().host(), options.template().port(), Target.Kind.MASQUE);
    HttpVersion[] overTcp =
        options.versions().stream()
            .filter(version -> version != HttpVersion.HTTP_3)
            .toArray(HttpVersion[]::new);
    try {
      return overTcp.length > 0 && Connector.SYSTEM.route(target).isPresent()
          ? options.withVersions(overTcp)
          : options;
    } catch (IOException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  private String logLine(ProxyVerdict verdict) {
    String consequence =
        verdict.isUsable()
            ? ""
            : config.isRequired()
                ? "; traffic is blocked"
                : config.hasBoundPorts()
                    ? "; this node is unreachable until the proxy recovers"
                    : "; continuing without the proxy";
    return "MASQUE proxy " + proxy + " " + verdict + echoSuffix(verdict) + consequence;
  }

  private String echoSuffix(ProxyVerdict verdict) {
    boolean isResponding = verdict.kind() == Kind.READY || verdict.kind() == Kind.DEGRADED;
    return isResponding && config.echo().isPresent() && healthCheck.roundTripNs().isPresent()
        ? ", echo of %s in %.1f ms"
            .formatted(config.echo().get(), healthCheck.roundTripNs().getAsLong() / NS_PER_MS)
        : "";
  }

  /// Waits for the first result of the health check.
  ///
  /// @return the result, of kind [Kind#TRYING] after a timeout
  public ProxyVerdict awaitVerdict(Duration timeout) {
    long endNs = System.nanoTime() + timeout.toNanos();
    while (healthCheck.verdict().kind() == Kind.TRYING && System.nanoTime() < endNs) {
      LockSupport.parkNanos(POLL_INTERVAL_NS);
    }
    return healthCheck.verdict();
  }

  /// The latest result of the health check.
  public ProxyVerdict verdict() {
    return healthCheck.verdict();
  }

  /// The proxy's `HOST:PORT`.
  public String authority() {
    return proxy;
  }

  @Override
  public String name() {
    return "tunnel by " + proxy;
  }

  @Override
  public boolean isUsable() {
    return healthCheck.verdict().isUsable();
  }

  @Override
  public RoutePolicy policy() {
    return config.policy().routes();
  }

  InetAddress resolve(Target target) throws UnknownHostException {
    return ProxyLookup.resolve(client.client(), target);
  }

  /// Opens a loopback HTTP proxy into the tunnel; the caller closes it.
  LoopbackProxy openLoopbackProxy() {
    return new LoopbackProxy(client);
  }

  @Override
  public PacketEngine engine(EngineOptions options) {
    return new TunnelEngine(client.client(), options, TunnelOptions.DEFAULT);
  }

  /// The TVU gets a connection of its own. On a lossy path, BBR limits a connection to the rate of
  /// its first traffic, such as gossip, and can take 15 s to raise that limit for the shreds.
  @Override
  public Optional<PacketEngine> publicPorts(String role, EngineOptions options) {
    if (!config.hasBoundPorts()) {
      return Optional.empty();
    }
    if (!role.equals("tvu")) {
      return Optional.of(boundEngine(client.client(), options));
    }
    MasqueClient secondary = client.client().secondary();
    tvuClient = Optional.of(secondary);
    return Optional.of(boundEngine(secondary, options));
  }

  private PacketEngine boundEngine(MasqueClient connection, EngineOptions options) {
    var engine = new BoundEngine(connection, options, BIND_TIMEOUT);
    boundEngines.add(engine);
    return engine;
  }

  @Override
  public List<ComponentStatus> status() {
    ProxyVerdict now = healthCheck.verdict();
    Row row =
        Row.named("MASQUE")
            .reason(now.toString())
            .measured(
                healthCheck.roundTripNs().isPresent()
                    ? "echo in %.1f ms".formatted(healthCheck.roundTripNs().getAsLong() / NS_PER_MS)
                    : "",
                metrics())
            .state(
                now.kind() == Kind.READY
                    ? ComponentStatus.State.READY
                    : ComponentStatus.State.DEGRADED,
                action(now.kind()));
    if (now.isUsable()) {
      return row.problem("; ", allocationProblem().or(this::tvuProblem).or(drops::problem))
          .toList();
    }
    Problem.Kind kind =
        config.isRequired() || config.hasBoundPorts()
            ? Problem.Kind.PROXY_OUTAGE
            : Problem.Kind.FALLBACK_OUTAGE;
    return row.problem(
            Optional.of(new Problem(kind, "MASQUE proxy " + proxy + " " + now, action(now.kind()))))
        .offIf(true)
        .toList();
  }

  /// Reports a port without a public address. A fault of the TVU's connection is the better cause.
  private Optional<Problem> allocationProblem() {
    String action = "check the proxy's --bound-udp, --bound-udp-ports and limits";
    return boundEngines.stream()
        .flatMap(engine -> engine.allocationFailure().stream())
        .findFirst()
        .map(reason -> tvuProblem().orElse(new Problem(reason, action)))
        .map(found -> new Problem(Problem.Kind.PROXY_OUTAGE, found.reason(), found.action()));
  }

  /// Reports a fault of the TVU's connection that the health check does not show.
  private Optional<Problem> tvuProblem() {
    return tvuClient
        .map(MasqueClient::status)
        .filter(tvu -> tvu.phase() == Phase.DEGRADED || tvu.phase() == Phase.UNREACHABLE)
        .filter(tvu -> tvu.phase() != client.client().status().phase())
        .map(tvu -> new Problem("TVU connection " + tvu, action(Kind.DEGRADED)));
  }

  private String action(Kind kind) {
    return switch (kind) {
      case READY, TRYING -> "";
      case REFUSED -> healthCheck.health().action(RefusalCause.CREDENTIALS);
      case DEGRADED, SILENT, UNREACHABLE -> healthCheck.health().doctorAction();
    };
  }

  private Metrics metrics() {
    List<Optional<HttpVersion>> versions =
        Stream.concat(Stream.of(client.client()), tvuClient.stream())
            .map(each -> each.status().version())
            .toList();
    var metrics = new Metrics();
    metrics.gauge(
        "http_version",
        "Lowest HTTP version of the connections to the proxy: 3, 2, 1, or 0 if one is missing",
        versions.stream()
            .mapToInt(version -> version.map(used -> 3 - used.ordinal()).orElse(0))
            .min()
            .orElseThrow());
    metrics.counter(
        "echoes", "Responses to health checks through the proxy", healthCheck.responses());
    healthCheck
        .roundTripNs()
        .ifPresent(
            ns ->
                metrics.gauge(
                    "echo_us",
                    "Round-trip time of the last health check",
                    TimeUnit.NANOSECONDS.toMicros(ns)));
    metrics.gauge(
        "connections",
        "1 while all connections to the proxy are established",
        versions.stream().allMatch(Optional::isPresent) ? 1 : 0);
    drops.addMetric(metrics);
    return metrics;
  }

  @Override
  public void close() {
    healthCheck.close();
    client.close();
  }
}
