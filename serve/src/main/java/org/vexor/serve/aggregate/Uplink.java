package org.vexor.serve.aggregate;

import com.fasterxml.jackson.databind.node.TextNode;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.base.net.Connector;
import org.vexor.base.net.HttpProxy;
import org.vexor.base.net.Target;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.NodeLog;
import org.vexor.serve.dashboard.MonitoringSources;

/// Reports a program's dashboard topics and metrics to an aggregator over one outbound WebSocket,
/// and reconnects when the connection is lost. It runs on its own thread and never blocks the
/// program.
///
/// While this node's page is open at the aggregator, all topics are sent as they change. Otherwise
/// only the [#SUMMARY_TOPICS] topics are sent, every five seconds. The metrics are sent every ten
/// seconds in both cases.
public final class Uplink implements ComponentSource, AutoCloseable {
  /// The component name under which `vexor status` lists this connection.
  public static final String COMPONENT = "aggregator";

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
  static final Set<String> SUMMARY_TOPICS = Set.of("about", "parts", "slots", "traffic");

  private static final System.Logger LOG = System.getLogger(Uplink.class.getName());
  private static final int TICK_MS = 500;
  private static final int SUMMARY_INTERVAL_TICKS = 10;
  private static final int METRICS_INTERVAL_TICKS = 20;
  private static final int MIN_BACKOFF_TICKS = 2;
  private static final int MAX_BACKOFF_TICKS = 60;
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(20);

  private final Destination destination;
  private final URI address;
  private final MonitoringSources sources;
  private final NodeLog log;
  private final Connector connector;
  private final HttpClient http;
  private final Outbox outbox = new Outbox();
  private final ScheduledExecutorService executor =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("vexor-report").factory());

  /// The number of [#TICK_MS] ticks since the connection was accepted or, while there is no
  /// connection, since it was lost. Only the reporting thread uses this field, `backoffTicks`,
  /// `connection`, `isSubscribed` and `lastLogMessage`.
  private long ticks;

  private int backoffTicks;
  private Optional<ReportConnection> connection = Optional.empty();
  private boolean isSubscribed;
  private String lastLogMessage = "";

  /// Why reports cannot be delivered; an empty string while the connection works.
  private volatile String failureReason = "not connected yet";

  private final AtomicLong connectionCount = new AtomicLong();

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
      return name + " to " + aggregator;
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
    this.address = destination.address();
    this.sources = sources;
    this.log = log;
    connector =
        destination.proxy().isPresent() ? Connector.of(_ -> destination.proxy()) : Connector.SYSTEM;
    http = connector.httpClient(address.getScheme().equals("wss"), CONNECT_TIMEOUT);
  }

  /// Starts reporting `sources` to `destination`.
  ///
  /// @param log receives a line whenever the connection is established, or fails for a new reason
  public static Uplink start(Destination destination, MonitoringSources sources, NodeLog log) {
    var uplink = new Uplink(destination, sources, log);
    sources.feed().recordHistory();
    sources.feed().addComponent(uplink);
    var _ = uplink.executor.scheduleWithFixedDelay(uplink::tick, 0, TICK_MS, TimeUnit.MILLISECONDS);
    return uplink;
  }

  private void tick() {
    try {
      if (connection.isEmpty()) {
        connectAfterBackoff();
      } else {
        poll(connection.get());
      }
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.WARNING, "cannot report", e);
    }
  }

  private void connectAfterBackoff() {
    if (ticks++ >= backoffTicks) {
      ticks = 0;
      connection =
          Optional.of(ReportConnection.open(connector, http, address, destination.token()));
    }
  }

  private void poll(ReportConnection current) {
    Optional<String> closeReason = current.closeReason();
    if (closeReason.isPresent()) {
      current.abort();
      failureReason = closeReason.get();
      connection = Optional.empty();
      setSubscribed(false);
      ticks = 0;
      backoffTicks = Math.clamp(2L * backoffTicks, MIN_BACKOFF_TICKS, MAX_BACKOFF_TICKS);
      logIfChanged(
          System.Logger.Level.WARNING,
          "cannot report to " + address.getAuthority() + ", retrying: " + closeReason.get());
    } else if (current.isAccepted()) {
      logIfChanged(
          System.Logger.Level.INFO,
          "reporting to " + address.getAuthority() + " as " + destination.name());
      if (!failureReason.isEmpty()) {
        failureReason = "";
        connectionCount.incrementAndGet();
      }
      backoffTicks = 0;
      report(current);
    }
  }

  private void report(ReportConnection current) {
    setSubscribed(current.isViewed());
    if (!isSubscribed && ticks % SUMMARY_INTERVAL_TICKS == 0) {
      sources.feed().publish(SUMMARY_TOPICS, outbox);
    }
    if (ticks % METRICS_INTERVAL_TICKS == 0) {
      outbox.send("event: metrics\ndata: " + TextNode.valueOf(sources.exposition()) + "\n\n");
    }
    // The feed queues the summary topics asynchronously, so they are sent one tick after they were
    // requested.
    if (current.isSendComplete() && (isSubscribed || ticks % SUMMARY_INTERVAL_TICKS == 1)) {
      current.send(outbox.drain());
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

  private void logIfChanged(System.Logger.Level level, String message) {
    if (!message.equals(lastLogMessage)) {
      lastLogMessage = message;
      log.log(level, message);
    }
  }

  @Override
  public List<ComponentStatus> status() {
    String reason = failureReason;
    String server = Target.of(address).authority();
    return List.of(
        new ComponentStatus(
            COMPONENT,
            reason.isEmpty() ? ComponentStatus.State.READY : ComponentStatus.State.DEGRADED,
            reason.isEmpty()
                ? "reporting to " + server + " as " + destination.name()
                : "cannot report to " + server + ": " + reason,
            "",
            reason.isEmpty() ? "" : "check --report-to, the aggregator, and any proxy in between",
            Map.of("connections", connectionCount.get())));
  }

  @Override
  public void close() {
    executor.shutdownNow();
    sources.feed().onDisconnect(outbox);
    http.shutdownNow();
  }
}
