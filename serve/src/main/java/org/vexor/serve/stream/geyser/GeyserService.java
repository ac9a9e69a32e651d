package org.vexor.serve.stream.geyser;

import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.vexor.base.Metrics;
import org.vexor.gossip.node.KnownContact;
import org.vexor.proto.GeyserGrpc;
import org.vexor.serve.stream.grpc.GrpcConfig;
import org.vexor.serve.stream.grpc.StreamingCalls;
import org.vexor.serve.stream.history.EventHistory;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.turbine.store.FinalityLog;

/// Implements Yellowstone's gRPC service `geyser.Geyser`: the streaming calls `Subscribe`,
/// `SubscribeDeshred` and `SubscribeGossip`, and the unary methods.
public final class GeyserService {
  private final GeyserFeed subscribeFeed;
  private final DeshredFeed deshredFeed;
  private final GossipFeed gossipFeed;
  private final BlockHeights heights;
  private final UnaryCalls unaryCalls;

  /// Creates the service.
  ///
  /// @param chain the ledger's finalized chain; empty without a ledger
  /// @param contacts supplies the gossip table; empty if the node does not join gossip
  /// @param background runs tasks that may block
  public GeyserService(
      EventHistory history,
      FinalitySource finality,
      Optional<ClusterRpc> rpc,
      Optional<FinalityLog> chain,
      Optional<Supplier<List<KnownContact>>> contacts,
      Executor background,
      GrpcConfig config) {
    // Feeds receive each event in the order of their creation, so the most latency-sensitive one
    // comes first.
    deshredFeed = new DeshredFeed(history);
    heights = new BlockHeights(rpc.map(BlockHeights.Source::of), chain, finality, background);
    if (rpc.isPresent()) {
      history.addListener(heights::onLiveEvent);
    }
    subscribeFeed = new GeyserFeed(history, finality, heights, config);
    gossipFeed = new GossipFeed(contacts);
    unaryCalls = new UnaryCalls(history, finality.isConfigured(), rpc);
  }

  /// Returns the gRPC service definition, whose streaming calls are managed by `calls`.
  public ServerServiceDefinition bind(StreamingCalls calls) {
    var service =
        calls.bind(unaryCalls.bindService(), GeyserGrpc.getSubscribeMethod(), subscribeFeed::open);
    service = calls.bind(service, GeyserGrpc.getSubscribeDeshredMethod(), deshredFeed::open);
    return calls.bind(
        service, GeyserGrpc.getSubscribeGossipMethod(), (outbox, _) -> gossipFeed.open(outbox));
  }

  /// Advances timeouts and retries. Call it every `EventDispatcher.TICK_MS` milliseconds on the
  /// stream thread.
  public void tick() {
    subscribeFeed.tick();
    deshredFeed.tick();
    gossipFeed.tick();
    heights.tick();
  }

  /// Sends the transactions whose lookup tables have arrived. Call it on the stream thread.
  public void onTablesFetched() {
    deshredFeed.router.retryIfTablesChanged();
    subscribeFeed.router.retryIfTablesChanged();
  }

  /// The number of subscriptions. Thread-safe.
  public int subscriberCount() {
    return subscribeFeed.subscribers.size()
        + deshredFeed.subscribers.size()
        + gossipFeed.subscribers.size();
  }

  /// Adds this service's counters to `metrics`. Thread-safe.
  public void report(Metrics metrics) {
    metrics.counter(
        "out_of_range_calls",
        "Subscriptions from a slot that is not available",
        subscribeFeed.outOfRangeCount.get());
    metrics.counter(
        "deferred_transactions",
        "Transactions delayed until their lookup tables were known",
        subscribeFeed.router.deferredCount.get() + deshredFeed.router.deferredCount.get());
    metrics.counter(
        "unresolved_transactions",
        "Transactions filtered without their lookup tables",
        subscribeFeed.router.unresolved.count() + deshredFeed.router.unresolved.count());
  }
}
