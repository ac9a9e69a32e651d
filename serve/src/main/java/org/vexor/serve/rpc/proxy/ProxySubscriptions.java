package org.vexor.serve.rpc.proxy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.sending.SendingService;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.serve.rpc.Commitment;
import org.vexor.serve.rpc.Subscribers;
import org.vexor.serve.rpc.SubscriptionSource;
import org.vexor.serve.rpc.TransactionStatus;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.SignatureStatus;

/// The [SubscriptionSource] of the JSON-RPC proxy. It connects the subscribers to a running node's
/// blocks, transaction statuses and upstream WebSocket. Thread-safe.
final class ProxySubscriptions implements SubscriptionSource, AutoCloseable {
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(10);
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
    rpc = new ClusterRpc(node.rpcClient().orElseThrow().forProxy(POLL_TIMEOUT));
    socket = new UpstreamSocket(node.rpcClient().orElseThrow(), node.log().named("rpc"));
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
        Worker.parking(
            Worker.agent("rpc-websocket", () -> socket.doWork(node.environment().nanoTime())),
            park));
  }

  /// Polls the statuses of the subscribed signatures, once per slot.
  private int poll() {
    long nowNs = node.environment().nanoTime();
    if (nowNs - nextPollNs >= 0) {
      nextPollNs = nowNs + sending.clock().slotNs(nowNs);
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
  public List<Optional<TransactionStatus>> currentStatuses(
      List<Signature> signatures, boolean searchHistory) throws IOException {
    return rpc.signatureStatuses(signatures, searchHistory).each().stream()
        .map(status -> status.map(ProxySubscriptions::toTransactionStatus))
        .toList();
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

  ComponentStatus status() {
    return socket.status();
  }

  @Override
  public void close() {
    socket.close();
  }
}
