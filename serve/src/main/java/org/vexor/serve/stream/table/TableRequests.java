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

/// Decides which lookup tables to fetch, and remembers how recent each response was. A response
/// says nothing about a transaction in a later slot than its context. Not thread-safe.
final class TableRequests {
  /// The keys of one `getMultipleAccounts` request.
  record Request(List<Pubkey> keys, long minContextSlot) {}

  private record Response(long contextSlot, long timeNs) {}

  /// The limit of `getMultipleAccounts`.
  static final int MAX_KEYS = 100;

  private static final int MAX_QUEUED = 16_384;
  private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long RESPONSE_EXPIRY_NS = TimeUnit.MINUTES.toNanos(2);

  private final LongSupplier clockNs;

  /// Tables that are requested without `minContextSlot`. Most exist long before their use, and the
  /// RPC node is always a little behind the shreds.
  private final LinkedHashMap<Pubkey, Long> firstAttempts = new LinkedHashMap<>();

  /// Tables that a response lacked, with the slot that the RPC node must have reached.
  private final LinkedHashMap<Pubkey, Long> retries = new LinkedHashMap<>();

  // Both maps are ordered oldest first.
  private final LinkedHashMap<Pubkey, Long> requestedNs = new LinkedHashMap<>();
  private final LinkedHashMap<Pubkey, Response> responses = new LinkedHashMap<>();

  private boolean wasRetry;
  private long dropped;

  TableRequests(LongSupplier clockNs) {
    this.clockNs = clockNs;
  }

  /// Whether a node that had reached the slot has answered for the table.
  boolean isAnswered(Pubkey key, long slot) {
    Response response = responses.get(key);
    return response != null && response.contextSlot() >= slot;
  }

  /// Queues a table, unless it has just been requested.
  ///
  /// @param slot of the transaction that needs it; 0 if none waits
  void requestFetch(Pubkey key, long slot) {
    Long lastRequestedNs = requestedNs.get(key);
    if (lastRequestedNs == null || clockNs.getAsLong() - lastRequestedNs >= RETRY_NS) {
      enqueue(key, responses.containsKey(key) ? slot : 0);
    }
  }

  /// The table may have changed, so it can be requested again at once.
  void invalidate(Pubkey key) {
    requestedNs.remove(key);
  }

  private void enqueue(Pubkey key, long minContextSlot) {
    Map<Pubkey, Long> queue = minContextSlot > 0 ? retries : firstAttempts;
    if (queued() >= MAX_QUEUED && !queue.containsKey(key)) {
      dropped++; // a waiting transaction requests it again
    } else {
      queue.merge(key, minContextSlot, Math::min);
    }
  }

  /// Takes the next request. The two queues alternate, so that neither starves the other.
  Optional<Request> next() {
    long nowNs = clockNs.getAsLong();
    expire(requestedNs, lastRequestedNs -> nowNs - lastRequestedNs >= RETRY_NS);
    expire(responses, response -> nowNs - response.timeNs() >= RESPONSE_EXPIRY_NS);
    wasRetry = firstAttempts.isEmpty() || (!wasRetry && !retries.isEmpty());
    LinkedHashMap<Pubkey, Long> queue = wasRetry ? retries : firstAttempts;
    List<Pubkey> keys = new ArrayList<>();
    long minContextSlot = Long.MAX_VALUE;
    while (keys.size() < MAX_KEYS && !queue.isEmpty()) {
      Map.Entry<Pubkey, Long> entry = queue.pollFirstEntry();
      keys.add(entry.getKey());
      minContextSlot = Math.min(minContextSlot, entry.getValue());
      requestedNs.putLast(entry.getKey(), nowNs);
    }
    return keys.isEmpty() ? Optional.empty() : Optional.of(new Request(keys, minContextSlot));
  }

  private static <V> void expire(SequencedMap<Pubkey, V> map, Predicate<V> isExpired) {
    while (!map.isEmpty() && isExpired.test(map.firstEntry().getValue())) {
      map.pollFirstEntry();
    }
  }

  void answered(Request request, long contextSlot) {
    var response = new Response(contextSlot, clockNs.getAsLong());
    request.keys().forEach(key -> responses.putLast(key, response));
  }

  /// The table was evicted from the cache, so its last response no longer applies.
  void forget(Pubkey key) {
    responses.remove(key);
  }

  void failed(Request request) {
    request.keys().forEach(key -> enqueue(key, request.minContextSlot()));
  }

  int queued() {
    return firstAttempts.size() + retries.size();
  }

  long dropped() {
    return dropped;
  }
}
