package org.vexor.tpu;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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

/// The entry point of this library: a TPU client that resends each transaction until it lands or
/// expires.
///
/// ```java
/// try (var cluster = ClusterSender.connect("testnet")) {
///   var result = cluster.send(transaction).join();
/// }
/// ```
///
/// Transactions go directly to the leaders over QUIC; an RPC node provides the leader schedule and
/// signature statuses. It starts the daemon threads `landing` and `tpu-client`, besides those of
/// the JDK's `HttpClient`. Thread-safe. Use [Landing] to supply your own gossip, blocks or retry
/// rules.
public final class ClusterSender implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final long PATIENCE_NS = 30_000_000_000L;
  private static final long LOOK_NS = 5_000_000;

  /// A blockhash lives for 150 blocks (agave MAX_PROCESSING_AGE), and some slots have none.
  private static final long LONGEST_LIFE_SLOTS = 200;

  /// After which nothing is expected of a transaction.
  private static final Set<Step> LAST =
      EnumSet.of(Step.REFUSED, Step.CONFIRMED, Step.FINALIZED, Step.EXPIRED, Step.ENDED);

  private final ClusterRpc rpc;
  private final Landing landing;
  private final Map<Signature, CompletableFuture<TransactionStory>> open =
      new ConcurrentHashMap<>();

  private ClusterSender(ClusterRpc rpc, Keypair identity) throws IOException {
    this.rpc = rpc;
    var any = new InetSocketAddress("0.0.0.0", 0);
    landing =
        new Landing(
            rpc,
            Optional.empty(),
            loops -> LeaderPaths.direct(loops, any, 1, identity),
            LandingRules.DEFAULT,
            (signature, step, _) -> told(signature, step),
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
    var client = new RpcClient(List.of(url), TIMEOUT);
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
    landing.hearSlots(url.webSocket());
    landing.start();
    long startNs = System.nanoTime();
    while (landing.plan().targets().isEmpty()) {
      if (System.nanoTime() - startNs > PATIENCE_NS) {
        landing.close();
        throw new IOException(
            landing
                .rpcTrouble()
                .orElse("cannot get the upcoming leaders from " + url + ": " + landing.plan()));
      }
      LockSupport.parkNanos(LOOK_NS);
    }
  }

  /// Sends a signed transaction.
  ///
  /// @return see [#send(byte\[\])]
  public CompletableFuture<TransactionStory> send(Transaction transaction) {
    return send(transaction.toByteArray());
  }

  /// Sends a signed, serialized transaction. A duplicate is not sent again.
  ///
  /// @param transaction must not be modified afterwards
  /// @return the outcome, once the transaction is confirmed or can no longer land. It completes on
  ///   an internal thread, which must not be blocked
  /// @throws IllegalArgumentException if the transaction is malformed
  public CompletableFuture<TransactionStory> send(byte[] transaction) {
    var view = new TransactionView();
    TransactionRefusal refusal = view.parseExact(transaction, 0, transaction.length);
    if (refusal != TransactionRefusal.NONE) {
      throw new IllegalArgumentException(
          "invalid transaction (%d bytes): %s".formatted(transaction.length, refusal));
    }
    Signature signature = Signature.of(transaction, view.signatureOffset(0));
    var ending = new CompletableFuture<TransactionStory>();
    var before = open.putIfAbsent(signature, ending);
    if (before != null) {
      return before.copy();
    }
    if (landing.history().find(signature).filter(ClusterSender::isOver).isPresent()) {
      end(signature);
    } else {
      var _ = landing.submit(signature, transaction, lastSlot());
    }
    return ending.copy();
  }

  private long lastSlot() {
    return landing
        .plan()
        .estimate()
        .map(SlotEstimate::slot)
        .map(slot -> slot + LONGEST_LIFE_SLOTS)
        .orElse(SendRequest.NO_LIMIT);
  }

  /// Whoever was refused may come again.
  private static boolean isOver(TransactionStory story) {
    return switch (story.stage()) {
      case SEEN -> !story.commitment().isEmpty() && !story.commitment().equals("processed");
      case EXPIRED, ENDED -> true;
      case REFUSED, ACCEPTED, QUEUED, SENT, ACKNOWLEDGED -> false;
    };
  }

  private void told(Signature signature, Step step) {
    if (LAST.contains(step)) {
      end(signature);
    }
  }

  private void end(Signature signature) {
    Optional.ofNullable(open.remove(signature))
        .ifPresent(ending -> landing.history().find(signature).ifPresent(ending::complete));
  }

  /// The RPC client, for blockhashes, balances and other queries.
  public ClusterRpc rpc() {
    return rpc;
  }

  /// The underlying service, with the current leaders and the transaction history.
  public Landing landing() {
    return landing;
  }

  /// Closes the client. Pending transactions complete with [Stage#ENDED].
  @Override
  public void close() {
    landing.close();
    rpc.client().close();
    open.keySet().forEach(this::end);
  }
}
