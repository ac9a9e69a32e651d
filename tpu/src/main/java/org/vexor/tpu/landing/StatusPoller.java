package org.vexor.tpu.landing;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;

/// Makes the RPC requests that a [TransactionPool] needs: signature statuses, the block height, and
/// the validity of blockhashes and durable nonces. Not thread-safe.
final class StatusPoller {
  /// The maximum number of batches of signatures in one poll. Later polls handle the others.
  private static final int MAX_BATCHES = 4;

  /// The signatures in one search of the history. Agave queries its long-term storage for each in
  /// turn, so a larger search can time out.
  private static final int SEARCH_SIZE = 16;

  private static final long HEIGHT_INTERVAL_NS = 1_000_000_000L;

  /// For how long a refusal to search is remembered, which is longer than a rate limit's spacing.
  private static final long NO_HISTORY_NS = 10_000_000_000L;

  private final ClusterRpc rpc;
  private final StatusCache statusCache;
  private final TransactionPool pool;
  private final LifetimeChecker lifetimeChecker;
  private long heightDueNs;
  private long noHistoryUntilNs;

  /// Under a rate limit, the polls and the searches take turns, since they call the same method.
  private boolean isSearchNext;

  /// Whether the RPC node has returned statuses in the current [#poll].
  private boolean hasStatuses;

  /// The slot and the block height of one block.
  private record Height(long slot, long blockHeight) {}

  /// The transactions whose statuses were null at a slot.
  private record Absent(long slot, List<PooledTransaction> transactions) {}

  @FunctionalInterface
  private interface PollStep {
    void run(long nowNs) throws RpcException;
  }

  StatusPoller(ClusterRpc rpc, StatusCache statusCache, TransactionPool pool, long nowNs) {
    this.rpc = rpc;
    this.statusCache = statusCache;
    this.pool = pool;
    lifetimeChecker = new LifetimeChecker(rpc);
    heightDueNs = nowNs;
    noHistoryUntilNs = nowNs;
  }

