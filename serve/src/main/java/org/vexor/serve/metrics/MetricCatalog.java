package org.vexor.serve.metrics;

import static java.util.Map.entry;
import static org.vexor.serve.metrics.Metric.counter;
import static org.vexor.serve.metrics.Metric.gauge;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.vexor.packet.Backend;

/// Declares the numeric values that components report in their status. The Prometheus export and
/// docs/metrics.md take each value's name, type, unit and description from here. If several
/// declarations of a component match a field name, the first one applies.
public final class MetricCatalog {
  /// The help text of a value without a declaration.
  public static final String UNDECLARED = "See 'vexor status --json'";

  /// The key under which the packet backends `af_xdp`, `io_uring` and `udp` share their
  /// declarations.
  private static final String BACKEND = "BACKEND";

  private static final Map<String, List<Metric>> COMPONENTS =
      Map.ofEntries(
          entry(
              BACKEND,
              List.of(
                  gauge(
                      "last_second_received_packets_per_second",
                      "Packets received per second, over the last second"),
                  gauge(
                      "last_second_received_bits_per_second",
                      "Payload received per second, over the last second"),
                  gauge(
                      "last_second_sent_packets_per_second",
                      "Packets sent per second, over the last second"),
                  gauge(
                      "last_second_sent_bits_per_second",
                      "Payload sent per second, over the last second"),
                  gauge(
                      "last_second_dropped_packets_per_second",
                      "Packets dropped per second, over the last second"),
                  gauge(
                      "last_minute_received_packets_per_second",
                      "Packets received per second, over the last minute"),
                  gauge(
                      "last_minute_received_bits_per_second",
                      "Payload received per second, over the last minute"),
                  gauge(
                      "last_minute_sent_packets_per_second",
                      "Packets sent per second, over the last minute"),
                  gauge(
                      "last_minute_sent_bits_per_second",
                      "Payload sent per second, over the last minute"),
                  gauge(
                      "last_minute_dropped_packets_per_second",
                      "Packets dropped per second, over the last minute"),
                  counter("dropped_REASON", "Packets that the backend dropped"),
                  counter("kernel_NAME", "A kernel counter of the backend"))),
          entry("masque_proxy", MasqueCatalog.PROXY),
          entry(
              "cluster",
              List.of(
                  counter("slots", "Slots of the localnet"),
                  counter("skipped", "Skipped slots of the localnet"))),
          entry(
              "consensus",
              List.of(
                  gauge("alpenglow_since_slot", "First slot of Alpenglow consensus"),
                  gauge("slot_ms", "Slot duration"))),
          entry(
              "finality",
              List.of(
                  gauge("final_slot", "Last finalized slot"),
                  gauge("behind_slots", "Slots from the last finalized block to the newest shred"),
                  counter("refused_certificates", "Certificates that failed verification"),
                  counter("gaps", "Gaps in the finalized chain"),
                  counter("gap_slots", "Slots in gaps of the finalized chain"),
                  counter("dropped", "Blocks and certificates dropped at a full queue"),
                  gauge("median_ms", "Median time from block completion to finalization"),
                  gauge("stake_percent", "Stake in the last certificate"))),
          entry(
              "formats",
              List.of(
                  counter("unknown_markers", "Blocks with a marker of an unknown kind or version"),
                  counter("unreadable_batches", "Blocks with an entry batch that cannot be parsed"),
                  counter("invalid_poh", "Blocks whose entry hashes do not verify"),
                  counter("broken_root_chains", "Blocks whose Merkle roots are not chained"))),
          entry(
              "token",
              List.of(
                  gauge("subscribers", "Open subscriptions of a token"),
                  gauge("filter_accounts", "Accounts in the filters of a token"),
                  gauge("lag_slots", "Slots by which the slowest subscriber of a token lags"),
                  gauge("queued_bytes", "Bytes queued for a token"),
                  counter("disconnects_REASON", "Subscriptions of a token that the node ended"))),
          entry(
              "forward",
              List.of(
                  counter("packets", "Shreds sent to the targets of --forward"),
                  counter("unsent", "Shreds that could not be sent"))),
          entry(
              "gossip",
              List.of(
                  gauge("peers", "Known peers"),
                  gauge("staked_peers", "Known peers with stake"),
                  counter("EVENT", "A gossip counter, as in vexor_gossip_events_total"))),
          entry(
              "leaders",
              List.of(
                  gauge("epoch", "Current epoch"),
                  gauge("last_slot", "Last slot with a known leader"),
                  counter("failures", "Failed refreshes of leader schedules and stakes"),
                  gauge("rpc_answer_age_ms", "Time since the last response of the RPC node"),
                  gauge("rpc_lag_slots", "Slots by which the RPC node lags behind the shreds"))),
          entry(
              "ledger",
              List.of(
                  counter("stored", "Shreds stored"),
                  counter("dropped", "Shreds that could not be stored"),
                  counter(
                      "already_finalized",
                      "Shreds ignored because their slot was already finalized"),
                  gauge("bytes", "Size on disk"),
                  counter("segments_purged_early", "Segments purged because the disk was full"),
                  counter("blocks_repaired", "Damaged blocks that were fetched again"),
                  counter("blocks_lost", "Damaged blocks that could not be fetched again"))),
          entry(
              "lookup_tables",
              List.of(
                  gauge("tables", "Cached address lookup tables"),
                  gauge("bytes", "Size of the cache"),
                  counter("evictions", "Tables evicted from the cache"),
                  counter("resolved", "Transactions whose lookups were resolved"),
                  counter("unresolved", "Transactions whose lookups could not be resolved"),
                  gauge("fetches_pending", "Tables waiting to be fetched over RPC"),
                  counter("fetches_dropped", "Fetches dropped at a full queue"),
                  counter("fetch_failures", "Failed fetches"))),
          entry(
              "masque",
              List.of(
                  gauge(
                      "http_version",
                      "HTTP version of the connection to the proxy: 3, 2, 1, or 0 without one"),
                  counter("echoes", "Responses to health checks through the proxy"),
                  gauge("echo_us", "Round-trip time of the last health check"),
                  gauge("connections", "1 while connected to the proxy"))),
          entry(
              "masque_client",
              List.of(
                  gauge("connected_now", "1 while connected to the proxy"),
                  gauge(
                      "http_version_now",
                      "HTTP version of the connection to the proxy: 3, 2, 1, or 0 without one"))),
          entry(
              "nats",
              List.of(
                  counter("published", "Messages that the server stored"),
                  counter("known", "Messages that the server discarded as duplicates"),
                  gauge("waiting", "Messages in the queue"),
                  counter("dropped", "Messages that the server refused"),
                  counter("refilled_slots", "Slots published from the ledger after an outage"),
                  counter("lost_slots", "Slots that were never published"),
                  gauge("lag_slots", "Slots by which publishing lags, with queued events"),
                  counter("gaps", "Gaps that were published"),
                  counter("server_rollbacks", "Times that the server lost acknowledged messages"))),
          entry(
              "nodes",
              List.of(
                  gauge("known", "Nodes that the aggregator expects"),
                  gauge("down", "Nodes that are not reporting"))),
          entry(
              "output",
              List.of(
                  counter("lines", "Lines offered to the output"),
                  gauge("pending", "Lines waiting to be written"),
                  counter("dropped", "Lines dropped at a full queue"))),
          entry(
              "repair",
              List.of(
                  counter("asked", "Repair requests sent"),
                  counter("answered", "Shreds received in responses"),
                  gauge("peers", "Peers that serve repair"),
                  gauge("responsive_peers", "Peers that respond"),
                  counter("timeouts", "Requests without a response in time"),
                  counter(
                      "dropped",
                      "Packets that could not be sent, matched no request or found a full queue"))),
          entry(
              "retransmit",
              List.of(
                  counter("shreds", "Shreds retransmitted"),
                  counter("packets", "Packets sent to turbine children"),
                  counter("unsent", "Packets that could not be sent"),
                  counter(
                      "withheld",
                      "Packets for excluded addresses, and shreds of epochs with unknown stakes"))),
          entry(
              "aggregator",
              List.of(counter("connections", "Connections that the aggregator accepted"))),
          entry(
              "rpc_subscriptions",
              List.of(
                  gauge("active", "Subscriptions of the RPC proxy's clients"),
                  gauge("upstream_active", "Subscriptions at the RPC node, after merging"),
                  gauge("upstream_connected", "1 while the RPC node's WebSocket responds"),
                  counter("upstream_connections", "WebSocket connections to an RPC node"),
                  counter("upstream_failures", "WebSocket connections and attempts that failed"),
                  counter(
                      "interrupted_clients",
                      "Clients disconnected because they may have missed notifications"))),
          entry(
              "routes",
              List.of(
                  gauge("peers_direct_now", "Leaders last reached directly"),
                  gauge("peers_tunnel_now", "Leaders last reached through the proxy"),
                  gauge("peers_unreached_now", "Leaders that no route reached"),
                  counter("direct_decisions", "Connections over the direct path"),
                  counter("tunnel_decisions", "Connections through the proxy"),
                  counter(
                      "unreached_decisions", "Connection attempts that failed on every route"))),
          entry(
              "serve_repair",
              List.of(
                  counter("asked", "Repair requests received"),
                  counter("answered", "Responses sent"),
                  counter("refused", "Invalid or unsigned requests"),
                  counter(
                      "shed",
                      "Packets dropped at a rate limit or at the time limit for ledger reads"))),
          entry(
              "source",
              List.of(
                  counter("shreds", "Distinct shreds from this source"),
                  counter("first", "Shreds that this source delivered first"),
                  gauge("ahead_median_us", "Median lead over the next source"),
                  counter("lost", "Packets dropped at a full queue"),
                  counter("dropped_by_kernel", "Packets dropped at a full socket buffer"))),
          entry(
              "streams",
              List.of(
                  gauge("subscribers", "Open subscriptions"),
                  counter("gaps", "Gaps in the streamed chain"),
                  counter("unknown_formats", "Blocks and block markers of an unknown format"),
                  gauge("lag_slots", "Slots by which the slowest subscriber lags"),
                  gauge("queued_bytes", "Bytes queued for subscribers"),
                  gauge("queue_memory_bytes", "Memory of all queues and replayed blocks"),
                  counter("compression_skipped", "Messages sent uncompressed to save time"),
                  counter("disconnects_REASON", "Subscriptions that the node ended"),
                  counter("dropped", "Shreds dropped at a full queue"),
                  counter("evictions", "Evictions of incomplete entry batches at the memory limit"),
                  counter("slow_disconnects", "Subscribers disconnected for reading too slowly"),
                  counter("refused_connections", "Connections refused at the limit"),
                  counter("ledger_reads", "Blocks read from the ledger"),
                  gauge("filter_accounts", "Accounts in all filters"),
                  counter("authentication_failures", "Requests with a missing or unknown token"),
                  counter(
                      "limit_refusals",
                      "Requests refused at a limit of subscribers, filters or accounts"),
                  counter("out_of_range_calls", "Subscriptions from a slot that is not available"),
                  counter(
                      "deferred_transactions",
                      "Transactions delayed until their lookup tables were known"),
                  counter(
                      "unresolved_transactions",
                      "Transactions filtered without their lookup tables"))),
          entry(
              "threads",
              List.of(
                  gauge("supervised", "Supervised threads"),
                  gauge("stalled", "Stalled threads"),
                  counter("exceptions", "Exceptions in supervised threads"))),
          entry(
              "leader_list",
              List.of(
                  gauge("identities", "Identities in the leader list in effect"),
                  counter(
                      "reload_failures", "Changes of the leader list that could not be applied"))),
          entry(
              "tpu_client",
              List.of(
                  counter(
                      "cancelled_attempts",
                      "Queued attempts that were not sent: the transaction ended or paused, or the leader was excluded"),
                  counter("transactions_accepted", "Transactions accepted for sending"),
                  counter("transactions_seen", "Transactions seen in a block"),
                  counter("transactions_expired", "Transactions that expired"),
                  gauge("transactions_open_now", "Pending transactions"),
                  counter("ended_REASON", "Transactions that are no longer tracked"),
                  counter(
                      "retry_pool_overflows",
                      "Transactions sent only once because the retry pool was full"),
                  counter("dropped_block_events", "Block events dropped at a full queue"))),
          entry(
              "tvu",
              List.of(
                  counter("datagrams", "Packets that reached the shred filter"),
                  counter("filtered_in_xdp", "Packets that the XDP program dropped"),
                  counter("kept", "Shreds accepted"),
                  counter("duplicates", "Duplicate shreds"),
                  counter("surplus", "Shreds that arrived after their slot was complete"),
                  counter("shed_REASON", "Packets dropped under load"),
                  counter(
                      "dropped_REASON",
                      "Packets dropped by the shred filter, by signature verification or under load"),
                  counter("blocks_complete", "Blocks completed"),
                  counter("slots_shed", "Slots left to repair under overload"),
                  counter("slots_abandoned", "Slots abandoned"))),
          entry(
              "votor",
              List.of(
                  gauge("peers", "Connected validators"),
                  counter("received", "Consensus messages received"),
                  counter("over_budget", "Messages dropped at a rate limit"),
                  counter("limit_refusals", "Connections refused at a limit of the port"),
                  counter("refused_REASON", "Invalid messages"),
                  gauge("heard", "Validators whose votes were received"),
                  gauge(
                      "heard_stake_percent",
                      "Stake of the validators whose votes were received"))));

