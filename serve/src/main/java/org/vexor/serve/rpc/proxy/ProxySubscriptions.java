package org.vexor.serve.rpc.proxy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.SendingService;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.serve.rpc.Commitment;
import org.vexor.serve.rpc.Subscribers;
import org.vexor.serve.rpc.SubscriptionSource;
import org.vexor.serve.rpc.TransactionStatus;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.tpu.leader.SlotEstimate;

/// The [SubscriptionSource] of the JSON-RPC proxy. It connects the subscribers to a running node's
/// blocks, transaction statuses and upstream WebSocket. Thread-safe.
final class ProxySubscriptions implements SubscriptionSource, AutoCloseable {
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(10);

  /// Doubled while the WebSocket works. It fits the clients' share of a public endpoint's limit.
  private static final long POLL_INTERVAL_NS = 500_000_000;

  /// A node that lags further says nothing about a signature that it does not find.
  private static final long MAX_LAG_SLOTS = 32;

  private static final long IDLE_PARK_NS = 20_000_000;

  private final NodeContext node;
  private final SendingService sending;
  private final UpstreamSocket socket;

  /// Polls are made for clients, so a rate limit on them must not pause other calls.
  private final ClusterRpc rpc;

  private volatile Optional<Subscribers> subscribers = Optional.empty();
  private long nextPollNs;

  ProxySubscriptions(NodeContext node, SendingService sending) {
    this.node = node;
    this.sending = sending;
    rpc = new ClusterRpc(node.rpcClient().orElseThrow().forProxyPolls(POLL_TIMEOUT));
    socket =
        new UpstreamSocket(
            node.rpcClient().orElseThrow(), node.log().named("rpc"), node.environment()::nanoTime);
    nextPollNs = node.environment().nanoTime();
  }

  void onBlock(long slot, List<Signature> signatures) {
    subscribers.ifPresent(attached -> attached.onReceived(slot, signatures));
  }

  /// Creates the workers. They are separate, so that a slow poll cannot delay a reconnection.
  List<Worker> workers() {
    Runnable park = () -> LockSupport.parkNanos(IDLE_PARK_NS);
    return List.of(
        Worker.parking(Worker.agent("rpc-subscriptions", this::poll), park)
            .with(Worker.Policy.BLOCKING),
        Worker.parking(Worker.agent("rpc-websocket", this::driveSocket), park));
  }

  private int driveSocket() {
    long nowNs = node.environment().nanoTime();
    return socket.doWork(
        nowNs,
        sending
            .clock()
            .estimate(nowNs)
            .filter(estimate -> estimate.basis() != SlotEstimate.Basis.COASTING)
            .map(SlotEstimate::earliest)
            .orElse(-1L));
  }

  /// Polls the statuses of the subscribed signatures.
  private int poll() {
    long nowNs = node.environment().nanoTime();
    if (nowNs - nextPollNs >= 0) {
      nextPollNs = nowNs + (socket.isResponsive() ? 2 : 1) * POLL_INTERVAL_NS;
      subscribers.ifPresent(Subscribers::pollSignatures);
    }
    return 0;
  }

  @Override
  public Optional<Upstream> upstream() {
    return Optional.of(socket);
  }

  @Override
  public Optional<TransactionStatus> cachedStatus(Signature signature) {
    return sending
        .transactions()
        .cachedStatus(signature)
        .map(ProxySubscriptions::toTransactionStatus);
  }

  @Override
  public int maxSignatures() {
    return rpc.maxSignatures();
  }

  @Override
  public List<Optional<TransactionStatus>> currentStatuses(List<Signature> signatures)
      throws IOException {
    ClusterRpc.Statuses response = rpc.signatureStatuses(signatures, false);
    return requireCurrent(response, sending.clock().estimate(node.environment().nanoTime()));
  }

  /// Returns the statuses of a response.
  ///
  /// @throws IOException if it comes from an RPC node that is far behind `clusterSlot`
  static List<Optional<TransactionStatus>> requireCurrent(
      ClusterRpc.Statuses response, Optional<SlotEstimate> clusterSlot) throws IOException {
    long lagSlots =
        clusterSlot
            .filter(estimate -> estimate.basis() != SlotEstimate.Basis.COASTING)
            .map(estimate -> estimate.slot() - response.slot())
            .orElse(0L);
    List<Optional<TransactionStatus>> statuses =
        response.values().stream()
            .map(status -> status.map(ProxySubscriptions::toTransactionStatus))
            .toList();
    if (lagSlots > MAX_LAG_SLOTS) {
      throw new StaleResponseException(lagSlots, statuses);
    }
    return statuses;
  }

  private static TransactionStatus toTransactionStatus(SignatureStatus status) {
    return new TransactionStatus(
        status.slot(),
        Commitment.of(status.commitment()).orElse(Commitment.PROCESSED),
        status.confirmations(),
        status.error());
  }

  @Override
  public void attach(Subscribers newSubscribers) {
    socket.attach(newSubscribers);
    subscribers = Optional.of(newSubscribers);
  }

  Subscribers subscribers() {
    return subscribers.orElseThrow();
  }

  Optional<Problem> problem() {
    return socket.problem();
  }

  ComponentStatus status() {
    return socket.status();
  }

  @Override
  public void close() {
    socket.close();
  }
}
