package org.vexor.tpu;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcUrl;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.tpu.history.HistoryListener.Step;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionStory;
import org.vexor.tpu.landing.Landing;
import org.vexor.tpu.landing.LandingRules;
import org.vexor.tpu.leader.SlotEstimate;
import org.vexor.tpu.send.LeaderPaths;
import org.vexor.tpu.send.SendRequest;
import org.vexor.tpu.send.Submission;

/// The entry point of this library: a TPU client that resends each transaction until it lands (is
/// included in a block) or expires.
///
/// ```java
/// try (var cluster = ClusterSender.connect("testnet")) {
///   var result = cluster.send(transaction).join();
/// }
/// ```
///
/// Transactions go directly to the leaders over QUIC; an RPC node provides the leader schedule and
/// signature statuses. An instance runs on the daemon threads of a [Landing] and of the JDK's
/// `HttpClient`. Thread-safe. Use [Landing] directly to supply your own leader addresses, blocks or
/// retry rules.
public final class ClusterSender implements AutoCloseable {
  private static final Duration RPC_TIMEOUT = Duration.ofSeconds(15);
  private static final long CONNECT_TIMEOUT_NS = 30_000_000_000L;
  private static final long POLL_INTERVAL_NS = 5_000_000;
  private static final long SWEEP_INTERVAL_SECONDS = 10;

  /// The number of slots for which a new transaction is assumed to stay valid: the 150 blocks of a
  /// blockhash (Agave's `MAX_PROCESSING_AGE`), plus a margin for skipped slots.
  private static final long MAX_BLOCKHASH_SLOTS = 200;

  /// The history events that complete a transaction's future.
  private static final Set<Step> FINAL_STEPS =
      EnumSet.of(Step.REFUSED, Step.CONFIRMED, Step.FINALIZED, Step.EXPIRED, Step.ENDED);

  private final ClusterRpc rpc;
  private final Landing landing;
  private final Map<Signature, CompletableFuture<TransactionStory>> pendingFutures =
      new ConcurrentHashMap<>();
  private volatile Optional<Throwable> failure = Optional.empty();
  private volatile boolean closed;

  private ClusterSender(ClusterRpc rpc, Keypair identity) throws IOException {
    this.rpc = rpc;
    var wildcardAddress = new InetSocketAddress("0.0.0.0", 0);
    landing =
        new Landing(
            rpc,
            Optional.empty(),
            loops -> LeaderPaths.direct(loops, wildcardAddress, 1, identity),
            LandingRules.DEFAULT,
            (signature, step, _) -> onStep(signature, step),
            _ -> {});
  }

  /// Connects with a new, unstaked identity.
  ///
  /// @param node an RPC URL, or `testnet`, `devnet`, `mainnet-beta` or `localhost`
  /// @throws IllegalArgumentException if `node` is invalid
  /// @throws IOException if the upcoming leaders cannot be fetched
  public static ClusterSender connect(String node) throws IOException {
    return connect(node, Keypair.generate());
  }

  /// Connects, and blocks until a leader's TPU address is known.
  ///
  /// @param identity the client identity for stake-weighted QoS
  /// @throws IllegalArgumentException if `node` is neither a URL nor a cluster name
  /// @throws IOException if the upcoming leaders cannot be fetched
  public static ClusterSender connect(String node, Keypair identity) throws IOException {
    RpcUrl url = RpcUrl.parse(node);
    var client = new RpcClient(List.of(url), RPC_TIMEOUT);
    try {
      var sender = new ClusterSender(new ClusterRpc(client), identity);
      sender.start(url);
      return sender;
    } catch (IOException | RuntimeException e) {
      client.close();
      throw e;
    }
  }

  private void start(RpcUrl url) throws IOException {
    landing.subscribeSlots();
    var _ = landing.failure().thenAccept(this::fail);
    landing.start();
    long startNs = System.nanoTime();
    while (landing.plan().targets().isEmpty()) {
      if (System.nanoTime() - startNs > CONNECT_TIMEOUT_NS) {
        landing.close();
        throw new IOException(
            landing
                .rpcTrouble()
                .orElse("cannot get the upcoming leaders from " + url + ": " + landing.plan()));
      }
      LockSupport.parkNanos(POLL_INTERVAL_NS);
    }
    sweepUntracked(Set.of());
  }

  /// Serializes a signed transaction and sends it.
  ///
  /// @return the outcome, as described for `send(byte[])`
  public CompletableFuture<TransactionStory> send(Transaction transaction) {
    return send(transaction.toByteArray());
  }

