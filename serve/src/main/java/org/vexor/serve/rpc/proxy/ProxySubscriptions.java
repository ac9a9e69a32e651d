package org.vexor.serve.rpc.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.sending.SendingService;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.serve.rpc.Commitment;
import org.vexor.serve.rpc.SlotNotification;
import org.vexor.serve.rpc.Subscribers;
import org.vexor.serve.rpc.SubscriptionSource;
import org.vexor.serve.rpc.TransactionStatus;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.SignatureStatus;

/// The [SubscriptionSource] of the JSON-RPC proxy, backed by a running node and its upstream RPC
/// node. Thread-safe.
final class ProxySubscriptions implements SubscriptionSource, AutoCloseable {
  /// If the node completes no new block for this many slot durations, the current slot is fetched
  /// from the upstream node instead.
  private static final long BLOCK_TIMEOUT_SLOTS = 6;

  private static final System.Logger LOG = System.getLogger(ProxySubscriptions.class.getName());
  private static final long IDLE_PARK_NS = 50_000_000;
  private static final long ROOT_POLL_INTERVAL_NS = 1_000_000_000L;

  private final NodeContext node;
  private final SendingService sending;
  private final ClusterRpc rpc;
  private final UpstreamFeed upstreamFeed;
  private volatile Optional<Subscribers> subscribers = Optional.empty();
  private volatile ReceivedBlock newestBlock = new ReceivedBlock(-1, 0);
  private volatile long upstreamRoot;
  private long nextPollNs;
  private long nextRootPollNs;
  private long upstreamSlot = -1;

  private record ReceivedBlock(long slot, long receivedNs) {}

  ProxySubscriptions(NodeContext node, SendingService sending) {
    this.node = node;
    this.sending = sending;
    rpc = new ClusterRpc(node.rpcClient().orElseThrow().withoutWaiting());
    upstreamFeed = new UpstreamFeed(rpc.client().address());
    nextPollNs = nowNs();
    nextRootPollNs = nextPollNs;
  }

  private long nowNs() {
    return node.environment().nanoTime();
  }

  void onBlock(long slot, long parentSlot, List<Signature> signatures) {
    // A leader can send a block long before its slot. Such a block must not set the current slot.
    boolean isPremature = slot > node.receiver().newestSlot();
    if (!isPremature && (slot > newestBlock.slot() || !hasRecentBlock())) {
      newestBlock = new ReceivedBlock(slot, nowNs());
    }
    subscribers.ifPresent(
        attached -> {
          if (!isPremature) {
            attached.onSlot(new SlotNotification(slot, parentSlot, rootFor(slot)));
          }
          attached.onReceived(slot, signatures);
        });
  }

  /// Whether the node has completed a block within the last [#BLOCK_TIMEOUT_SLOTS] slot durations.
  private boolean hasRecentBlock() {
    ReceivedBlock newest = newestBlock;
    long nowNs = nowNs();
    return newest.slot() >= 0
        && nowNs - newest.receivedNs() < BLOCK_TIMEOUT_SLOTS * sending.clock().slotNs(nowNs);
  }

  /// The highest known finalized slot, capped at `slot`.
  private long rootFor(long slot) {
    return Math.min(slot, Math.max(upstreamRoot, sending.finalizedSlot().orElse(0)));
  }

  /// Creates the worker that polls the upstream node once per slot, for the signature and slot
  /// subscriptions.
  Worker worker() {
    return Worker.parking(
            Worker.agent("rpc-subscriptions", this::poll),
            () -> LockSupport.parkNanos(IDLE_PARK_NS))
        .with(Worker.Policy.BLOCKING);
  }

  private int poll() {
    long nowNs = nowNs();
    Optional<Subscribers> attached = subscribers;
    if (nowNs - nextPollNs < 0 || attached.isEmpty()) {
      return 0;
    }
    nextPollNs = nowNs + sending.clock().slotNs(nowNs);
    try {
      attached.get().pollSignatures();
      if (attached.get().hasSlotSubscriptions()) {
        pollSlots(attached.get(), nowNs);
      }
    } catch (IOException e) {
      // The poll is repeated in the next slot. Log at debug level only, because getHealth and the
      // node's status already report an upstream outage.
      LOG.log(System.Logger.Level.DEBUG, "cannot poll for subscriptions: {0}", e.getMessage());
    }
    return 0;
  }

  /// Notifies the slot subscriptions of the upstream node's slot while the local node receives no
  /// blocks, and refreshes the upstream root at most once per second.
  private void pollSlots(Subscribers attached, long nowNs) throws RpcException {
    if (!hasRecentBlock()) {
      long previousSlot = Math.max(upstreamSlot, newestBlock.slot());
      upstreamSlot = rpc.slot();
      if (upstreamSlot > previousSlot && previousSlot >= 0) {
        attached.onSlot(new SlotNotification(upstreamSlot, previousSlot, rootFor(upstreamSlot)));
      }
    }
    if (nowNs - nextRootPollNs >= 0) {
      nextRootPollNs = nowNs + ROOT_POLL_INTERVAL_NS;
      upstreamRoot = rpc.slot(Commitment.FINALIZED.text());
    }
  }

  @Override
  public Optional<TransactionStatus> cachedStatus(Signature signature) {
    return sending
        .transactions()
        .cachedStatus(signature)
        .map(ProxySubscriptions::toTransactionStatus);
  }

  @Override
  public List<Optional<TransactionStatus>> currentStatuses(List<Signature> signatures)
      throws IOException {
    return sending.transactions().statuses(signatures, false).each().stream()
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
  public Optional<Runnable> subscribe(
      String method,
      JsonNode params,
      BiConsumer<String, JsonNode> listener,
      Consumer<String> onFailure)
      throws IOException {
    return Optional.of(upstreamFeed.subscribe(method, params, listener, onFailure));
  }

  @Override
  public void attach(Subscribers newSubscribers) {
    subscribers = Optional.of(newSubscribers);
  }

  @Override
  public void close() {
    upstreamFeed.close();
  }
}
