package org.vexor.tpu;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.apiguardian.api.API;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcUrl;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionOutcome;
import org.vexor.tpu.history.TransactionStory;
import org.vexor.tpu.landing.SendOptions;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.landing.Submission;
import org.vexor.tpu.landing.TransactionSubmitter;
import org.vexor.tpu.send.LeaderPaths;

/// The entry point of this library: a TPU client that resends each transaction until it lands (is
/// included in a block) or expires.
///
/// ```java
/// try (var cluster = ClusterSender.connect("testnet")) {
///   TransactionOutcome outcome = cluster.sendAndConfirm(transaction).join();
/// }
/// ```
///
/// Transactions go directly to the leaders over QUIC; an RPC node provides the leader schedule and
/// signature statuses. An instance runs on its own daemon threads, and on the one that the RPC
/// clients of a process share. Thread-safe.
@API(status = API.Status.STABLE)
public final class ClusterSender implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ClusterSender.class.getName());
  private static final Duration RPC_TIMEOUT = Duration.ofSeconds(15);
  private static final long CONNECT_TIMEOUT_NS = 30_000_000_000L;
  private static final long POLL_INTERVAL_NS = 5_000_000;
  private static final String INVALID_SIGNATURE =
      "a signature is missing or invalid; sign the final message with every required key";

  private final Optional<ClusterRpc> rpc;
  private final SendTransactionService service;

  /// Runs the service; empty if its owner does.
  private final Optional<TransactionSubmitter> submitter;

  ClusterSender(
      Optional<ClusterRpc> rpc,
      SendTransactionService service,
      Optional<TransactionSubmitter> submitter) {
    this.rpc = rpc;
    this.service = service;
    this.submitter = submitter;
  }

  /// Returns a sender on a service that its owner runs and closes.
  ///
  /// @hidden
  public static ClusterSender of(ClusterRpc rpc, SendTransactionService service) {
    return new ClusterSender(Optional.of(rpc), service, Optional.empty());
  }

  /// Connects with a new, unstaked identity.
  ///
  /// @param node an RPC URL, or `testnet`, `devnet`, `mainnet` or `localhost`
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
    return connect(node, identity, SendOptions.DEFAULT);
  }

  /// Like [#connect(String, Keypair)], with another commitment level, fanout, leader filter or
  /// limit of retries.
  public static ClusterSender connect(String node, Keypair identity, SendOptions sendOptions)
      throws IOException {
    List<RpcUrl> urls = RpcUrl.parseAll(List.of(node));
    var client = new RpcClient(urls, RPC_TIMEOUT);
    try {
      var rpc = new ClusterRpc(client);
      var wildcardAddress = new InetSocketAddress("0.0.0.0", 0);
      var submitter =
          new TransactionSubmitter(
              rpc,
              Optional.empty(),
              loops -> LeaderPaths.direct(loops, wildcardAddress, 1, identity),
              sendOptions,
              HistoryListener.NONE,
              problem -> LOG.log(System.Logger.Level.DEBUG, problem));
      start(submitter, urls.getFirst());
      return new ClusterSender(Optional.of(rpc), submitter.service(), Optional.of(submitter));
    } catch (IOException | RuntimeException e) {
      client.close();
      throw e;
    }
  }

  private static void start(TransactionSubmitter submitter, RpcUrl url) throws IOException {
    SendTransactionService service = submitter.service();
    submitter.subscribeSlots();
    submitter.start();
    long startNs = System.nanoTime();
    while (service.plan().targets().isEmpty()) {
      if (System.nanoTime() - startNs > CONNECT_TIMEOUT_NS) {
        submitter.close();
        throw new IOException(
            submitter
                .rpcFailure()
                .orElse("cannot get the upcoming leaders from " + url + ": " + service.plan()));
      }
      if (Thread.currentThread().isInterrupted()) {
        submitter.close();
        throw new InterruptedIOException("interrupted while connecting to " + url);
      }
      LockSupport.parkNanos(POLL_INTERVAL_NS);
    }
  }

  /// Serializes a signed transaction and sends it; see `sendAndConfirm(byte[])`.
  public CompletableFuture<TransactionOutcome> sendAndConfirm(Transaction transaction) {
    return sendAndConfirm(transaction.toByteArray());
  }

  /// Sends a signed, serialized transaction, and resends it for as long as it can land. Submitting
  /// the same bytes again is safe: a transaction is executed at most once. One with an invalid
  /// signature is not sent, and is [TransactionOutcome.Rejected]. Cancelling the future stops the
  /// retries, but a copy that was already sent can still land.
  ///
  /// @return a future that completes exceptionally only if it is cancelled. It may complete on an
  ///   internal thread, which must not be blocked.
  /// @throws IllegalArgumentException if the transaction is malformed
  public CompletableFuture<TransactionOutcome> sendAndConfirm(byte[] transaction) {
    TransactionView view = parseCopy(transaction);
    return view.verify()
        ? stopOnCancel(submit(view), signatureOf(view))
        : CompletableFuture.completedFuture(new TransactionOutcome.Rejected(INVALID_SIGNATURE));
  }

  /// Serializes a signed transaction and sends it.
  ///
  /// @return the history, as described for `send(byte[])`
  public CompletableFuture<TransactionStory> send(Transaction transaction) {
    return send(transaction.toByteArray());
  }

  /// Like `sendAndConfirm(byte[])`, but returns the delivery history.
  ///
  /// @return a future for the transaction's history. It completes when the transaction is
  ///   confirmed, has expired, is refused or is abandoned. It may complete on an internal thread,
  ///   which must not be blocked. It completes exceptionally if this sender has failed, or if later
  ///   transactions have evicted this one from the history.
  /// @throws IllegalArgumentException if the transaction is malformed
  public CompletableFuture<TransactionStory> send(byte[] transaction) {
    TransactionView view = parseCopy(transaction);
    Signature signature = signatureOf(view);
    return view.verify()
        ? stopOnCancel(submit(view).thenCompose(_ -> story(signature)), signature)
        : CompletableFuture.completedFuture(refusal(signature));
  }

  private <T> CompletableFuture<T> stopOnCancel(CompletableFuture<T> future, Signature signature) {
    var _ =
        future.whenComplete(
            (_, _) -> {
              if (future.isCancelled()) {
                service.stopRetries(signature);
              }
            });
    return future;
  }

  /// The sender's own history is not used, since a valid transaction may have the same signature.
  private static TransactionStory refusal(Signature signature) {
    return new TransactionStory(
        signature,
        Stage.REFUSED,
        System.nanoTime(),
        List.of(),
        Optional.empty(),
        INVALID_SIGNATURE);
  }

  private CompletableFuture<TransactionStory> story(Signature signature) {
    Optional<Throwable> failure = submitter.flatMap(TransactionSubmitter::failure);
    if (failure.isPresent()) {
      return CompletableFuture.failedFuture(
          new IOException("the sender failed; " + signature + " may still land", failure.get()));
    }
    return service
        .history()
        .find(signature)
        .map(CompletableFuture::completedFuture)
        .orElseGet(
            () ->
                CompletableFuture.failedFuture(
                    new IOException(
                        "the history of " + signature + " was evicted; query its status")));
  }

  /// Copies the bytes, so that those verified are those sent.
  private static TransactionView parseCopy(byte[] transaction) {
    var view = new TransactionView();
    TransactionRefusal refusal = view.parseExact(transaction.clone(), 0, transaction.length);
    if (refusal != TransactionRefusal.NONE) {
      throw new IllegalArgumentException(
          "invalid transaction (%d bytes): %s".formatted(transaction.length, refusal));
    }
    return view;
  }

  private static Signature signatureOf(TransactionView view) {
    return Signature.of(view.bytes(), view.signatureOffset(0));
  }

  private CompletableFuture<TransactionOutcome> submit(TransactionView view) {
    Signature signature = signatureOf(view);
    if (service.history().find(signature).filter(ClusterSender::isConfirmed).isEmpty()) {
      Submission _ = service.submit(service.newRequest(signature, view.bytes()));
    }
    return service.outcome(signature);
  }

  private static boolean isConfirmed(TransactionStory story) {
    TransactionOutcome outcome = story.outcome();
    return outcome instanceof TransactionOutcome.Succeeded
        || outcome instanceof TransactionOutcome.Failed;
  }

  /// The RPC client, for blockhashes, balances and other queries.
  public ClusterRpc rpc() {
    return rpc.orElseThrow();
  }

  /// The underlying service, with the current leaders and the transaction history.
  ///
  /// @hidden
  public SendTransactionService service() {
    return service;
  }

  /// Closes the client and completes all pending futures. A transaction that has not been seen in a
  /// block ends in [Stage#ENDED]. Does nothing to the sender of a node, which closes it.
  @Override
  public void close() {
    if (submitter.isPresent()) {
      submitter.get().close();
      rpc().client().close();
    }
  }
}