  /// Polls the signature statuses, and then runs the other steps. If one of those fails, for
  /// example because the provider does not offer its RPC method, the others still run.
  ///
  /// @throws RpcException the first failure
  void poll(long nowNs) throws RpcException {
    hasStatuses = false;
    boolean isDeferred = !isSearchNext && !run(this::pollStatuses, nowNs);
    // While no transaction is waiting for inclusion, postpone the block height request. Most
    // transactions then land before that request is due.
    if (!pool.hasPending()) {
      heightDueNs = nowNs + HEIGHT_INTERVAL_NS;
    }
    List<RpcException> failures = new ArrayList<>();
    for (PollStep step :
        List.<PollStep>of(
            atNs -> lifetimeChecker.poll(pool.awaitedLifetimes(), atNs, pool),
            this::pollBlockHeight,
            this::search)) {
      try {
        isDeferred |= !run(step, nowNs);
      } catch (RpcException e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
    if (!lifetimeChecker.isFailing() && (hasStatuses || !isDeferred)) {
      pool.onResponse(nowNs);
    }
  }

  /// Returns false if the client has deferred a request, which is no failure.
  private static boolean run(PollStep step, long nowNs) throws RpcException {
    try {
      step.run(nowNs);
      return true;
    } catch (RpcException e) {
      if (!e.isDeferred()) {
        throw e;
      }
      return false;
    }
  }

  private void pollStatuses(long nowNs) throws RpcException {
    for (int i = 0; i < MAX_BATCHES; i++) {
      List<Signature> signatures = pool.nextToPoll(rpc.maxSignatures(), nowNs);
      if (signatures.isEmpty()) {
        return;
      }
      pool.onStatuses(signatures, statusCache.refresh(signatures, false), nowNs);
      hasStatuses = true;
      isSearchNext = true;
    }
  }

  /// Fetches the confirmed block height if it is due. Uses `getEpochInfo`, the only RPC method that
  /// returns the slot and the height of the same block.
  private void pollBlockHeight(long nowNs) throws RpcException {
    if (nowNs - heightDueNs < 0) {
      return;
    }
    heightDueNs = nowNs + HEIGHT_INTERVAL_NS;
    Height height =
        rpc.client()
            .query(
                "getEpochInfo",
                info ->
                    new Height(
                        Long.parseLong(info.path("absoluteSlot").asText()),
                        Long.parseLong(info.path("blockHeight").asText())),
                Map.of("commitment", "confirmed"));
    pool.onBlockHeight(height.slot(), height.blockHeight());
  }

  private void search(long nowNs) throws RpcException {
    try {
      reportExpired(nowNs);
      searchHistory(nowNs);
      isSearchNext = false;
    } catch (RpcException e) {
      isSearchNext &= e.isDeferred();
      throw e;
    }
  }

  /// Reports the transactions whose [ExpiryProof] is complete, if the history does not have them
  /// after its end has been finalized.
  private void reportExpired(long nowNs) throws RpcException {
    List<PooledTransaction> candidates = pool.expiryCandidates();
    if (candidates.isEmpty()) {
      return;
    }
    long finalizedSlot = rpc.slot("finalized");
    for (List<PooledTransaction> batch :
        candidates.stream()
            .filter(each -> each.proof.isCompleteAt(finalizedSlot))
            .gather(Gatherers.windowFixed(hasHistory(nowNs) ? SEARCH_SIZE : rpc.maxSignatures()))
            .limit(MAX_BATCHES)
            .toList()) {
      Absent absent = lookUp(batch, nowNs);
      List<PooledTransaction> expired =
          absent.transactions().stream()
              .filter(each -> each.proof.isCompleteAt(absent.slot()))
              .toList();
      pool.expire(expired, "the RPC node found it in no block" + unfundedFeePayerHint(expired));
    }
  }

  /// Searches the RPC node's transaction history for transactions that may have landed unobserved.
  private void searchHistory(long nowNs) throws RpcException {
    pool.onNotFound(lookUp(pool.nextToSearch(SEARCH_SIZE), nowNs).transactions());
  }

  private Absent lookUp(List<PooledTransaction> batch, long nowNs) throws RpcException {
    List<Signature> signatures = batch.stream().map(each -> each.signature).toList();
    ClusterRpc.Statuses response = fetch(signatures, nowNs);
    hasStatuses |= !batch.isEmpty();
    isSearchNext &= batch.isEmpty();
    pool.onStatuses(signatures, response, nowNs);
    return new Absent(
        response.slot(),
        IntStream.range(0, response.values().size())
            .filter(i -> response.values().get(i).isEmpty())
            .mapToObj(batch::get)
            .toList());
  }

  /// Searches the history, or only the recent statuses if the RPC node has no history.
  private ClusterRpc.Statuses fetch(List<Signature> signatures, long nowNs) throws RpcException {
    try {
      return statusCache.refresh(signatures, hasHistory(nowNs));
    } catch (RpcException e) {
      if (!e.lacksHistory()) {
        throw e;
      }
      noHistoryUntilNs = nowNs + NO_HISTORY_NS;
      return statusCache.refresh(signatures, false);
    }
  }

  private boolean hasHistory(long nowNs) {
    return nowNs - noHistoryUntilNs >= 0;
  }

  /// Returns a suffix for the expiry reason if the fee payer has no lamports, or else an empty
  /// string. Leaders silently drop a transaction whose fee cannot be paid. The balance is checked
  /// only if all `transactions` have the same fee payer, to bound the number of requests.
  private String unfundedFeePayerHint(List<PooledTransaction> transactions) {
    List<Pubkey> payers =
        transactions.stream()
            .flatMap(transaction -> transaction.feePayer.stream())
            .distinct()
            .toList();
    try {
      return payers.size() == 1 && rpc.balance(payers.getFirst()) == 0
          ? "; its fee payer " + payers.getFirst() + " has no lamports"
          : "";
    } catch (RpcException e) {
      return ""; // the hint is optional
    }
  }
}