  /// Sends a signed, serialized transaction. It is not sent again if it is a duplicate of a
  /// transaction that is pending, has landed or has expired.
  ///
  /// @param transaction must not be modified afterwards
  /// @return a future for the transaction's history. It completes when the transaction is
  ///   confirmed, has expired, is refused or is abandoned. It may complete on an internal thread,
  ///   which must not be blocked. It completes exceptionally if this sender has failed, or if later
  ///   transactions have evicted this one from the history.
  /// @throws IllegalArgumentException if the transaction is malformed
  public CompletableFuture<TransactionStory> send(byte[] transaction) {
    var view = new TransactionView();
    TransactionRefusal refusal = view.parseExact(transaction, 0, transaction.length);
    if (refusal != TransactionRefusal.NONE) {
      throw new IllegalArgumentException(
          "invalid transaction (%d bytes): %s".formatted(transaction.length, refusal));
    }
    Signature signature = Signature.of(transaction, view.signatureOffset(0));
    var future = new CompletableFuture<TransactionStory>();
    var existingFuture = pendingFutures.putIfAbsent(signature, future);
    if (existingFuture != null) {
      return existingFuture.copy();
    }
    if (landing.history().find(signature).filter(ClusterSender::isFinished).isPresent()
        || landing.submit(signature, transaction, estimateLastValidSlot()) == Submission.CLOSED) {
      completeFuture(signature);
    }
    return future.copy();
  }

  private long estimateLastValidSlot() {
    return landing
        .plan()
        .estimate()
        .map(SlotEstimate::slot)
        .map(slot -> slot + MAX_BLOCKHASH_SLOTS)
        .orElse(SendRequest.NO_LIMIT);
  }

  /// Returns whether a transaction is confirmed or has expired. One that was refused, or whose
  /// outcome is unknown, is not finished and may be submitted again.
  private static boolean isFinished(TransactionStory story) {
    return switch (story.stage()) {
      case SEEN -> !story.commitment().isEmpty() && !story.commitment().equals("processed");
      case EXPIRED -> true;
      case REFUSED, ENDED, ACCEPTED, QUEUED, SENT, ACKNOWLEDGED -> false;
    };
  }

  private void onStep(Signature signature, Step step) {
    if (FINAL_STEPS.contains(step)) {
      completeFuture(signature);
    }
  }

  private void completeFuture(Signature signature) {
    CompletableFuture<TransactionStory> future = pendingFutures.remove(signature);
    if (future == null) {
      return;
    }
    Optional<TransactionStory> story = landing.history().find(signature);
    if (failure.isPresent()) {
      future.completeExceptionally(
          new IOException("the sender failed; " + signature + " may still land", failure.get()));
    } else if (story.isPresent()) {
      future.complete(story.get());
    } else {
      future.completeExceptionally(
          new IOException("the history of " + signature + " was evicted; query its status"));
    }
  }

  private void fail(Throwable cause) {
    failure = Optional.of(cause);
    pendingFutures.keySet().forEach(this::completeFuture);
  }

  /// Completes the futures of transactions that [Landing] no longer tracks but for which no final
  /// history event arrived, for example because their history was evicted. Then schedules the next
  /// sweep.
  ///
  /// A transaction must be untracked in two consecutive sweeps, because it is also briefly
  /// untracked while [#send] is submitting it.
  ///
  /// @param previouslyUntracked the signatures that were untracked at the previous sweep
  private void sweepUntracked(Set<Signature> previouslyUntracked) {
    Set<Signature> untracked = new HashSet<>(pendingFutures.keySet());
    untracked.removeIf(landing::isTracked);
    previouslyUntracked.stream().filter(untracked::contains).forEach(this::completeFuture);
    if (!closed) {
      CompletableFuture.delayedExecutor(SWEEP_INTERVAL_SECONDS, TimeUnit.SECONDS)
          .execute(() -> sweepUntracked(untracked));
    }
  }

  /// The RPC client, for blockhashes, balances and other queries.
  public ClusterRpc rpc() {
    return rpc;
  }

  /// The underlying service, with the current leaders and the transaction history.
  public Landing landing() {
    return landing;
  }

  /// Closes the client and completes all pending futures. A transaction that has not been seen in a
  /// block ends in [Stage#ENDED].
  @Override
  public void close() {
    closed = true;
    landing.close();
    rpc.client().close();
    pendingFutures.keySet().forEach(this::completeFuture);
  }
}
