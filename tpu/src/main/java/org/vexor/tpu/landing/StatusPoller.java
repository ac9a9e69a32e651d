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

  private final ClusterRpc rpc;
  private final StatusCache statusCache;
  private final TransactionPool pool;
  private final LifetimeChecker lifetimeChecker;
  private long heightDueNs;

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
  }

  /// Polls the signature statuses, and then runs the other steps. If one of those fails, for
  /// example because the provider does not offer its RPC method, the others still run.
  ///
  /// @throws RpcException the first failure
  void poll(long nowNs) throws RpcException {
    pollStatuses(nowNs);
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
            this::reportExpired,
            this::searchHistory)) {
      try {
        step.run(nowNs);
      } catch (RpcException e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
    if (!lifetimeChecker.isFailing()) {
      pool.onResponse(nowNs);
    }
  }

  private void pollStatuses(long nowNs) throws RpcException {
    for (int i = 0; i < MAX_BATCHES; i++) {
      List<Signature> signatures = pool.nextToPoll(nowNs);
      if (signatures.isEmpty()) {
        return;
      }
      pool.onStatuses(signatures, statusCache.refresh(signatures, false), nowNs);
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

  /// Reports the transactions whose [ExpiryProof] is complete, if their statuses are still null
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
            .gather(Gatherers.windowFixed(StatusCache.MAX_SIGNATURES))
            .limit(MAX_BATCHES)
            .toList()) {
      Absent absent = lookUp(batch, false, nowNs);
      List<PooledTransaction> expired =
          absent.transactions().stream()
              .filter(each -> each.proof.isCompleteAt(absent.slot()))
              .toList();
      pool.expire(expired, "the RPC node found it in no block" + unfundedFeePayerHint(expired));
    }
  }

  /// Searches the RPC node's transaction history for transactions that may have landed unobserved.
  private void searchHistory(long nowNs) throws RpcException {
    List<PooledTransaction> batch = pool.nextToSearch(SEARCH_SIZE);
    try {
      pool.onNotFound(lookUp(batch, true, nowNs).transactions());
    } catch (RpcException e) {
      if (!e.lacksHistory()) {
        throw e;
      }
      pool.onNotFound(batch);
    }
  }

  private Absent lookUp(List<PooledTransaction> batch, boolean searchesHistory, long nowNs)
      throws RpcException {
    List<Signature> signatures = batch.stream().map(each -> each.signature).toList();
    ClusterRpc.Statuses response = statusCache.refresh(signatures, searchesHistory);
    pool.onStatuses(signatures, response, nowNs);
    return new Absent(
        response.slot(),
        IntStream.range(0, batch.size())
            .filter(i -> response.values().get(i).isEmpty())
            .mapToObj(batch::get)
            .toList());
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
