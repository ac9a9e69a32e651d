package org.vexor.serve.rpc.proxy;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.vexor.base.MemoryBudget;
import org.vexor.base.Metrics;
import org.vexor.base.net.Connector;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.NodeLog;
import org.vexor.runtime.status.Row;
import org.vexor.serve.rpc.Subscribers;
import org.vexor.serve.rpc.SubscriptionSource;
import org.vexor.solana.http.HttpClient;
import org.vexor.solana.http.ReconnectingWebSocket;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.WebSockets;

/// The proxy's WebSocket to the upstream RPC nodes, with its log lines and its status row.
/// Thread-safe. Call [#attach] before [#doWork] and [#status].
final class UpstreamSocket implements SubscriptionSource.Upstream, AutoCloseable {
  /// With the full budget a message can hold any account, which has up to 10 MiB of data and grows
  /// by a third in base64. The backoff is short, because subscriptions are refused while it lasts.
  private static final ReconnectingWebSocket.Options OPTIONS =
      new ReconnectingWebSocket.Options(
          /* connectTimeout= */ Duration.ofSeconds(5),
          /* pingInterval= */ Duration.ofSeconds(1),
          /* pongTimeout= */ Duration.ofSeconds(10),
          /* minBackoff= */ Duration.ofMillis(250),
          /* maxBackoff= */ Duration.ofSeconds(5),
          /* maxMessageBytes= */ (int) MemoryBudget.RPC_UPSTREAM_MESSAGE.bytes(),
          /* maxQueuedChars= */ (int) MemoryBudget.RPC_UPSTREAM_MESSAGE.bytes() / 4);

  private static final String FIX =
      "check that the RPC node serves WebSocket; if it has its own URL, set --ws";

  private final ReconnectingWebSocket socket;
  private final NodeLog log;
  private final LongSupplier clockNs;

  /// It fails only once clients subscribe, so an RPC node without a WebSocket does not affect the
  /// clients that need none.
  private final JobHealth health;

  private volatile String failure = "";
  private volatile Optional<Subscribers> subscribers = Optional.empty();

  UpstreamSocket(RpcClient client, NodeLog log, LongSupplier clockNs) {
    this.log = log;
    this.clockNs = clockNs;
    health = new JobHealth("no notification forwarded", clockNs);
    socket =
        new ReconnectingWebSocket(
            HttpClient.withThread("vexor-pubsub", Connector.SYSTEM, OPTIONS.connectTimeout()),
            () -> WebSockets.servers(client),
            OPTIONS,
            new Listener());
  }

  void attach(Subscribers newSubscribers) {
    subscribers = Optional.of(newSubscribers);
  }

  /// @param clusterSlot see [Subscribers#checkUpstream]
  int doWork(long nowNs, long clusterSlot) {
    subscribers.orElseThrow().checkUpstream(nowNs, clusterSlot);
    return socket.doWork(nowNs);
  }

  @Override
  public void onProbe() {
    health.requireProbe();
  }

  @Override
  public void onResult(Optional<String> error) {
    failure = error.orElse("");
    error.ifPresentOrElse(
        _ -> health.requireProbe(), () -> health.probeSucceededAt(clockNs.getAsLong()));
  }

  /// Why the clients get no notifications; empty if they do.
  Optional<Problem> problem() {
    health.idle();
    return health.problem(() -> new Problem(Problem.Kind.RPC_FAILURE, failure, fix()));
  }

  /// A URL that has worked is not at fault.
  private String fix() {
    return socket.connections() == 0 ? FIX : Problem.CHECKLIST;
  }

  @Override
  public boolean send(String text) {
    return socket.send(text);
  }

  @Override
  public void disconnect(String reason) {
    socket.disconnect(reason);
  }

  @Override
  public boolean isResponsive() {
    return socket.hasReceivedWithin(OPTIONS.pingInterval().multipliedBy(2));
  }

  @Override
  public String redact(String text) {
    return socket.redact(text);
  }

  ComponentStatus status() {
    ReconnectingWebSocket.Status connection = socket.status();
    Subscribers.Status clients = subscribers.orElseThrow().status();
    var metrics = new Metrics();
    metrics.gauge("active", "Subscriptions of the RPC proxy's clients", clients.subscriptions());
    metrics.gauge(
        "upstream_active",
        "Subscriptions at the RPC node, after merging",
        clients.upstreamSubscriptions());
    metrics.gauge(
        "upstream_connected",
        "1 while the RPC node's WebSocket responds",
        connection.failure().isEmpty() ? 1 : 0);
    metrics.counter(
        "upstream_connections", "WebSocket connections to an RPC node", socket.connections());
    metrics.counter(
        "upstream_failures", "WebSocket connections and attempts that failed", socket.failures());
    metrics.counter(
        "interrupted_clients",
        "Clients disconnected because they may have missed notifications",
        clients.interruptedClients());
    Optional<Problem> problem =
        connection
            .failure()
            .map(_ -> new Problem(Problem.Kind.RPC_FAILURE, describe(connection), fix()))
            .or(this::problem);
    Optional<Problem> pollProblem =
        clients
            .pollFailure()
            .map(
                reason ->
                    new Problem(
                        Problem.Kind.RPC_FAILURE,
                        "cannot poll signature statuses: " + reason,
                        "check that the RPC node (--rpc) responds"));

    return Row.named("RPC subscriptions")
        .reason(describe(connection))
        .measured(
            "%d subscriptions, %d upstream"
                .formatted(clients.subscriptions(), clients.upstreamSubscriptions()),
            metrics)
        .problem(problem)
        .reason(problem.flatMap(_ -> pollProblem).map(each -> "; " + each.reason()).orElse(""))
        .problem("; ", pollProblem)
        .build();
  }

  private static String describe(ReconnectingWebSocket.Status status) {
    String server = status.server().isEmpty() ? "the RPC node" : status.server();
    return status
        .failure()
        .map(reason -> "cannot forward subscriptions to " + server + ": " + reason)
        .orElse("forwarding subscriptions to " + server);
  }

  @Override
  public void close() {
    socket.close();
  }

  private final class Listener implements ReconnectingWebSocket.Listener {
    @Override
    public void onOpen() {
      subscribers.orElseThrow().onUpstreamOpen();
    }

    @Override
    public void onMessage(String text) {
      subscribers.orElseThrow().onUpstreamMessage(text);
    }

    @Override
    public boolean onOversizedMessage(String excerpt) {
      return subscribers.orElseThrow().onOversizedUpstreamMessage(excerpt);
    }

    @Override
    public void onClose(String reason, boolean isFailingOver) {
      subscribers.orElseThrow().onUpstreamClose(reason, isFailingOver);
    }

    @Override
    public void onStatusChange(ReconnectingWebSocket.Status status) {
      if (status.failure().isPresent()) {
        log.warn(describe(status) + "; retrying");
      } else {
        log.info(describe(status));
      }
    }
  }
}
