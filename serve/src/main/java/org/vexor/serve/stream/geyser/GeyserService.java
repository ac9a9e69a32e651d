package org.vexor.serve.stream.geyser;

import io.grpc.ServerServiceDefinition;
import java.util.Map;
import java.util.Optional;
import org.vexor.proto.GeyserGrpc;
import org.vexor.serve.stream.grpc.StreamingCalls;
import org.vexor.serve.stream.history.History;
import org.vexor.solana.rpc.ClusterRpc;

/// Implements Yellowstone's gRPC service `geyser.Geyser`: the streaming calls `Subscribe` and
/// `SubscribeDeshred`, and the unary methods.
public final class GeyserService {
  private final GeyserFeed subscribeFeed;
  private final DeshredFeed deshredFeed;
  private final UnaryCalls unaryCalls;

  /// Creates the service.
  ///
  /// @param withMeta whether the transactions that `Subscribe` sends carry a placeholder `meta`
  ///   field
  public GeyserService(
      History history, FinalitySource finality, Optional<ClusterRpc> rpc, boolean withMeta) {
    // Feeds receive each event in the order of their creation, so the more latency-sensitive one is
    // created first.
    deshredFeed = new DeshredFeed(history);
    subscribeFeed = new GeyserFeed(history, finality, withMeta);
    unaryCalls = new UnaryCalls(history, finality.isConfigured(), rpc);
  }

  /// Returns the gRPC service definition, whose streaming calls are managed by `calls`.
  public ServerServiceDefinition bind(StreamingCalls calls) {
    var service =
        calls.bind(unaryCalls.bindService(), GeyserGrpc.getSubscribeMethod(), subscribeFeed::open);
    return calls.bind(service, GeyserGrpc.getSubscribeDeshredMethod(), deshredFeed::open);
  }

  /// Advances timeouts and retries. Call it every `Feed.TICK_MS` milliseconds on the stream thread.
  public void tick() {
    subscribeFeed.tick();
    deshredFeed.tick();
  }

  /// The number of subscriptions. Thread-safe.
  public int subscriberCount() {
    return subscribeFeed.subscribers.size() + deshredFeed.subscribers.size();
  }

  /// Adds this service's counters to `metrics`. Thread-safe.
  public void report(Map<String, Number> metrics) {
    metrics.put("out_of_range_calls", subscribeFeed.outOfRangeCount.get());
    metrics.put(
        "deferred_transactions",
        subscribeFeed.router.deferredCount.get() + deshredFeed.router.deferredCount.get());
    metrics.put(
        "unresolved_transactions",
        subscribeFeed.router.unresolvedCount.get() + deshredFeed.router.unresolvedCount.get());
  }
}
