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

  /// The tables to request, each with the slot that the RPC node must have reached.
  private static final class Lane {
    final LinkedHashMap<Pubkey, Long> slots = new LinkedHashMap<>();
    Optional<Request> inFlight = Optional.empty();

    /// When the lane last got a response, or had nothing to wait for.
    long progressNs;

    /// A request for a block that its leader sent early cannot succeed yet.
    boolean isWaiting(long clusterSlot) {
      return inFlight.filter(request -> request.minContextSlot() <= clusterSlot).isPresent()
          || slots.values().stream().anyMatch(slot -> slot <= clusterSlot);
    }
  }

  private static final int MAX_QUEUED = 16_384;
  private static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long RESPONSE_EXPIRY_NS = TimeUnit.MINUTES.toNanos(2);

  /// The commitment level of the requests.
  final String commitment;

  private final LongSupplier clockNs;

  /// The queue of tables to request without `minContextSlot`. The values are always 0, so that both
  /// queues have the same type. Most tables exist long before their use, and the RPC node is always
  /// a little behind this node, so requiring the transaction's slot would only add delay.
  private final Lane firstAttempts = new Lane();

  /// The queue of tables that an earlier response did not resolve, each with the slot that the RPC
  /// node must have reached.
  private final Lane retries = new Lane();

  // The time of the last request for each table, oldest first.
  private final LinkedHashMap<Pubkey, Long> requestTimesNs = new LinkedHashMap<>();
  // The last response for each table, oldest first.
  private final LinkedHashMap<Pubkey, Response> responses = new LinkedHashMap<>();

  private boolean isRetryTurn;
  private long droppedCount;

  TableRequests(String commitment, LongSupplier clockNs) {
    this.commitment = commitment;
    this.clockNs = clockNs;
    firstAttempts.progressNs = clockNs.getAsLong();
    retries.progressNs = firstAttempts.progressNs;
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

  private Lane laneOf(long minContextSlot) {
    return minContextSlot > 0 ? retries : firstAttempts;
  }

  /// Queues a table without a delay, and returns false if the queue is full.
  boolean enqueue(Pubkey key, long minContextSlot) {
    Map<Pubkey, Long> queue = laneOf(minContextSlot).slots;
    if (queuedCount() >= MAX_QUEUED && !queue.containsKey(key)) {
      // Dropping is safe, because a waiting transaction requests its table again.
      droppedCount++;
      return false;
    }
    queue.merge(key, minContextSlot, Math::min);
    return true;
  }

  /// Builds the next request by removing up to `maxKeys` tables from one of the queues; empty if
  /// both queues are empty. The two queues take turns, so that neither starves the other.
  Optional<Request> next(int maxKeys) {
    long nowNs = clockNs.getAsLong();
    expire(requestTimesNs, lastRequestedNs -> nowNs - lastRequestedNs >= RETRY_INTERVAL_NS);
    expire(responses, response -> nowNs - response.timeNs() >= RESPONSE_EXPIRY_NS);
    isRetryTurn = firstAttempts.slots.isEmpty() || (!isRetryTurn && !retries.slots.isEmpty());
    Lane lane = isRetryTurn ? retries : firstAttempts;
    LinkedHashMap<Pubkey, Long> queue = lane.slots;
    List<Pubkey> keys = new ArrayList<>();
    long minContextSlot = Long.MAX_VALUE;
    while (keys.size() < maxKeys && !queue.isEmpty()) {
      Map.Entry<Pubkey, Long> entry = queue.pollFirstEntry();
      keys.add(entry.getKey());
      minContextSlot = Math.min(minContextSlot, entry.getValue());
      requestTimesNs.putLast(entry.getKey(), nowNs);
    }
    lane.inFlight =
        keys.isEmpty() ? Optional.empty() : Optional.of(new Request(this, keys, minContextSlot));
    return lane.inFlight;
  }

  private static <V> void expire(SequencedMap<Pubkey, V> map, Predicate<V> isExpired) {
    while (!map.isEmpty() && isExpired.test(map.firstEntry().getValue())) {
      map.pollFirstEntry();
    }
  }

  void onResponse(Request request, long contextSlot) {
    var response = new Response(contextSlot, clockNs.getAsLong());
    request.keys().forEach(key -> responses.putLast(key, response));
    Lane lane = laneOf(request.minContextSlot());
    lane.inFlight = Optional.empty();
    lane.progressNs = response.timeNs();
  }

  /// Returns for how long a queue has waited without any response. Call it once a second.
  long sampleStallNs(long clusterSlot) {
    long nowNs = clockNs.getAsLong();
    long stallNs = 0;
    for (Lane lane : List.of(firstAttempts, retries)) {
      lane.progressNs = lane.isWaiting(clusterSlot) ? lane.progressNs : nowNs;
      stallNs = Math.max(stallNs, nowNs - lane.progressNs);
    }
    return stallNs;
  }

  /// Discards the record of a table's last response. Called when the table is evicted from the
  /// cache.
  void onEvicted(Pubkey key) {
    responses.remove(key);
  }

  /// Queues the tables of a failed request again, even beyond the queue's limit.
  void onFailure(Request request) {
    Lane lane = laneOf(request.minContextSlot());
    lane.inFlight = Optional.empty();
    request.keys().forEach(key -> lane.slots.merge(key, request.minContextSlot(), Math::min));
  }

  int queuedCount() {
    return firstAttempts.slots.size() + retries.slots.size();
  }

  /// The number of fetches that were dropped because the queues were full.
  long droppedCount() {
    return droppedCount;
  }
}
