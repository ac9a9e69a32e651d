package org.vexor.tpu.landing;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;
import org.vexor.tpu.landing.internal.EndReason;

/// Makes the RPC requests that a [TransactionPool] needs: signature statuses, the block height, and
/// the validity of blockhashes and durable nonces. Not thread-safe.
final class StatusPoller {
  /// The maximum number of batches of signatures that one poll checks for statuses, and separately
  /// for expiry. Later polls handle the remaining transactions.
  private static final int MAX_BATCHES = 4;

  private static final int MIN_SEARCH_SIZE = 16;
  private static final long HEIGHT_INTERVAL_NS = 1_000_000_000L;

  private final ClusterRpc rpc;
  private final StatusCache statusCache;
  private final TransactionPool pool;
  private final LifetimeChecker lifetimeChecker;
  private long heightDueNs;

  /// The number of signatures in one search of the history. Agave queries its long-term storage for
  /// each in turn, so a search that has failed is repeated with fewer, and once per poll.
  private int searchSize = StatusCache.MAX_SIGNATURES;

  /// The slot and the block height of one block.
  private record Height(long slot, long blockHeight) {}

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

  /// Polls the signature statuses, and then runs three steps: it checks blockhashes and nonces,
  /// polls the block height, and reports expired transactions. If one of the three fails, for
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
            this::reportExpired)) {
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
      pool.onStatuses(signatures, statusCache.get(signatures, false), nowNs);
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
    if (pool.needsBlockTime(nowNs)) {
      rpc.client()
          .query("getBlockTime", this::blockAge, height.slot())
          .filter(ageNs -> ageNs > -ExpiryProof.CLOCK_MARGIN_NS) // otherwise a clock is wrong
          .ifPresent(ageNs -> pool.onBlockTime(height.slot(), nowNs - ageNs));
    }
  }

  /// Converts a block's Unix time to its age in nanoseconds; empty if the node has no time for it.
  private Optional<Long> blockAge(JsonNode time) {
    return Optional.of(time)
        .filter(value -> !value.isNull())
        .map(value -> Long.parseLong(value.asText()))
        .map(seconds -> TimeUnit.SECONDS.toNanos(rpc.client().latestUnixSeconds() - seconds));
  }

  /// Searches the RPC node's transaction history for the transactions that can no longer land, and
  /// reports those that are not found as expired. If the node has no transaction history, only its
  /// recent statuses are searched.
  private void reportExpired(long nowNs) throws RpcException {
    for (int batch = 0; batch < MAX_BATCHES; batch++) {
      List<PooledTransaction> candidates = pool.expiryCandidates(searchSize);
      if (candidates.isEmpty()) {
        searchSize = StatusCache.MAX_SIGNATURES;
        return;
      }
      long finalizedSlot = rpc.slot("finalized");
      if (candidates.stream().noneMatch(candidate -> candidate.proof.isCompleteAt(finalizedSlot))) {
        return;
      }
      List<Signature> signatures =
          candidates.stream().map(transaction -> transaction.signature).toList();
      String lookupDescription = "the RPC node found it in no block";
      EndReason reason = EndReason.EXPIRED;
      ClusterRpc.Statuses response;
      try {
        response = statusCache.get(signatures, true);
      } catch (RpcException e) {
        if (!e.lacksHistory()) {
          searchSize = Math.max(MIN_SEARCH_SIZE, candidates.size() / 8);
          throw e;
        }
        lookupDescription =
            "the RPC node has no transaction history, and found it in no recent block";
        reason = EndReason.NO_HISTORY;
        response = statusCache.get(signatures, false);
      }
      pool.onStatuses(signatures, response, nowNs);
      List<PooledTransaction> notFound = new ArrayList<>();
      for (int i = 0; i < candidates.size(); i++) {
        if (response.values().get(i).isEmpty()) {
          notFound.add(candidates.get(i));
        }
      }
      lookupDescription += unfundedFeePayerHint(notFound);
      boolean isIncomplete =
          reason == EndReason.EXPIRED
              && notFound.stream().anyMatch(each -> each.proof.needsWholeHistory())
              && !rpc.client().hasWholeHistory();
      int expiredCount = 0;
      for (PooledTransaction transaction : notFound) {
        boolean mayBePruned = isIncomplete && transaction.proof.needsWholeHistory();
        boolean hasEnded =
            pool.expire(
                transaction,
                Math.min(finalizedSlot, response.slot()),
                mayBePruned ? EndReason.NO_HISTORY : reason,
                mayBePruned
                    ? "the RPC node found it in no block, but its history may be pruned"
                    : lookupDescription);
        expiredCount += hasEnded ? 1 : 0;
      }
      if (expiredCount == 0 || searchSize < StatusCache.MAX_SIGNATURES) {
        return;
      }
    }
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
