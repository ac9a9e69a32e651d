package org.vexor.serve.aggregate;

import com.fasterxml.jackson.databind.node.TextNode;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.vexor.base.Metrics;
import org.vexor.base.net.Connector;
import org.vexor.base.net.HttpProxy;
import org.vexor.base.net.Target;
import org.vexor.base.text.Urls;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.NodeLog;
import org.vexor.runtime.status.Row;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.solana.http.ReconnectingWebSocket;
import org.vexor.solana.http.WebSocketServer;

/// Reports a program's dashboard topics and metrics to an aggregator over one outbound WebSocket,
/// and reconnects when the connection is lost. It runs on its own thread and never blocks the
/// program.
///
/// While this node's page is open at the aggregator, all topics are sent as they change. Otherwise
/// only the [#SUMMARY_TOPICS] topics are sent, every five seconds. The metrics are sent every ten
/// seconds in both cases.
public final class Uplink implements ComponentSource, AutoCloseable {
  /// The component name under which `vexor status` lists this connection.
  private static final String COMPONENT = "aggregator";

  /// The path of the aggregator's WebSocket for reports.
  static final String PATH = "/nodes";

  /// The topic that carries the node's Prometheus metrics.
  static final String METRICS_TOPIC = "metrics";

  /// The message with which the aggregator requests all topics.
  static final String SEND_ALL = "lively";

  /// The message with which the aggregator requests only the [#SUMMARY_TOPICS] topics.
  static final String SEND_SUMMARY = "calm";

  /// The prefix of the message with which the aggregator rejects a node; the reason follows.
  static final String REFUSED_PREFIX = "refused: ";

  /// The topics that the aggregator needs for its table of all nodes.
  static final Set<String> SUMMARY_TOPICS =
      Set.of("about", "parts", "ready", "slots", "traffic", "gaps");

  private static final System.Logger LOG = System.getLogger(Uplink.class.getName());
  private static final int TICK_MS = 500;
  private static final int SUMMARY_INTERVAL_TICKS = 10;
  private static final int METRICS_INTERVAL_TICKS = 20;
  private static final ReconnectingWebSocket.Options OPTIONS =
      new ReconnectingWebSocket.Options(
          /* connectTimeout= */ Duration.ofSeconds(20),
          /* pingInterval= */ Duration.ofSeconds(5),
          /* pongTimeout= */ Duration.ofSeconds(60),
          /* minBackoff= */ Duration.ofSeconds(1),
          /* maxBackoff= */ Duration.ofSeconds(30),
          /* maxMessageBytes= */ 4 << 10,
          /* maxQueuedChars= */ 16 << 20);