  private MetricCatalog() {}

  /// Returns the declarations of all components, by component name.
  public static SortedMap<String, List<Metric>> components() {
    return new TreeMap<>(COMPONENTS);
  }

  /// The declarations of the command `proxy` or `tunnel`.
  public static List<Metric> ofCommand(String command) {
    return command.equals("proxy") ? MasqueCatalog.PROXY : MasqueCatalog.TUNNEL;
  }

  /// The declarations of one component; empty if the component is unknown.
  static List<Metric> ofComponent(String component) {
    boolean isBackend =
        Arrays.stream(Backend.values())
            .anyMatch(backend -> backend.label().equalsIgnoreCase(component));
    return COMPONENTS.getOrDefault(isBackend ? BACKEND : component, List.of());
  }

  /// Returns the first declaration that matches `fieldName`. For an undeclared field it returns a
  /// new one with [#UNDECLARED] as help text, so that the value is still exported: a gauge if the
  /// name ends in `_now`, and otherwise a counter.
  static Metric find(List<Metric> declarations, String fieldName) {
    return declarations.stream()
        .filter(metric -> metric.matches(fieldName))
        .findFirst()
        .map(metric -> metric.withName(fieldName))
        .orElseGet(
            () ->
                fieldName.endsWith("_now")
                    ? gauge(fieldName, UNDECLARED)
                    : counter(fieldName, UNDECLARED));
  }
}
