package org.vexor.runtime.table;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.vexor.solana.Pubkey;

/// Decides which address lookup tables to fetch over RPC, and records for each table the slot that
/// the RPC node had reached in its last response (the context slot). A response is conclusive only
/// for transactions up to that slot, because the table may have been created or extended later. Not
/// thread-safe.
final class TableRequests {
  /// The parameters of one `getMultipleAccounts` request.
  ///
  /// @param queue the queue that the request is from
  /// @param minContextSlot the slot that the RPC node must have reached; 0 for any slot
  record Request(TableRequests queue, List<Pubkey> keys, long minContextSlot) {}

  private record Response(long contextSlot, long timeNs) {}

  /// A table that is queued or being fetched.
  ///
  /// @param minContextSlot the slot that the RPC node must have reached
  private record Wait(long minContextSlot, long sinceNs) {}

  private static final int MAX_QUEUED = 16_384;
  private static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long RESPONSE_EXPIRY_NS = TimeUnit.MINUTES.toNanos(2);

  /// The commitment level of the requests.
  final String commitment;

  private final LongSupplier clockNs;

  /// The queue of tables to request without `minContextSlot`. Most tables exist long before their
  /// use, and the RPC node is always a little behind this node, so requiring the transaction's slot
  /// would only add delay.
  private final SequencedMap<Pubkey, Wait> firstAttempts = new LinkedHashMap<>();

  /// The queue of tables that an earlier response did not resolve, each with the slot that the RPC
  /// node must have reached.
  private final SequencedMap<Pubkey, Wait> retries = new LinkedHashMap<>();

  // The time of the last request for each table, oldest first.
  private final LinkedHashMap<Pubkey, Long> requestTimesNs = new LinkedHashMap<>();
  // The last response for each table, oldest first.
  private final LinkedHashMap<Pubkey, Response> responses = new LinkedHashMap<>();

  private boolean isRetryTurn;
  private long droppedCount;

  TableRequests(String commitment, LongSupplier clockNs) {
    this.commitment = commitment;
    this.clockNs = clockNs;
  }

  /// Whether an RPC node that had reached `slot` has responded to a request for the table.
  boolean hasResponseAt(Pubkey key, long slot) {
    Response response = responses.get(key);
    return response != null && response.contextSlot() >= slot;
  }

  /// Queues a table for fetching, unless it was requested within the last [#RETRY_INTERVAL_NS].
  ///
  /// @param slot the slot of the transaction that waits for the table. It becomes the
  ///   `minContextSlot` if the RPC node has responded for this table before.
  void requestFetch(Pubkey key, long slot) {
    Long lastRequestedNs = requestTimesNs.get(key);
    if (lastRequestedNs == null || clockNs.getAsLong() - lastRequestedNs >= RETRY_INTERVAL_NS) {
      boolean _ = enqueue(key, responses.containsKey(key) ? slot : 0);
    }
  }

  /// Allows a table to be requested again at once. Called when the table may have changed.
  void invalidate(Pubkey key) {
    requestTimesNs.remove(key);
  }

  private SequencedMap<Pubkey, Wait> queueOf(long minContextSlot) {
    return minContextSlot > 0 ? retries : firstAttempts;
  }

  /// Queues a table without a delay, and returns false if the queue is full.
  boolean enqueue(Pubkey key, long minContextSlot) {
    Map<Pubkey, Wait> queue = queueOf(minContextSlot);
    Wait wait = queue.get(key);
    if (wait == null && queuedCount() >= MAX_QUEUED) {
      // Dropping is safe, because a waiting transaction requests its table again.
      droppedCount++;
      return false;
    }
    if (wait == null || minContextSlot < wait.minContextSlot()) {
      queue.put(key, new Wait(minContextSlot, wait == null ? clockNs.getAsLong() : wait.sinceNs()));
    }
    return true;
  }

  /// Builds the next request from the first `maxKeys` tables of one of the queues; empty if none is
  /// due. The two queues take turns, so that neither starves the other.
  ///
  /// @param reachableSlot retries for later slots are made only if there are no others
  Optional<Request> next(int maxKeys, boolean mayRetry, long reachableSlot) {
    long nowNs = clockNs.getAsLong();
    expire(requestTimesNs, lastRequestedNs -> nowNs - lastRequestedNs >= RETRY_INTERVAL_NS);
    expire(responses, response -> nowNs - response.timeNs() >= RESPONSE_EXPIRY_NS);
    isRetryTurn = mayRetry && (firstAttempts.isEmpty() || (!isRetryTurn && !retries.isEmpty()));
    Map<Pubkey, Wait> queue = isRetryTurn ? retries : firstAttempts;
    long maxSlot = awaitsSlot(reachableSlot) ? reachableSlot : Long.MAX_VALUE;
    List<Pubkey> keys =
        queue.entrySet().stream()
            .filter(entry -> entry.getValue().minContextSlot() <= maxSlot)
            .limit(maxKeys)
            .map(Map.Entry::getKey)
            .toList();
    keys.forEach(key -> requestTimesNs.putLast(key, nowNs));
    return keys.stream()
        .map(key -> Objects.requireNonNull(queue.get(key)))
        .map(Wait::minContextSlot)
        .min(Long::compare)
        .map(minContextSlot -> new Request(this, keys, minContextSlot));
  }

  private static <V> void expire(SequencedMap<Pubkey, V> map, Predicate<V> isExpired) {
    while (!map.isEmpty() && isExpired.test(map.firstEntry().getValue())) {
      map.pollFirstEntry();
    }
  }

  void onResponse(Request request, long contextSlot) {
    var response = new Response(contextSlot, clockNs.getAsLong());
    request.keys().forEach(key -> responses.putLast(key, response));
    request.keys().forEach(queueOf(request.minContextSlot())::remove);
  }

  /// Whether a table waits for the RPC node to reach a slot that the cluster has reached.
  boolean awaitsSlot(long clusterSlot) {
    return retries.values().stream().anyMatch(wait -> wait.minContextSlot() <= clusterSlot);
  }

  /// Returns the longest time for which a table has waited for a response. Call it once a second.
  long sampleWaitNs(long clusterSlot) {
    long nowNs = clockNs.getAsLong();
    // A request for a block that its leader sent early cannot succeed yet.
    retries.replaceAll(
        (_, wait) ->
            wait.minContextSlot() > clusterSlot ? new Wait(wait.minContextSlot(), nowNs) : wait);
    return Stream.concat(firstAttempts.values().stream(), retries.values().stream())
        .mapToLong(wait -> nowNs - wait.sinceNs())
        .max()
        .orElse(0);
  }

  /// Discards the record of a table's last response. Called when the table is evicted from the
  /// cache.
  void onEvicted(Pubkey key) {
    responses.remove(key);
  }

  /// Moves the tables of a failed request to the end of their queue, so that others get a turn.
  void onFailure(Request request) {
    SequencedMap<Pubkey, Wait> queue = queueOf(request.minContextSlot());
    request.keys().forEach(key -> queue.putLast(key, Objects.requireNonNull(queue.get(key))));
  }

  int firstAttemptCount() {
    return firstAttempts.size();
  }

  boolean hasRetries() {
    return !retries.isEmpty();
  }

  /// The number of queued retries for the slots up to `maxSlot`.
  int retryCount(long maxSlot) {
    return (int) retries.values().stream().filter(wait -> wait.minContextSlot() <= maxSlot).count();
  }

  int queuedCount() {
    return firstAttempts.size() + retries.size();
  }

  /// The number of fetches that were dropped because the queues were full.
  long droppedCount() {
    return droppedCount;
  }
}