  private final Destination destination;
  private final String server;
  private final NodeLog log;
  private final ReconnectingWebSocket socket;
  private final ScheduledExecutorService executor =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("vexor-report").factory());

  /// What is reported. This field, `outbox`, `ticks` and `isSubscribed` are guarded by `this`.
  private MonitoringSources sources;

  private ReportQueue outbox = new ReportQueue();

  /// The number of [#TICK_MS] ticks since the connection was accepted or the sources were set.
  private long ticks;

  private boolean isSubscribed;

  /// Whether a dashboard client of the aggregator is viewing this node's page.
  private volatile boolean isViewed;

  /// The aggregator and this node's identity there.
  ///
  /// @param aggregator an `http` or `https` URL
  /// @param name the node's name at the aggregator
  /// @param token the bearer token, if one is required
  /// @param proxy an HTTP proxy to connect through
  public record Destination(
      URI aggregator, String name, Optional<String> token, Optional<HttpProxy> proxy) {
    /// Omits the token.
    @Override
    public String toString() {
      return name + " to " + Urls.redact(aggregator.toString());
    }

    private URI address() {
      String base = aggregator.toString().replaceFirst("^http", "ws").replaceFirst("/+$", "");
      // The random run ID lets the aggregator reject a second process with the same name. Otherwise
      // the two would keep replacing each other's connection.
      return URI.create(
          "%s%s?name=%s&run=%s"
              .formatted(
                  base, PATH, URLEncoder.encode(name, StandardCharsets.UTF_8), UUID.randomUUID()));
    }
  }

  private Uplink(Destination destination, MonitoringSources sources, NodeLog log) {
    this.destination = destination;
    URI address = destination.address();
    server = Target.of(address).authority();
    this.sources = sources;
    this.log = log;
    Connector connector =
        destination.proxy().isPresent() ? Connector.of(_ -> destination.proxy()) : Connector.SYSTEM;
    var servers =
        List.of(
            new WebSocketServer(
                address,
                server,
                destination.token().map(token -> "Bearer " + token),
                /* redactor= */ text -> text,
                () -> {}));
    socket = new ReconnectingWebSocket(connector, () -> servers, OPTIONS, new Listener());
  }

  /// Starts reporting `sources` to `destination`.
  ///
  /// @param log receives a line whenever the connection is established, or fails for a new reason
  public static Uplink start(Destination destination, MonitoringSources sources, NodeLog log) {
    var uplink = new Uplink(destination, sources, log);
    uplink.setSources(sources);
    var _ = uplink.executor.scheduleWithFixedDelay(uplink::tick, 0, TICK_MS, TimeUnit.MILLISECONDS);
    return uplink;
  }

  /// Reports `next` from now on, over the same connection. The feed of the previous sources may be
  /// closed once this returns.
  public synchronized void setSources(MonitoringSources next) {
    setSubscribed(false);
    // The previous feed may still add events to the previous outbox.
    outbox = new ReportQueue();
    ticks = 0;
    sources = next;
    next.startSampling();
    next.feed().addComponent(this);
  }

  /// Whether the connection is down after a failed attempt, so that the next one may be delayed.
  public boolean isRetrying() {
    return socket.failures() > 0 && socket.status().failure().isPresent();
  }

  private synchronized void tick() {
    try {
      int _ = socket.doWork(System.nanoTime());
      if (socket.status().failure().isEmpty()) {
        report();
      }
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.WARNING, "cannot report", e);
    }
  }

  private void report() {
    setSubscribed(isViewed);
    if (!isSubscribed && ticks % SUMMARY_INTERVAL_TICKS == 0) {
      sources.feed().publish(SUMMARY_TOPICS, outbox);
    }
    if (ticks % METRICS_INTERVAL_TICKS == 0) {
      outbox.send("event: metrics\ndata: " + TextNode.valueOf(sources.exposition()) + "\n\n");
    }
    // The feed queues the summary topics asynchronously, so they are sent one tick after they were
    // requested.
    if (socket.isQueueEmpty() && (isSubscribed || ticks % SUMMARY_INTERVAL_TICKS == 1)) {
      if (!outbox.drain().stream().allMatch(socket::send)) {
        socket.disconnect("the reports exceed the send queue's capacity");
      }
    }
    ticks++;
  }

  /// Subscribes the outbox to all topics of the dashboard feed, or unsubscribes it.
  private void setSubscribed(boolean subscribe) {
    if (subscribe && !isSubscribed) {
      sources.feed().subscribe(outbox);
    } else if (!subscribe && isSubscribed) {
      sources.feed().onDisconnect(outbox);
    }
    isSubscribed = subscribe;
  }

  private static String withFix(String reason) {
    if (reason.equals(ReconnectingWebSocket.AUTHENTICATION_FAILED)) {
      return reason + "; check --report-token";
    }
    return reason.endsWith(Connector.PROXY_AUTHENTICATION_FAILED)
        ? reason + "; check the password in --report-proxy, HTTPS_PROXY or HTTP_PROXY"
        : reason;
  }

  @Override
  public List<ComponentStatus> status() {
    Optional<Problem> problem =
        socket
            .status()
            .failure()
            .map(
                reason ->
                    new Problem(
                        "cannot report to " + server + ": " + withFix(reason),
                        "check --report-to, the aggregator, and any proxy in between"));
    var metrics = new Metrics();
    metrics.counter(
        "connections", "Connections that the aggregator accepted", socket.connections());
    return Row.named(COMPONENT)
        .reason("reporting to " + server + " as " + destination.name())
        .measured("", metrics)
        .problem(problem)
        .toList();
  }

  @Override
  public void close() {
    executor.shutdownNow();
    synchronized (this) {
      setSubscribed(false);
    }
    socket.close();
  }

  private final class Listener implements ReconnectingWebSocket.Listener {
    @Override
    public void onMessage(String text) {
      if (text.startsWith(REFUSED_PREFIX)) {
        socket.disconnect(text.substring(REFUSED_PREFIX.length()));
      } else {
        isViewed = text.equals(SEND_ALL);
      }
    }

    @Override
    public void onClose(String reason, boolean isFailingOver) {
      ticks = 0;
      isViewed = false;
      setSubscribed(false);
    }

    @Override
    public void onStatusChange(ReconnectingWebSocket.Status status) {
      status
          .failure()
          .map(Uplink::withFix)
          .ifPresentOrElse(
              reason -> log.warn("cannot report to " + server + ", retrying: " + reason),
              () -> log.info("reporting to " + server + " as " + destination.name()));
    }
  }
}
