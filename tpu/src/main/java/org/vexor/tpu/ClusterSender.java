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

/// Sends transactions to whoever leads a cluster, until each is in a block or cannot be any more.
/// Where to begin with this library.
///
/// ```java
/// try (var cluster = ClusterSender.connect("testnet")) {
///   var story = cluster.send(transaction).join();
/// }
/// ```
///
/// One node's RPC tells who leads and what has landed; transactions go to the leaders themselves,
/// by QUIC. It starts two daemon threads, `landing` and `tpu-client`, besides those of the JDK's
/// `HttpClient`. Any thread may call it. Who has gossip and blocks of his own, a stake, or other
/// rules uses [Landing].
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

  /// Connects under a new identity, which has no stake.
  ///
  /// @param node URL of its RPC, or `testnet`, `devnet`, `mainnet-beta`, `localhost`
  /// @throws IllegalArgumentException when it is neither
  /// @throws IOException when the node does not answer, or does not tell who leads
  public static ClusterSender connect(String node) throws IOException {
    return connect(node, Keypair.generate());
  }

  /// Connects, and blocks until somebody to send to is known.
  ///
  /// @param identity whose stake gives transactions their share of a leader's attention
  /// @throws IllegalArgumentException when `node` is no URL or name of a cluster
  /// @throws IOException when the node does not answer, or does not tell who leads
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
  /// @return as of [#send(byte\[\])]
  public CompletableFuture<TransactionStory> send(Transaction transaction) {
    return send(transaction.toByteArray());
  }

  /// Sends a signed transaction as it is on the wire.
  ///
  /// @param transaction must not change any more
  /// @return what became of it, once two thirds of the stake agreed to a block with it, or it
  ///   cannot land any more; given on a thread of this, which must not be blocked. One that was
  ///   sent before is not sent again
  /// @throws IllegalArgumentException when these are not the bytes of a transaction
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

  /// The node that is asked: for blockhashes, balances and all else.
  public ClusterRpc rpc() {
    return rpc;
  }

  /// What it stands on, with whom it sends to now and the history of all transactions.
  public Landing landing() {
    return landing;
  }

  /// Ends it. What is still on its way ends as [Stage#ENDED].
  @Override
  public void close() {
    landing.close();
    rpc.client().close();
    open.keySet().forEach(this::end);
  }
}
