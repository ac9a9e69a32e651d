package org.vexor.serve.stream.table;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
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

  /// The maximum number of keys in a `getMultipleAccounts` request.
  static final int MAX_KEYS = 100;

  private static final int MAX_QUEUED = 16_384;
  private static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long RESPONSE_EXPIRY_NS = TimeUnit.MINUTES.toNanos(2);

  /// The commitment level of the requests.
  final String commitment;

  private final LongSupplier clockNs;

  /// The queue of tables to request without `minContextSlot`. The values are always 0, so that both
  /// queues have the same type. Most tables exist long before their use, and the RPC node is always
  /// a little behind this node, so requiring the transaction's slot would only add delay.
  private final LinkedHashMap<Pubkey, Long> firstAttempts = new LinkedHashMap<>();

  /// The queue of tables that an earlier response did not resolve, each with the slot that the RPC
  /// node must have reached.
  private final LinkedHashMap<Pubkey, Long> retries = new LinkedHashMap<>();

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
      enqueue(key, responses.containsKey(key) ? slot : 0);
    }
  }

  /// Allows a table to be requested again at once. Called when the table may have changed.
  void invalidate(Pubkey key) {
    requestTimesNs.remove(key);
  }

  private void enqueue(Pubkey key, long minContextSlot) {
    Map<Pubkey, Long> queue = minContextSlot > 0 ? retries : firstAttempts;
    if (queuedCount() >= MAX_QUEUED && !queue.containsKey(key)) {
      // Dropping is safe, because a waiting transaction requests its table again.
      droppedCount++;
    } else {
      queue.merge(key, minContextSlot, Math::min);
    }
  }

  /// Builds the next request by removing up to [#MAX_KEYS] tables from one of the queues; empty if
  /// both queues are empty. The two queues take turns, so that neither starves the other.
  Optional<Request> next() {
    long nowNs = clockNs.getAsLong();
    expire(requestTimesNs, lastRequestedNs -> nowNs - lastRequestedNs >= RETRY_INTERVAL_NS);
    expire(responses, response -> nowNs - response.timeNs() >= RESPONSE_EXPIRY_NS);
    isRetryTurn = firstAttempts.isEmpty() || (!isRetryTurn && !retries.isEmpty());
    LinkedHashMap<Pubkey, Long> queue = isRetryTurn ? retries : firstAttempts;
    List<Pubkey> keys = new ArrayList<>();
    long minContextSlot = Long.MAX_VALUE;
    while (keys.size() < MAX_KEYS && !queue.isEmpty()) {
      Map.Entry<Pubkey, Long> entry = queue.pollFirstEntry();
      keys.add(entry.getKey());
      minContextSlot = Math.min(minContextSlot, entry.getValue());
      requestTimesNs.putLast(entry.getKey(), nowNs);
    }
    return keys.isEmpty() ? Optional.empty() : Optional.of(new Request(this, keys, minContextSlot));
  }

  private static <V> void expire(SequencedMap<Pubkey, V> map, Predicate<V> isExpired) {
    while (!map.isEmpty() && isExpired.test(map.firstEntry().getValue())) {
      map.pollFirstEntry();
    }
  }

  void onResponse(Request request, long contextSlot) {
    var response = new Response(contextSlot, clockNs.getAsLong());
    request.keys().forEach(key -> responses.putLast(key, response));
  }

  /// Discards the record of a table's last response. Called when the table is evicted from the
  /// cache.
  void onEvicted(Pubkey key) {
    responses.remove(key);
  }

  /// Queues the tables of a failed request again.
  void onFailure(Request request) {
    request.keys().forEach(key -> enqueue(key, request.minContextSlot()));
  }

  int queuedCount() {
    return firstAttempts.size() + retries.size();
  }

  /// The number of fetches that were dropped because the queues were full.
  long droppedCount() {
    return droppedCount;
  }
}
